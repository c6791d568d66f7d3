package examine

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/leases"
	"github.com/ktriage/ktriage/collectors/webhooks"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/parse/phrase"
)

// An ObjectState is what the run has read of an API object.
type ObjectState struct {
	Kind string `json:"kind"`
	Name string `json:"name"`
	// Details are phrases such as "held by cp-1".
	Details []string `json:"details"`
}

func (o ObjectState) String() string {
	name := strings.TrimSpace(o.Kind + " " + o.Name)
	if len(o.Details) == 0 {
		return name
	}
	if o.Details[0] == "none found" {
		return "no " + name + " was found"
	}
	if !strings.HasPrefix(o.Name, "on ") { // an object, and not the flags of a program
		return name + " " + predicates(o.Details)
	}
	if strings.HasPrefix(o.Details[len(o.Details)-1], "no ") {
		return "the mirror pod of " + name + " shows " + phrase.And(o.Details) + ", but the running process can have other flags"
	}
	return name + " has " + phrase.And(o.Details)
}

// predicates gives details their verbs: "is ready and has 2 restarts".
func predicates(details []string) string {
	var verbs []string
	complements := map[string][]string{}
	for _, d := range details {
		verb, rest := verbOf(d)
		if !slices.Contains(verbs, verb) {
			verbs = append(verbs, verb)
		}
		complements[verb] = append(complements[verb], rest)
	}
	var clauses []string
	for _, verb := range verbs {
		clauses = append(clauses, verb+" "+phrase.And(complements[verb]))
	}
	return phrase.And(clauses)
}

// verbOf returns the verb that a detail needs, and what follows the verb.
func verbOf(detail string) (verb, rest string) {
	switch first, after, several := strings.Cut(detail, " "); {
	case first == "calls", first == "applies":
		return first, after
	case first == "renewed":
		return "was", detail
	case first == "held", first == "not", first == "the", !several && !strings.Contains(detail, "="):
		return "is", detail
	}
	return "has", detail
}

// Objects returns the state of the objects that a kubectl command would show, or nil if the snapshot lacks it.
func Objects(s *collectors.Snapshot, k command.Kubectl) []ObjectState {
	if !k.Shows() || k.Fields {
		return nil
	}
	if f := Fact(k); f != nil {
		if states, gap := f.One(s); gap == nil {
			return states
		}
	}
	switch k.Resource {
	case "pod", "pods":
		if k.Verb == command.Get { // a description has Events
			return controlPlanePods(s, k.Object)
		}
	case "lease", "leases":
		return lease(s, k.Object)
	case "apiservice", "apiservices":
		return apiService(s, k.Name)
	case webhooks.Validating, webhooks.Mutating:
		return hooks(s, k.Object)
	}
	return nil
}

func controlPlanePods(s *collectors.Snapshot, o command.Object) (states []ObjectState) {
	instances, _ := cluster.Instances.One(s)
	for _, i := range instances {
		if i.Namespace != o.Namespace || i.Pod == "" || (o.Name != i.Pod && o.Selector != "component="+string(i.Role)) {
			continue
		}
		if i.MadeUp || i.ReadinessStale {
			return nil
		}
		state := cmp.Or(i.Waiting, "not ready")
		if i.Ready {
			state = "ready"
		}
		states = append(states, ObjectState{"Pod", i.Pod, []string{state, checks.Count(int(i.Restarts), "restart")}})
	}
	return states
}

func lease(s *collectors.Snapshot, o command.Object) []ObjectState {
	held, _ := leases.Leases.One(s)
	l, ok := held.Find(o.Namespace, o.Name)
	if !ok || held.At.IsZero() {
		return nil
	}
	details := []string{"no holder"}
	if l.Holder != "" {
		details[0] = "held by " + l.Holder
	}
	if !l.Renewed.IsZero() {
		details = append(details, "renewed "+checks.Span(max(0, l.Age(held.At)))+" ago")
	}
	if l.Duration > 0 {
		details = append(details, "duration "+checks.Span(l.Duration))
	}
	return []ObjectState{{"Lease", l.ID(), details}}
}

func apiService(s *collectors.Snapshot, name string) []ObjectState {
	extensions, _ := webhooks.Extensions.One(s)
	for _, x := range extensions {
		if x.Name == name && x.Known && x.Service.Name != "" {
			return []ObjectState{{"APIService", name, []string{"calls " + describeService(x.Service)}}}
		}
	}
	return nil
}

func describeService(s webhooks.Service) string {
	return fmt.Sprintf("Service %s on port %d", s.ID(), s.Port)
}

func hooks(s *collectors.Snapshot, o command.Object) (states []ObjectState) {
	all, _ := webhooks.Configured.One(s)
	for _, h := range all {
		if h.Kind != o.Resource || h.Config != o.Name {
			continue
		}
		backend := h.Host
		if h.Service.Name != "" {
			backend = describeService(h.Service)
		}
		details := []string{"calls " + backend + " with a timeout of " + checks.Span(h.Wait)}
		var resources []string
		for _, r := range h.Rules {
			resources = append(resources, r.Resources...)
		}
		if slices.Sort(resources); len(resources) > 0 {
			details = append(details, "applies to "+checks.List(slices.Compact(resources), 5))
		}
		states = append(states, ObjectState{"webhook", h.Name, details})
	}
	return states
}
