package repair

import "github.com/ktriage/ktriage/checks"

// OfQueue returns the steps for work in a namespace that Kueue cannot admit.
func OfQueue(namespace string) []checks.Remedy {
	return []checks.Remedy{
		{Title: "list the namespace's queues", Command: fillCommand("kubectl -n %s get localqueues", namespace), Risk: checks.ReadOnly},
		{
			Title:  "create or activate the queue that the quoted condition names, or correct the label kueue.x-k8s.io/queue-name",
			Unless: "the queue was stopped on purpose",
			Risk:   checks.Disruptive,
		},
	}
}
