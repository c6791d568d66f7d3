// Package canary describes what --probe does to a cluster, and what it saw.
package canary

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/collectors/rights"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

// A Stage is one thing that a probe does or waits for. Captures store its value.
type Stage string

// The stages.
const (
	Swept         Stage = "sweep"
	Written       Stage = "create ConfigMap"
	Updated       Stage = "update ConfigMap"
	Issued        Stage = "TokenRequest"
	Authenticated Stage = "authentication"
	Deployed      Stage = "create Deployment"
	Exposed       Stage = "create Service"
	Created       Stage = "pod creation"
	Scheduled     Stage = "scheduling"
	Ready         Stage = "pod startup"
	Available     Stage = "Deployment status"
	Endpoints     Stage = "EndpointSlice update"
	Reached       Stage = "cluster IP"
	Resolved      Stage = "DNS lookup"
	Collected     Stage = "garbage collection"
	Terminated    Stage = "pod termination"
)

// An Outcome is how a stage ended.
type Outcome string

// The outcomes.
const (
	Done    Outcome = "done"
	Flaky   Outcome = "flaky"   // some attempts failed
	Failed  Outcome = "failed"  // with an error, or by not finishing in time
	Refused Outcome = "refused" // a policy or quota does not allow the canary, which is no fault
	Skipped Outcome = "skipped" // it says nothing about the cluster
)

// A Step is a stage as it went.
type Step struct {
	Stage   Stage     `json:"stage"`
	Outcome Outcome   `json:"outcome"`
	Start   time.Time `json:"start"`
	Seconds float64   `json:"seconds"`
	Detail  string    `json:"detail,omitempty"` // why it is not done, with the last error
	// Inherited says that it was skipped because of an earlier stage.
	Inherited bool `json:"inherited,omitempty"`
}

// End returns when the step ended.
func (s Step) End() time.Time { return s.Start.Add(time.Duration(s.Seconds * float64(time.Second))) }

// A Result is what one probe saw.
type Result struct {
	Namespace string `json:"namespace"`
	Name      string `json:"name"`
	Image     string `json:"image,omitempty"`
	Node      string `json:"node,omitempty"` // that the pod was bound to
	Steps     []Step `json:"steps"`
	Swept     int    `json:"swept,omitempty"` // objects of earlier probes that it deleted
	Left      string `json:"left,omitempty"`  // why objects of its own may remain
	// PreemptedOn is the node on which the scheduler preempted pods for the canary, despite the dry runs.
	PreemptedOn string `json:"preemptedOn,omitempty"`
	Revision    int    `json:"revision,omitempty"` // of the prober that decided the outcomes
	// Candidates are the nodes from which the scheduler could choose.
	Candidates []string `json:"candidates,omitempty"`
}

// Step returns how a stage went. One that is not recorded was skipped.
func (r Result) Step(s Stage) Step {
	if i := slices.IndexFunc(r.Steps, func(x Step) bool { return x.Stage == s }); i >= 0 {
		return r.Steps[i]
	}
	return Step{Stage: s, Outcome: Skipped, Detail: "the probe did not include this stage"}
}

// LeftNote tells the operator of the objects that [Result.Left] is about.
func (r Result) LeftNote() string {
	return fmt.Sprintf("objects with the label %s may remain in namespace %s, until the next repair or probe: %s", collectors.CanaryLabel, r.Namespace, r.Left)
}

// AllSkipped returns the result of a probe that could not start.
func AllSkipped(stages []Stage, why string) (result Result) {
	for _, stage := range stages {
		result.Steps = append(result.Steps, Step{Stage: stage, Outcome: Skipped, Detail: why})
	}
	return result
}

// A Runner runs some stages of the canary, on one node or, for "", on any.
type Runner func(ctx context.Context, stages []Stage, node string) Result

// Request asks for the result of a run's probe. No live source answers it.
func Request() collectors.Request {
	return collectors.Request{Verb: collectors.Get, URL: "canary:/result"}
}

// Probe is the fact of a run's probe.
var Probe = &collectors.Fact[Result]{
	ID: "cluster.probe", Doc: "the outcome and duration of each stage of --probe",
	Targets: collectors.Single(collectors.Target{Component: collectors.Cluster}),
	Ask: func(*collectors.Snapshot, collectors.Target) []collectors.Request {
		return []collectors.Request{Request()}
	},
	Read: func(rs []collectors.Answered) (r Result, err error) {
		if err := json.Unmarshal(rs[0].Body, &r); err != nil {
			return r, fmt.Errorf("read the result of the probe: %w", err)
		}
		r.migrate()
		return r, nil
	},
}

// Refuses reports whether an error is the decision of a policy or quota, as opposed to a failure.
func Refuses(message string) bool {
	switch by, _ := controllers.Classify(message); by {
	case controllers.ByWebhook, controllers.ByPolicy, controllers.ByQuota, controllers.ByPodSecurity,
		controllers.ByLimitRange, controllers.ByPriorityClass, controllers.ByRuntimeClass, controllers.ByInvalid:
		return true
	}
	return false
}

// Forbidden reports whether an error is the decision of an authorizer.
func Forbidden(message string) bool {
	class, _ := interpret.Classify(message, "forbidden", string(controllers.ByPermission))
	return class != ""
}

// Exceeds reports whether an error is the decision of a quota.
func Exceeds(message string) bool {
	by, _ := controllers.Classify(message)
	return by == controllers.ByQuota
}

// ServiceAccount is the one whose token a probe requests, and that the canary runs as.
const ServiceAccount = "default"

// Rights returns the permissions that a probe in a namespace needs.
func Rights(namespace string) []rights.Right {
	out := []rights.Right{
		{Verb: "list", Resource: "nodes"},
		{Verb: "list", Resource: "pods"},
		{Verb: "list", Group: "scheduling.k8s.io", Resource: "priorityclasses"},
		{Verb: "create", Resource: "serviceaccounts/token", Namespace: namespace, Name: ServiceAccount},
	}
	add := func(group, resource string, verbs ...string) {
		for _, verb := range verbs {
			out = append(out, rights.Right{Verb: verb, Group: group, Resource: resource, Namespace: namespace})
		}
	}
	add("", "configmaps", "create", "patch", "list", "delete")
	add("", "services", "create", "list", "delete")
	add("", "pods", "create", "delete") // create is for a dry run
	add("", "events", "list")
	add("apps", "deployments", "create", "list", "delete")
	add("apps", "replicasets", "list", "delete")
	add("discovery.k8s.io", "endpointslices", "list", "delete")
	return rights.Reduce(out)
}
