package prober

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"
	"sigs.k8s.io/yaml"

	"github.com/ktriage/ktriage/internal/analysis/canary"
)

const (
	denied      = `is forbidden: ValidatingAdmissionPolicy 'no' with binding 'no' denied request: no`
	webhookDown = `500 Internal error occurred: failed calling webhook "a.example": failed to call webhook: Post "https://a.b.svc:443/": EOF`
)

func TestOutcomes(t *testing.T) {
	for _, test := range []struct {
		name    string
		cluster *cluster
		stage   canary.Stage
		want    canary.Outcome
		detail  string
	}{
		{"a healthy cluster", &cluster{}, canary.Terminated, canary.Done, ""},
		{"etcd is full", &cluster{reject: map[string]string{"POST configmaps": "500 etcdserver: mvcc: database space exceeded"}},
			canary.Written, canary.Failed, "database space exceeded"},
		{"a webhook for Deployments is down", &cluster{reject: map[string]string{"POST deployments": webhookDown}},
			canary.Deployed, canary.Failed, "failed calling webhook"},
		{"a webhook denies with a server error", &cluster{reject: map[string]string{"POST deployments": `500 admission webhook "a.example" denied the request: no`}},
			canary.Deployed, canary.Refused, "a.example"},
		{"a policy denies the ConfigMap", &cluster{reject: map[string]string{"POST configmaps": "422 " + denied}}, canary.Written, canary.Refused, "'no'"},
		{"a policy denies a dry run of the pod", &cluster{reject: map[string]string{"POST pods": "422 " + denied}}, canary.Deployed, canary.Refused, "'no'"},
		{"a webhook for pods is down", &cluster{reject: map[string]string{"POST pods": webhookDown}}, canary.Created, canary.Failed, "failed calling webhook"},
		{"the user may not list", &cluster{reject: map[string]string{
			"GET deployments": `403 deployments.apps is forbidden: User "a" cannot list resource "deployments" in API group "apps" in the namespace "default"`,
		}}, canary.Written, canary.Skipped, "ktriage permissions --probe"},
		{"the token is rejected", &cluster{reject: map[string]string{"POST selfsubjectreviews": "401 Unauthorized"}}, canary.Authenticated, canary.Failed, "3 of 3"},
		{"a proxy rejects the token", &cluster{reject: map[string]string{"POST selfsubjectreviews": "401 proxy"}}, canary.Authenticated, canary.Skipped, "proxy"},
		{"no controller manager", &cluster{replicaSet: none}, canary.Created, canary.Failed, "has no ReplicaSet"},
		{"a quota refuses the pod", &cluster{pod: none, replicaSet: `status: {conditions: [{message: 'pods "a" is forbidden: exceeded quota: q, requested: pods=1, used: pods=0, limited: pods=0'}]}`},
			canary.Created, canary.Refused, "exceeded quota"},
		{"the controller may not create pods", &cluster{pod: none, replicaSet: `status: {conditions: [{message: 'pods is forbidden: User "c" cannot create resource "pods" in API group "" in the namespace "default"'}]}`},
			canary.Created, canary.Failed, "cannot create"},
		{"no scheduler", &cluster{pod: `spec: {schedulerName: default-scheduler}`}, canary.Scheduled, canary.Failed, "has no node"},
		{"no room", &cluster{pod: `status: {conditions: [{type: PodScheduled, reason: Unschedulable, message: Too many pods}]}`},
			canary.Scheduled, canary.Skipped, "Too many pods"},
		{"a message has an unknown word", &cluster{pod: `status: {conditions: [{type: PodScheduled, reason: Unschedulable, message: rejected with sesame}]}`},
			canary.Scheduled, canary.Skipped, "rejected with redacted-text"},
		{"no image", &cluster{pod: `{spec: {nodeName: n1}, status: {containerStatuses: [{name: canary, state: {waiting: {reason: ErrImageNeverPull}}}]}}`},
			canary.Ready, canary.Skipped, "example.com/pause:9"},
		{"a policy denies pods/status", &cluster{pod: `spec: {nodeName: n1}`, reject: map[string]string{"PATCH pods": "422 " + denied}},
			canary.Ready, canary.Failed, "pods/status fails: HTTP 422: " + denied},
		{"admission raises the priority", &cluster{mutate: []string{`"affinity"`, `"priorityClassName":"high","affinity"`}}, canary.Deployed, canary.Skipped, "could preempt"},
		{"admission replaces the affinity", &cluster{mutate: []string{`"matchFields"`, `"matchExpressions"`}}, canary.Deployed, canary.Skipped, "scale-up"},
		{"admission narrows the affinity", &cluster{mutate: []string{`"matchFields"`, `"matchExpressions":[{"key":"a","operator":"Exists"}],"matchFields"`}},
			canary.Terminated, canary.Done, ""},
		{"no garbage collector", &cluster{noCollector: true}, canary.Collected, canary.Failed, "has not deleted replicasets/"},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			r := test.cluster.prober(t).Run(t.Context())
			if s := r.Step(test.stage); s.Outcome != test.want || !strings.Contains(s.Detail, test.detail) {
				t.Errorf("%s: got %s with %q, want %s with %q", s.Stage, s.Outcome, s.Detail, test.want, test.detail)
			}
			for _, s := range r.Steps {
				if s.Stage != test.stage && s.Outcome != canary.Done && s.Outcome != canary.Skipped {
					t.Errorf("another stage is blamed too: %+v", s)
				}
			}
			if left := test.cluster.left(); len(left) > 0 || r.Left != "" {
				t.Errorf("left %v: %s", left, r.Left)
			}
			if strings.Contains(fmt.Sprint(r), "s3cret") {
				t.Errorf("the result has the token: %v", r)
			}
		})
	}
}

