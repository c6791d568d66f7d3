package main

import (
	"github.com/rogpeppe/go-internal/testscript"

	"github.com/ktriage/ktriage/remediate/fileedit/nodetest"
)

// node serves a node with an API server and a scheduler in each directory that it is given.
func node(ts *testscript.TestScript, _ bool, dirs []string) {
	for _, dir := range dirs {
		n, err := nodetest.Start(ts.MkAbs(dir), "kube-apiserver", "kube-scheduler")
		ts.Check(err)
		ts.Defer(n.Close)
	}
}
