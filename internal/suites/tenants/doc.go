// Package tenants holds decisions between tenants against the brute force of package
// preemptiontest, which shares no code with the library's search. It consists of tests alone.
package tenants
