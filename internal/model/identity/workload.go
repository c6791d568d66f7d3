package identity

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// generated is a character of a generated name. Source: k8s.io/apimachinery/pkg/util/rand.
const generated = `[bcdfghjklmnpqrstvwxz2456789]`

const (
	templateHash  = `-` + generated + `{5,10}`
	scheduledTime = `-\d{8,}` // of a CronJob's Job, in minutes since 1970
	randomSuffix  = `-` + generated + `{5}`
	ordinal       = `-\d+`
)

var (
	replicaSetSuffix = lazyregexp.New(templateHash + `$`)
	jobSuffix        = lazyregexp.New(scheduledTime + `$`)
	podSuffix        = lazyregexp.New(`((` + templateHash + `|` + ordinal + `)?` + randomSuffix + `|` + ordinal + `)$`)
)

func isWorkload(kind c.RefKind) bool {
	kinds := []c.RefKind{c.RefPod, "ReplicaSet", "Deployment", "StatefulSet", "DaemonSet", "Job", "CronJob"}
	return slices.Contains(kinds, kind)
}

// workloadOf returns the workload that an object is, or that has generated it.
func workloadOf(object c.Ref) c.Ref {
	name := object.Name
	switch object.Kind {
	case c.RefPod:
		name = podSuffix().ReplaceAllString(name, "")
	case "ReplicaSet":
		name = replicaSetSuffix().ReplaceAllString(name, "")
	case "Job":
		name = jobSuffix().ReplaceAllString(name, "")
	}
	return c.Ref{Kind: KindWorkload, Namespace: object.Namespace, Name: name}
}

// sharedWorkload returns what the workloads of a finding about pods have in common, if the finding lists them.
func sharedWorkload(f checks.Finding) (c.Ref, bool) {
	if !isWorkload(f.Subject.Kind) {
		return c.Ref{}, false
	}
	workloads := f.Values(Workload)
	if len(workloads) == 0 && f.Subject.Name == "" {
		workloads = f.Values(c.Owner)
	}
	var shared c.Ref
	for i, text := range workloads {
		kind, id, _ := strings.Cut(text, " ")
		workload := workloadOf(namespaced(c.RefKind(kind), id))
		if i == 0 {
			shared = workload
		}
		shared = sharedOwner(shared, workload)
	}
	return shared, len(workloads) > 0
}
