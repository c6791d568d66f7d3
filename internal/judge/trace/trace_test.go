package trace

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"io"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/collectors/pods"
	"github.com/ktriage/ktriage/collectors/webhooks"
	"github.com/ktriage/ktriage/internal/analysis/origin"
	"github.com/ktriage/ktriage/internal/analysis/pending"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/parse/allowlist"
)

var now = time.Date(2026, 12, 25, 4, 57, 0, 0, time.UTC)

// A dump serves the objects of a lab cluster (1.37) in which each namespace has one
// misconfiguration, reduced as in a capture.
type dump struct {
	of        map[string][]objects.Object // by kind
	forbidden kind
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func load() *dump {
	d := &dump{of: map[string][]objects.Object{}}
	z := must(gzip.NewReader(bytes.NewReader(must(os.ReadFile("testdata/objects.json.gz")))))
	for line := range bytes.Lines(must(io.ReadAll(z))) {
		var is metav1.TypeMeta
		must(0, json.Unmarshal(line, &is))
		k, _ := objects.Of(is.APIVersion, is.Kind)
		o := k.New()
		must(0, json.Unmarshal(line, o))
		d.of[k.Name] = append(d.of[k.Name], o)
	}
	return d
}

func (d *dump) Fetch(_ context.Context, r collectors.Request) (*collectors.Reply, error) {
	u, body := must(url.Parse(r.URL)), []byte(`{"gitVersion":"v1.37.2"}`)
	if r.URL == host.NodeURL {
		body = must(json.Marshal(host.Node{Name: "cp-1", Manifests: []host.Manifest{
			{Path: "/etcd.yaml", Role: host.Etcd, Modified: now.Add(-time.Minute)}, {Path: "/b", Modified: now},
		}}))
	}
	if k, ok := objects.ForPath(u.Path); ok {
		if k.Name == d.forbidden.name {
			return nil, collectors.Gapf(collectors.Forbidden, "no")
		}
		name, named := strings.CutPrefix(u.Query().Get("fieldSelector"), "metadata.name=")
		list := objects.NewEncoder(k)
		for _, o := range d.of[k.Name] {
			if (!named || o.GetName() == name) && (u.Path == k.Path() || strings.Contains(u.Path, "/"+o.GetNamespace()+"/")) {
				must(0, list.Add(allowlist.Apply(o)))
			}
		}
		body = list.Bytes("")
	}
	return &collectors.Reply{At: now, Date: now, Status: 200, Body: io.NopCloser(bytes.NewReader(body))}, nil
}

func (d *dump) find(kind, prefix string) objects.Object {
	return d.of[kind][slices.IndexFunc(d.of[kind], func(o objects.Object) bool {
		return strings.HasPrefix(o.GetNamespace()+"/"+o.GetName(), prefix)
	})]
}

func (d *dump) spec(pod string) *corev1.PodSpec { return &d.find("Pod", pod).(*corev1.Pod).Spec }

func (d *dump) tracer(t *testing.T) *Tracer {
	facts := append(pending.Facts(), webhooks.Configured, host.Nodes)
	snap := collectors.Collect(t.Context(), d, now, 0, collectors.Options{}, facts...).Snapshot
	return New(t.Context(), d, collectors.Options{}, snap)
}

func (d *dump) group(t *testing.T, prefix string) pending.Group {
	tr := d.tracer(t)
	table := pending.Read(tr.snap, pending.Schedulers{}, func(namespace, name string, _ pods.Owner, _ map[string]string) bool {
		return strings.HasPrefix(namespace+"/"+name, prefix)
	}, 0)
	tr.Table(&table)
	return table.Groups[0]
}

// expect requires one line for each line of the pattern.
func expect(t *testing.T, found []origin.Origin, pattern string) {
	t.Helper()
	var lines []string
	for _, o := range found {
		lines = append(lines, o.Summary)
	}
	if got := strings.Join(lines, "\n"); !regexp.MustCompile("^" + pattern + "$").MatchString(got) {
		t.Errorf("got\n%s\nwant\n%s", got, pattern)
	}
}

func TestPendingPods(t *testing.T) {
	for prefix, want := range map[string]string{
		"limits/web":     `LimitRange limits/defaults set cpu request 64 .* created by helm .* 8s before .*`,
		"limits/own":     ``, // its request comes from its own limit
		"limits/":        `LimitRange .* on pod limits/web.*`,
		"sandbox/kata":   `RuntimeClass kata set cpu overhead 64 .*`,
		"sandbox/gvisor": `RuntimeClass gvisor set nodeSelector sandbox=gvisor .*`,
		"pinned/":        `Namespace pinned set nodeSelector pool=batch .* by helm .*`,
		"claims/":        `StorageClass fast is the default class, and claim claims/data named none; the StorageClass was created by helm .*`,
		"ops/tainted":    `Node worker-1 has taint maintenance; the Node was changed by kubectl-taint .the manager of spec.taints. .*`,
		"ops/cordoned":   `Node worker-2 is cordoned; the Node was changed by kubectl .the manager of spec.unschedulable. .*`,
		"quota/":         `ResourceQuota quota/small was created by helm .* before .*`,
		"hooked/":        `MutatingWebhookConfiguration injector was changed by kubectl-patch .the manager of .*failurePolicy. .* before .*`,
		"denied/":        `ValidatingAdmissionPolicy no-pods was created .*\nValidatingAdmissionPolicyBinding no-pods-here .*`,
		"mutated/":       `MutatingAdmissionPolicy arm-pool was created .*\nMutatingAdmissionPolicyBinding arm-pool was created .*`,
	} {
		t.Run(prefix, func(t *testing.T) { expect(t, load().group(t, prefix).Origins, want) })
	}
}

func TestClaimsFollowTheEvidence(t *testing.T) {
	sidecar := func(d *dump, pod, cpu string) {
		s := d.spec(pod)
		s.Containers = append(s.Containers, corev1.Container{Name: "proxy", Resources: corev1.ResourceRequirements{
			Requests: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse(cpu)},
		}})
	}
	injector := func(d *dump) objects.Object {
		o := d.find(mutatingWebhooks.name, "").(*admissionv1.MutatingWebhookConfiguration)
		o.Webhooks[0].NamespaceSelector = nil
		return o
	}
	unpin := func(d *dump) { d.find("Namespace", "/pinned").SetAnnotations(nil) }
	rejected := func(d *dump, message string) {
		rs := d.find("ReplicaSet", "quota/").(*appsv1.ReplicaSet)
		rs.Status.Conditions[0].Message = message
		d.find("LimitRange", "").SetNamespace("quota")
	}
	for name, c := range map[string]struct {
		edit      func(*dump)
		pod, want string
	}{
		"no permission": {func(d *dump) { d.forbidden = limitRange },
			"limits/web", `LimitRanger set cpu request 64 .*; cannot list LimitRange \(forbidden\)`},
		"the source is gone": {func(d *dump) { delete(d.of, "LimitRange") },
			"limits/web", `LimitRanger set .* no LimitRange from that time .*`},
		"a sidecar that makes no difference": {func(d *dump) { sidecar(d, "limits/own", "1") }, "limits/own", ``},
		"a sidecar that does": {func(d *dump) { injector(d); sidecar(d, "pinned/", "50"); d.spec("pinned/").NodeSelector = nil },
			"pinned/", `MutatingWebhookConfiguration injector may have set cpu request 50 for container proxy .* no other .*`},
		"mutators of other namespaces": {unpin, "pinned/", `nodeSelector pool=batch .* no mutating webhook or policy .*`},
		"a webhook newer than the pod": {func(d *dump) { unpin(d); injector(d).SetCreationTimestamp(metav1.NewTime(now)) },
			"pinned/", `nodeSelector pool=batch .* no mutating webhook or policy .*`},
		"policies unseen": {func(d *dump) { unpin(d); injector(d); d.forbidden = mutatingPolicy },
			"pinned/", `.* injector may have set .* cannot list MutatingAdmissionPolicy .*`},
		"a template edited since": {func(d *dump) {
			unpin(d)
			rs := d.find("ReplicaSet", "pinned/")
			rs.SetLabels(nil)
			rs.SetGeneration(2)
			rs.SetManagedFields([]metav1.ManagedFieldsEntry{{Time: &metav1.Time{Time: now}}})
		}, "pinned/", ``},
		"a claim without managedFields": {func(d *dump) { d.find(volumeClaim.name, "").SetManagedFields(nil) }, "claims/", ``},
		"a default priority": {func(d *dump) {
			for _, n := range d.of["Node"] {
				n.(*corev1.Node).Status.Allocatable[corev1.ResourceCPU] = resource.MustParse("70")
			}
		}, "limits/own", `PriorityClass low \(priority -5\) is the default.*`},
		"a default limit below the request": {func(d *dump) {
			rejected(d, `Pod "a" is invalid: spec.containers[0].resources.requests: Invalid value: "70": `+
				`must be less than or equal to cpu limit of 64`)
		}, "quota/", `LimitRange quota/defaults defaults the cpu limit to 64; the LimitRange was created .*`},
	} {
		t.Run(name, func(t *testing.T) {
			d := load()
			c.edit(d)
			expect(t, d.group(t, c.pod).Origins, c.want)
		})
	}
}

