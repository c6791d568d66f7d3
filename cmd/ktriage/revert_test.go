package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/ktriage/ktriage/remediate/fileedit/nodetest"
)

// standIns lead ssh and sudo to the node in $WORK/HOST. A host without such a directory is cp-1.
var standIns = map[string]string{
	"bin/ssh": `NODE=cp-1; for arg; do case $arg in cp-?) [ -d "$WORK/$arg/proc" ] && NODE=$arg; esac; done; export NODE; ` +
		`REAL="$(command -v ktriage)" PATH="$WORK/node:$PATH" exec sh`,
	"node/id":      `echo 1000`,
	"node/sudo":    `shift; echo "$*" >>"$WORK/sudo.log"; exec "$@"`,
	"node/ktriage": `[ "$1" = capture ] && set -- "$@" --node; exec "$REAL" "$@" --host-root "$WORK/$NODE"`,
}

// controlPlane serves the healthy node cp-1, which both the kubeconfig and --ssh=cp-1 reach.
func controlPlane(ts *testscript.TestScript, _ bool, _ []string) {
	n, err := nodetest.StartControlPlane(ts.MkAbs("cp-1"))
	ts.Check(err)
	ts.Defer(n.Close)
	ts.Value(controlPlaneKey{}).(*servedNode).Node = n
	for name, script := range standIns {
		ts.Check(os.MkdirAll(ts.MkAbs(filepath.Dir(name)), 0o755))
		ts.Check(os.WriteFile(ts.MkAbs(name), []byte("#!/bin/sh\n"+script+"\n"), 0o755))
	}
	ts.Setenv("PATH", ts.MkAbs("bin")+":"+ts.Getenv("PATH"))
	ts.Setenv("KUBECONFIG", n.Root+"/etc/kubernetes/admin.conf")
	ts.Setenv("KTRIAGE_DISTRIBUTION", "kubeadm")
}

// moreNodes serves further control-plane nodes, which only --ssh reaches: more-nodes HOST...
func moreNodes(ts *testscript.TestScript, _ bool, hosts []string) {
	served := ts.Value(controlPlaneKey{}).(*servedNode)
	for _, host := range hosts {
		n, err := nodetest.StartControlPlane(ts.MkAbs(host))
		ts.Check(err)
		ts.Defer(n.Close)
		ts.Check(n.Write("/etc/hostname", host))
		served.others = append(served.others, n)
	}
}

type controlPlaneKey struct{}

type servedNode struct {
	*nodetest.Node
	others []*nodetest.Node
}

// change replaces a text in a file of the control plane, and restarts its programs: change FILE OLD NEW. \n in NEW is a line break.
func change(ts *testscript.TestScript, _ bool, args []string) {
	if len(args) != 3 || !strings.Contains(ts.ReadFile(args[0]), args[1]) {
		ts.Fatalf("usage: change FILE OLD NEW, with a file that contains OLD")
	}
	text := strings.Replace(ts.ReadFile(args[0]), args[1], strings.ReplaceAll(args[2], `\n`, "\n"), 1)
	ts.Check(os.WriteFile(ts.MkAbs(args[0]), []byte(text), 0o600))
	served := ts.Value(controlPlaneKey{}).(*servedNode)
	ts.Check(served.WriteProcesses())
	for _, n := range served.others {
		ts.Check(n.WriteProcesses())
	}
}

// revertID sets $ID from the first ktriage fix revert in the last command's output.
func revertID(ts *testscript.TestScript, _ bool, _ []string) {
	captureID(ts, false, []string{`ktriage fix revert ([0-9a-f]{6})\b`})
}

// captureID sets $ID to the group of a regular expression in the last command's output: capture-id REGEXP.
func captureID(ts *testscript.TestScript, _ bool, args []string) {
	found := regexp.MustCompile(args[0]).FindStringSubmatch(ts.ReadFile("stdout"))
	if found == nil {
		ts.Fatalf("nothing matches %s", args[0])
	}
	ts.Setenv("ID", found[1])
}
