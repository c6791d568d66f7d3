// Package recovery puts three etcd members into seeded starting states and follows
// ktriage's hints and runbooks until one cluster is left. It then checks, without
// ktriage, that this cluster holds every acknowledged write that still existed.
//
// It needs root and KTRIAGE_BIN, and builds etcd on first use.
package recovery