func TestAnInjectedSelectorIsNotPatchedOutOfTheTemplate(t *testing.T) {
	for pod, want := range map[string]bool{"pinned/": false, "ops/tainted": true} {
		changes := load().group(t, pod).Changes
		if got := bytes.Contains(must(json.Marshal(changes)), []byte("drop-node-selector")); got != want {
			t.Errorf("%s: got %+v", pod, changes)
		}
	}
}

func TestProblems(t *testing.T) {
	tr := load().tracer(t)
	problem := func(k condition.Kind, component collectors.Component, name string, marks ...string) []origin.Origin {
		f := checks.Finding{Target: collectors.Target{Component: component, Name: name}, Marks: marks}
		f.Observation = condition.Observation{Kind: k, During: condition.Interval{From: now}}
		return tr.Problem(diagnose.Problem{Root: f, Condition: k}, nil)
	}
	expect(t, problem(condition.WALFsyncSlow, collectors.Etcd, "cp-1"), ``)
	expect(t, problem(condition.ConfigInvalid, collectors.Etcd, "cp-1"), `/etcd.yaml was modified .* 1m before .*`)
	expect(t, problem(condition.ConfigInvalid, collectors.Etcd, "cp-2"), ``)
	if len(tr.lists) > 0 {
		t.Errorf("requested %v", tr.lists)
	}
	expect(t, problem(condition.APFRejecting, collectors.APIServer, "", "level=tiny"),
		`PriorityLevelConfiguration tiny was created by helm .*\nFlowSchema dashboards .*`)
	expect(t, problem(condition.APFRejecting, collectors.APIServer, "", "level=workload-low"), ``)
	expect(t, problem(condition.WebhookFailing, collectors.Webhooks, webhooks.Mutating+"/injector"), `.* kubectl-patch.*`)
	expect(t, problem(condition.WebhookCertInvalid, collectors.APIServer, "", "webhook=inject.example.com"), `.* helm .*`)
	expect(t, problem(condition.AdmissionDenied, collectors.Webhooks, "", "policy=arm-pool"), `MutatingAdmissionPolicy .*`)
	expect(t, tr.rbac("system:kube-scheduler"), ``)
	expect(t, tr.finish(tr.rbac("gone"), now), `ClusterRoleBinding gone does not exist.*\nClusterRole gone .*`)
}
