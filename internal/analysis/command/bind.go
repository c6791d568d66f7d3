package command

import (
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// ClusterIDFlag makes ktriage fix refuse any other cluster than the one with an ID.
const ClusterIDFlag = "cluster-id"

// Bind adds a cluster's ID to each run of ktriage fix in a shell command that makes a change. An empty ID adds nothing.
func Bind(line, clusterID string) string {
	if clusterID == "" || !strings.Contains(line, self+" fix ") {
		return line
	}
	file, err := syntax.NewParser().Parse(strings.NewReader(line), "")
	if err != nil { // a user's own remedy, with a <placeholder> for example
		return line
	}
	var all []insertion
	syntax.Walk(file, func(n syntax.Node) bool {
		if call, isCall := n.(*syntax.CallExpr); isCall {
			words := wordsOf(line, call)
			if i := slices.Index(words, self); i >= 0 && Args(words[i+1:]).needsClusterID() {
				all = append(all, insertion{int(call.End().Offset()), " --" + ClusterIDFlag + "=" + clusterID})
			}
		}
		return true
	})
	return insert(line, all)
}

// needsClusterID is false for an undo, because only one journal has its edit. It is also false for a command that
// selects an etcd without Kubernetes, which it names by its endpoints.
func (a Args) needsClusterID() bool {
	isEtcdAlone := slices.Contains(a.Pick("kubeconfig"), "/dev/null")
	return len(a) > 1 && a.Is("fix") && !a.Is("fix", "undo") && !a.Has("from") && !a.Has(ClusterIDFlag) && !isEtcdAlone
}
