// Package live carries out the actions of a remediation's plan, such as an etcd defragmentation.
//
// It is not the only code that changes a cluster. The edits of ktriage fix write a node's files and API objects through
// packages fileedit and objectedit.
package live
