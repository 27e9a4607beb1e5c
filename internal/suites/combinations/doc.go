// Package combinations has one small case for each way in which queues, gangs, PDBs and pods in flight
// meet. Many come from reports by users of other batch schedulers. It consists of tests alone.
package combinations
