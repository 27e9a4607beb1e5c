// Package e2e holds the command's predictions to what a stock control plane does. It has
// only tests; the README one directory up says how to run and record them.
package e2e
