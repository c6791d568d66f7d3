package pending

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/webhooks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/dev/testport"
	"github.com/ktriage/ktriage/internal/model/fit"
	v1 "k8s.io/api/core/v1"
	resourcev1 "k8s.io/api/resource/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
)

// newest starts a control plane of the newest Kubernetes.
func newest(t *testing.T, flags ...string) *Plane {
	t.Helper()
	if testing.Short() {
		t.Skip("run with make test-long")
	}
	plane, err := StartPlane(t.Context(), t.TempDir(), flags...)
	if errors.Is(err, ErrNotBuilt) {
		t.Skip(err)
	}
	noError(t, err)
	t.Cleanup(func() { plane.Stop() })
	return plane
}

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// TestDeviceTaintRule requires that the scheduler rejects a pod because of a rule, and places it after the proposed change.
func TestDeviceTaintRule(t *testing.T) {
	ctx, client := t.Context(), newest(t).Client
	named := func(name string) metav1.ObjectMeta { return metav1.ObjectMeta{Name: name} }
	devices, pods, create := client.ResourceV1(), client.CoreV1().Pods("default"), metav1.CreateOptions{}
	room := v1.ResourceList{v1.ResourcePods: resource.MustParse("10")}
	_, err := client.CoreV1().Nodes().Create(ctx, &v1.Node{ObjectMeta: named("a"), Status: v1.NodeStatus{Capacity: room, Allocatable: room}}, create)
	noError(t, err)
	_, err = devices.DeviceTaintRules().Create(ctx, &resourcev1.DeviceTaintRule{ObjectMeta: named("repair"), Spec: resourcev1.DeviceTaintRuleSpec{
		DeviceSelector: &resourcev1.DeviceTaintSelector{Driver: new("gpu.example.com")},
		Taint:          resourcev1.DeviceTaint{Key: "example.com/repair", Effect: resourcev1.DeviceTaintEffectNoSchedule},
	}}, create)
	noError(t, err)
	_, err = devices.DeviceClasses().Create(ctx, &resourcev1.DeviceClass{ObjectMeta: named("gpu")}, create)
	noError(t, err)
	_, err = devices.ResourceSlices().Create(ctx, &resourcev1.ResourceSlice{ObjectMeta: named("a"), Spec: resourcev1.ResourceSliceSpec{
		Driver: "gpu.example.com", NodeName: new("a"), Pool: resourcev1.ResourcePool{Name: "a", ResourceSliceCount: 1}, Devices: []resourcev1.Device{{Name: "gpu-0"}},
	}}, create)
	noError(t, err)
	_, err = devices.ResourceClaims("default").Create(ctx, &resourcev1.ResourceClaim{ObjectMeta: named("gpu"), Spec: resourcev1.ResourceClaimSpec{
		Devices: resourcev1.DeviceClaim{Requests: []resourcev1.DeviceRequest{{Name: "r", Exactly: &resourcev1.ExactDeviceRequest{DeviceClassName: "gpu"}}}},
	}}, create)
	noError(t, err)
	pod, err := pods.Create(ctx, &v1.Pod{ObjectMeta: named("p"), Spec: v1.PodSpec{
		ResourceClaims: []v1.PodResourceClaim{{Name: "gpu", ResourceClaimName: new("gpu")}}, Containers: []v1.Container{{Name: "c", Image: "pause"}},
	}}, create)
	noError(t, err)
	await := func(what string, holds func() bool) {
		t.Helper()
		if err := wait.PollUntilContextTimeout(ctx, 200*time.Millisecond, time.Minute, true, func(ctx context.Context) (_ bool, err error) {
			pod, err = pods.Get(ctx, "p", metav1.GetOptions{})
			return err == nil && holds(), err
		}); err != nil {
			t.Fatalf("the pod is not %s: %v: %+v", what, err, pod.Status)
		}
	}
	await("rejected", func() bool {
		return slices.ContainsFunc(pod.Status.Conditions, func(c v1.PodCondition) bool { return strings.Contains(c.Message, "cannot allocate all claims") })
	})
	cluster, err := Read(ctx, client)
	noError(t, err)
	changes := fit.New(cluster).Changes(pod)
	i := slices.IndexFunc(changes, func(c fit.Change) bool { return len(c.Edits) == 1 && c.Edits[0].Kind == fit.DeleteTaintRule })
	if i < 0 {
		t.Fatalf("no change deletes the rule: %+v", changes)
	}
	noError(t, devices.DeviceTaintRules().Delete(ctx, changes[i].Edits[0].Object.Name, metav1.DeleteOptions{}))
	await("scheduled", func() bool { return pod.Spec.NodeName == "a" })
}