func TestAPassingErrorIsNoFailure(t *testing.T) {
	c := &cluster{reject: map[string]string{"POST configmaps": "500 etcdserver: leader changed"}}
	var tries int
	c.before = func(request string) {
		if request == "POST configmaps" {
			if tries++; tries > 1 {
				c.reject = nil
			}
		}
	}
	p := c.prober(t)
	p.Patience = time.Minute
	if s := p.Run(t.Context()).Step(canary.Written); s.Outcome != canary.Done || tries != 2 {
		t.Errorf("got %+v after %d tries, want it done after 2", s, tries)
	}
}

func TestAWebhookMayReadTheOwnerOfThePod(t *testing.T) {
	c := &cluster{reject: map[string]string{"POST pods": `404 admission webhook "pods.example.com" denied the request: ReplicaSet.apps "canary" not found`}}
	var tries int
	c.before = func(request string) {
		if request == "POST pods" {
			if tries++; tries > 1 {
				c.reject = nil
			}
		}
	}
	if s := c.prober(t).Run(t.Context()).Step(canary.Deployed); s.Outcome != canary.Done || tries != 2 {
		t.Errorf("got %+v after %d tries, want it done after 2", s, tries)
	}
}

func TestAnUnreadableEndpointSliceIsNoFailure(t *testing.T) {
	c := &cluster{}
	c.before = func(string) {
		if len(c.posted) > 0 {
			c.reject = map[string]string{"GET endpointslices": "504 Timeout"}
		}
	}
	if s := c.prober(t).Run(t.Context()).Step(canary.Endpoints); s.Outcome != canary.Skipped || !strings.Contains(s.Detail, "could not be read") {
		t.Errorf("got %+v, want it skipped", s)
	}
}

func TestAnUnknownNameFailsDNS(t *testing.T) {
	p := (&cluster{}).prober(t)
	p.Resolve = func(context.Context, string, string, netip.Addr) error { return errors.New("NXDOMAIN") }
	if s := p.Run(t.Context()).Step(canary.Resolved); s.Outcome != canary.Failed || !strings.HasSuffix(s.Detail, "NXDOMAIN") {
		t.Errorf("got %+v, want a failure that quotes the error", s)
	}
}

func TestAnInterruptCleansUp(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	c := &cluster{pod: `spec: {schedulerName: default-scheduler}`, noCollector: true}
	c.before = func(string) {
		if len(c.posted) == 3 {
			cancel()
		}
	}
	p := c.prober(t)
	p.Patience = time.Minute
	r := p.Run(ctx)
	if i := slices.IndexFunc(r.Steps, func(s canary.Step) bool { return s.Outcome == canary.Failed }); i >= 0 {
		t.Errorf("an interrupt is a failure: %+v", r.Steps[i])
	}
	if left := c.left(); len(left) > 0 || len(c.posted) != 3 {
		t.Errorf("made %v and left %v", c.posted, left)
	}
}

func (c *cluster) leftover(resource, name, id string, age time.Duration) {
	c.add(resource, fmt.Sprintf(`metadata: {name: %s, creationTimestamp: %q, labels: {ktriage.dev/canary: %q}, annotations: {ktriage.dev/canary-lifetime: 10m}}`,
		name, time.Now().Add(c.ahead-age).UTC().Format(time.RFC3339), id), nil)
}

func TestSweep(t *testing.T) {
	c := &cluster{ahead: -24 * time.Hour} // by our clock they are all old
	c.leftover("deployments", "ktriage-canary-killed0000", "killed0000", time.Hour)
	c.leftover("pods", "ktriage-canary-killed0000-a-b", "killed0000", time.Hour)
	c.add("endpointslices", `metadata: {name: ktriage-canary-killed0000-a, creationTimestamp: "2020-01-01T00:00:00Z", labels: {ktriage.dev/canary: killed0000}}`, nil)
	c.leftover("deployments", "ktriage-canary-running000", "running000", time.Minute)
	c.leftover("configmaps", "copied-label", "killed0000", time.Hour)
	c.leftover("configmaps", "ktriage-canary-other00000", "killed0000", time.Hour)
	c.leftover("configmaps", "ktriage-canary-killed0000s", "killed0000", time.Hour)
	c.leftover("services", "ktriage-canary-replaced00", "replaced00", time.Hour)
	c.before = func(request string) {
		if request == "DELETE services" {
			c.leftover("services", "ktriage-canary-replaced00", "", 0)
		}
	}
	c.prober(t).Run(t.Context())
	want := []string{
		"configmaps/copied-label", "configmaps/ktriage-canary-killed0000s", "configmaps/ktriage-canary-other00000",
		"deployments/ktriage-canary-running000", "services/ktriage-canary-replaced00",
	}
	if diff := cmp.Diff(want, c.left()); diff != "" {
		t.Errorf("objects (-want +got):\n%s", diff)
	}
}

