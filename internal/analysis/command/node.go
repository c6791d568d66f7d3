package command

import (
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// anywhere lists the programs that work on a workstation as well as on a node.
var anywhere = []string{
	"kubectl", "ktriage", "etcdctl", "oc", "helm", "aws", "gcloud", "az", "talosctl", "minikube", "kops", "eksctl", "ssh", "scp",
	"echo", "printf", "sleep", "true", "curl", "dig", "nslookup", "kill",
}

// NeedsNode guesses whether a command reads or changes the machine that it runs on. Only the first program of each
// pipeline counts: the others filter its output. Built-in remedies declare their place, and tests compare the two.
func NeedsNode(line string) (needs bool) {
	file, err := syntax.NewParser().Parse(strings.NewReader(line), "")
	if err != nil {
		return false
	}
	filters := map[syntax.Node]bool{}
	syntax.Walk(file, func(n syntax.Node) bool {
		switch n := n.(type) {
		case *syntax.BinaryCmd:
			filters[n.Y] = n.Op == syntax.Pipe
		case *syntax.CallExpr:
			var args []string
			for _, w := range n.Args {
				args = append(args, w.Lit())
			}
			needs = needs || len(args) > 0 && callNeedsNode(args)
		}
		return !filters[n]
	})
	return needs
}

func callNeedsNode(args []string) bool {
	if len(args) > 2 && args[0] == "timeout" {
		args = args[2:]
	}
	if len(args) > 2 && args[0] == "kubectl" && args[1] == "ktriage" {
		args = args[1:]
	}
	switch {
	case len(args) < 2:
	case args[0] == "ktriage":
		return Call(args[1:]).NeedsNode()
	case args[0] == "kill": // a PID means something on one machine only, and $! is the operator's own job
		return args[len(args)-1] != ""
	case args[0] == "curl":
		return slices.ContainsFunc(args, func(a string) bool {
			return strings.Contains(a, "//127.0.0.1") || strings.Contains(a, "//[::1]") || strings.Contains(a, "//localhost")
		})
	case args[0] == "date": // alone it shows a node's clock, and with a format it names a file
		return !strings.HasPrefix(args[1], "+")
	case args[0] == "openssl":
		return args[1] != "s_client"
	}
	return !slices.Contains(anywhere, args[0])
}
