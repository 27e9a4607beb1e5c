// Package link hands the unexported parts of package preemption to package ownrules, which imports both.
package link

// Library is set once, when package preemption is initialized.
var Library any