func TestNothingIsWrittenAtTheCap(t *testing.T) {
	c := &cluster{}
	for i := range maxCanaries {
		id := fmt.Sprintf("running%03d", i)
		c.leftover("configmaps", "ktriage-canary-"+id, id, 0)
	}
	if s := c.prober(t).Run(t.Context()).Step(canary.Written); s.Outcome != canary.Skipped || len(c.posted) > 0 {
		t.Errorf("got %+v and created %v, want nothing", s, c.posted)
	}
}

func TestWhatCannotBeDeletedIsTold(t *testing.T) {
	c := &cluster{reject: map[string]string{"DELETE configmaps": "422 " + denied}}
	if r := c.prober(t).Run(t.Context()); !strings.Contains(r.Left, denied) || len(c.left()) != 1 {
		t.Errorf("got %q and %v, want the denial and only the ConfigMap", r.Left, c.left())
	}
}

func parse[T any](t *testing.T, text string) (out []T) {
	t.Helper()
	if err := yaml.Unmarshal([]byte(text), &out); err != nil {
		t.Fatal(err)
	}
	return out
}

func TestChoosePriority(t *testing.T) {
	const system = `{metadata: {name: system}, value: 2000000000}`
	for _, test := range []struct {
		name, classes, want string
		safe                bool
	}{
		{"nothing is below the default", system, "", true},
		{"placeholders are below the default", system + `, {metadata: {name: spare}, value: -1}`, "spare", true},
		{"the default never preempts", `{metadata: {name: d}, value: 9, globalDefault: true, preemptionPolicy: Never}`, "", true},
		{"another class never preempts", `{metadata: {name: d}, value: 9, globalDefault: true}, {metadata: {name: polite}, value: 99, preemptionPolicy: Never}`, "polite", true},
		{"pods older than the default are below it", system + `, {metadata: {name: d}, value: 9, globalDefault: true}`, "", false},
	} {
		if got, _, safe := choosePriority(parse[schedulingv1.PriorityClass](t, "["+test.classes+"]")); got != test.want || safe != test.safe {
			t.Errorf("%s: got %q, %t, want %q, %t", test.name, got, safe, test.want, test.safe)
		}
	}
}

func TestADefaultPriorityClassPreemptsNothing(t *testing.T) {
	for priority, want := range map[int]canary.Outcome{0: canary.Skipped, 9: canary.Done} {
		c := &cluster{}
		c.add("priorityclasses", `{metadata: {name: d}, value: 9, globalDefault: true}`, nil)
		c.add("pods", fmt.Sprintf(`{metadata: {name: web}, spec: {priority: %d}}`, priority), nil)
		if s := c.prober(t).Run(t.Context()).Step(canary.Deployed); s.Outcome != want {
			t.Errorf("beside a pod of priority %d: got %+v, want %s", priority, s, want)
		}
	}
}

func TestChooseNodes(t *testing.T) {
	node := func(name, spec, image string) string {
		return fmt.Sprintf(`{metadata: {name: %s}, spec: {%s}, status: {conditions: [{type: Ready, status: "True"}], images: [{names: [%s]}]}},`, name, spec, image)
	}
	const controlPlane, pause = `taints: [{key: node-role.kubernetes.io/control-plane, effect: NoSchedule}]`, `"r:5000/pause@sha256:1", "r:5000/pause:3"`
	for _, test := range []struct{ name, nodes, flag, want string }{
		{"workers come first", node("cp", controlPlane, pause) + node("a", "", pause) + node("b", "", `"r/pause:4"`), "", "r:5000/pause:3 [a]"},
		{"only the control plane lists the image", node("cp", controlPlane, pause) + node("a", "", `"r/pause-job:1"`), "", "r:5000/pause:3 [cp]"},
		{"a cordoned node comes last", node("a", "unschedulable: true", pause) + node("b", "", ""), "", usualPause + " [b]"},
		{"the flag names the image", node("a", "", pause) + node("b", "", ""), "mine", "mine [a b]"},
	} {
		at := chooseNodes(parse[corev1.Node](t, "["+test.nodes+"]"), test.flag)
		if got := fmt.Sprint(at.image, " ", at.nodes); got != test.want {
			t.Errorf("%s: got %s, want %s", test.name, got, test.want)
		}
	}
}
