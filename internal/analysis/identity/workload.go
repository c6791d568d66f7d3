package identity

import (
	"slices"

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

// WorkloadOf returns the workload that a thing is, or that has generated it. It reports false for any other thing.
func WorkloadOf(thing c.Ref) (c.Ref, bool) {
	return workloadOf(thing), thing.Name != "" && (thing.Kind == KindWorkload || isWorkload(thing.Kind))
}

// workloadsOf returns the workloads that a finding about pods lists.
func workloadsOf(f checks.Finding) (all []c.Ref) {
	if !isWorkload(f.Subject.Kind) {
		return nil
	}
	workloads := f.Values(Workload)
	if len(workloads) == 0 && f.Subject.Name == "" {
		workloads = f.Values(c.Owner)
	}
	for _, text := range workloads {
		all = append(all, ParseWorkload(text))
	}
	return all
}

// sharedWorkload returns what the workloads of a finding about pods have in common, if the finding lists them.
func sharedWorkload(f checks.Finding) (c.Ref, bool) {
	workloads := workloadsOf(f)
	if len(workloads) == 0 {
		return c.Ref{}, false
	}
	shared := workloads[0]
	for _, workload := range workloads {
		shared = sharedOwner(shared, workload)
	}
	return shared, true
}