const staticWebhook = `apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: guard.static.k8s.io}
webhooks:
- name: guard.example.com
  admissionReviewVersions: [v1]
  sideEffects: None
  clientConfig: {url: "https://%s/"}
  rules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [podtemplates]}]
`

const admissionConfig = `apiVersion: apiserver.config.k8s.io/v1
kind: AdmissionConfiguration
plugins:
- name: ValidatingAdmissionWebhook
  configuration: {apiVersion: apiserver.config.k8s.io/v1, kind: WebhookAdmissionConfiguration, staticManifestsDir: %q}
`

// A sampled source reads an API server. Its first sample of the metrics was taken before.
type sampled struct {
	plane  *Plane
	before []byte
}

func (w sampled) Fetch(ctx context.Context, r collectors.Request) (*collectors.Reply, error) {
	path, ok := strings.CutPrefix(r.URL, "kube:")
	if !ok {
		return nil, collectors.Gapf(collectors.OutOfScope, "only the API server is read")
	}
	body, at := w.before, time.Now().Add(-time.Second)
	if r.Verb != collectors.Scrape || r.Sample != collectors.First {
		var err error
		if body, err = w.plane.Client.Discovery().RESTClient().Get().RequestURI(path).SetHeader("Accept", "application/json, */*").DoRaw(ctx); err != nil {
			return nil, err
		}
		at = time.Now()
	}
	return &collectors.Reply{At: at, Date: at, Status: 200, From: r.URL, Media: "application/json", Body: io.NopCloser(bytes.NewReader(body))}, nil
}

// TestStaticWebhook requires that a failing webhook without an API object is named, and that no step uses kubectl on it.
func TestStaticWebhook(t *testing.T) {
	closed, err := testport.Addr()
	noError(t, err)
	dir, config := t.TempDir(), filepath.Join(t.TempDir(), "admission.yaml")
	noError(t, os.WriteFile(filepath.Join(dir, "guard.yaml"), fmt.Appendf(nil, staticWebhook, closed), 0o600))
	noError(t, os.WriteFile(config, fmt.Appendf(nil, admissionConfig, dir), 0o600))
	ctx, plane := t.Context(), newest(t, "--admission-control-config-file", config)

	before, err := plane.Client.Discovery().RESTClient().Get().AbsPath("/metrics").DoRaw(ctx)
	noError(t, err)
	template := &v1.PodTemplate{ObjectMeta: metav1.ObjectMeta{Name: "t"}}
	template.Template.Spec.Containers = []v1.Container{{Name: "c", Image: "pause"}}
	if _, err := plane.Client.CoreV1().PodTemplates("default").Create(ctx, template, metav1.CreateOptions{}); !strings.Contains(fmt.Sprint(err), "failed calling webhook") {
		t.Fatalf("the webhook was not called: %v", err)
	}
	cs := slices.DeleteFunc(slices.Clone(webhooks.All), func(c *checks.Check) bool { return c.ID != "admission-manifests" })
	snap := collectors.Collect(ctx, sampled{plane, before}, time.Now(), time.Second, collectors.Options{}, checks.Facts(cs)...).Snapshot
	findings := checks.Run(snap, cs)
	i := slices.IndexFunc(findings, func(f checks.Finding) bool { return f.Status.Bad() && strings.Contains(f.Summary, "guard.example.com") })
	if i < 0 {
		t.Fatalf("the webhook is not named: %+v", findings)
	}
	for _, r := range findings[i].Remedies {
		if r.Action != nil || strings.Contains(r.Command, "kubectl") {
			t.Errorf("a step needs an API object: %+v", r)
		}
	}
}
