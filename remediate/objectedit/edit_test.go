package objectedit

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"github.com/ktriage/ktriage/collectors/live"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/internal/ui/console"
	"github.com/ktriage/ktriage/remediate/txn"
)

func TestMain(m *testing.M) {
	settle = 20 * time.Millisecond
	os.Exit(m.Run())
}

const (
	settings = "/api/v1/namespaces/shop/configmaps/settings"
	web      = "/apis/apps/v1/namespaces/shop/deployments/web"
	shopPods = "/api/v1/namespaces/shop/pods/"
)

// A server stores objects as an API server does. lab/e2e has the same cases on a real one.
type server struct {
	t *testing.T
	sync.Mutex
	objects map[string]document
	version int
	deny    func(*http.Request) int // returns a status, or 0
	stored  func(document)          // stands for the controllers
	out     bytes.Buffer
	cluster *Cluster
	runner  txn.Runner
}

func newServer(t *testing.T) *server {
	s := &server{t: t, objects: map[string]document{}, deny: func(*http.Request) int { return 0 }, stored: func(document) {}}
	for at, o := range map[string]string{
		"/readyz": "{}",
		"/apis":   "{groups: [{name: metrics.k8s.io, versions: [{version: v1beta1}]}, {name: apps, versions: [{version: v1}]}]}",
		"/api/v1": `{resources: [{name: configmaps, kind: ConfigMap, namespaced: true, shortNames: [cm]}, {name: secrets, kind: Secret, namespaced: true},
			{name: services, kind: Service, namespaced: true}, {name: nodes, kind: Node}, {name: namespaces, kind: Namespace}, {name: pods, kind: Pod, namespaced: true, verbs: [list, delete]}]}`,
		"/apis/apps/v1":                      "{resources: [{name: deployments, singularName: deployment, kind: Deployment, namespaced: true, shortNames: [deploy]}, {name: daemonsets, kind: DaemonSet, namespaced: true}]}",
		"/api/v1/namespaces/kube-system":     "{kind: Namespace}",
		settings:                             "{kind: ConfigMap, data: {mode: old, other: x}}",
		"/api/v1/namespaces/shop/secrets/db": "{kind: Secret, metadata: {annotations: {copy: b2xk}}, data: {pin: b2xk}}",
		web: `{apiVersion: apps/v1, kind: Deployment, metadata: {annotations: {meta.helm.sh/release-name: shop}},
			spec: {replicas: 1, selector: {}, template: {image: old}}, status: {replicas: 1, updatedReplicas: 1, availableReplicas: 1}}`,
	} {
		s.put(at, parse(t, o))
	}
	s.pod("old", "True")
	listener := httptest.NewServer(s)
	t.Cleanup(listener.Close)
	out := console.Console{Stdout: &s.out, Stderr: &s.out, Now: time.Now}
	s.runner = txn.Runner{Console: out, Journal: journal.Dir(t.TempDir()), Timeout: time.Second}
	var err error
	if s.cluster, err = Connect(t.Context(), &rest.Config{Host: listener.URL}, live.Config{}, s.runner.Journal, out.Note); err != nil {
		t.Fatal(err)
	}
	s.cluster.Archive.Dir = filepath.Join(t.TempDir(), "deleted")
	return s
}

func (s *server) put(at string, o document) {
	s.version++
	m := meta(o)
	if m.GetUID() == "" {
		m.SetUID(types.UID(fmt.Sprint("uid-", s.version)))
	}
	if _, namespaced := strings.CutPrefix(path.Base(path.Dir(path.Dir(at))), "shop"); namespaced {
		m.SetNamespace("shop")
	}
	m.SetName(path.Base(at))
	m.SetResourceVersion(fmt.Sprint(s.version))
	s.objects[at] = o
}

func (s *server) pod(name, ready string) {
	s.put(shopPods+name, parse(s.t, "{status: {phase: Pending, conditions: [{type: Ready, status: '"+ready+"'}]}}"))
}

func (s *server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Audit-Id", "1") // as an API server does
	raw, _ := io.ReadAll(r.Body)
	s.Lock()
	defer s.Unlock()
	at, dry := r.URL.Path, strings.Contains(r.URL.RawQuery+string(raw), "dryRun")
	in, _ := decode(raw)
	out := s.objects[at]
	switch code := s.deny(r); {
	case code != 0:
		w.WriteHeader(code)
	case strings.Contains(at, "metrics"):
		w.WriteHeader(http.StatusServiceUnavailable)
	case r.Method == http.MethodPut && meta(in).GetResourceVersion() != meta(out).GetResourceVersion():
		w.WriteHeader(http.StatusConflict)
	case r.Method == http.MethodPut || r.Method == http.MethodPost:
		delete(in, "dropped")
		if out = in; r.Method == http.MethodPost {
			at += "/" + meta(in).GetName()
		}
		if !dry {
			s.put(at, in)
			s.stored(in)
		}
	case r.Method == http.MethodDelete && !dry:
		delete(s.objects, at)
	case slices.Contains([]string{"pods", "nodes", "priorityclasses", "daemonsets", "replicasets", "controllerrevisions", "clusterrolebindings", "storageclasses"}, path.Base(at)),
		slices.Contains([]string{"clusterroles", "roles", "rolebindings", "jobs", "configmaps", "secrets", "scanreports", "persistentvolumeclaims", "replicationcontrollers", "namespaces"}, path.Base(at)):
		var items []document
		for _, key := range slices.Sorted(maps.Keys(s.objects)) {
			if path.Dir(key) == at || strings.Replace(path.Dir(key), "/namespaces/shop", "", 1) == at {
				items = append(items, s.objects[key])
			}
		}
		out = document{"items": items}
	case out == nil:
		w.WriteHeader(http.StatusNotFound)
	}
	json.NewEncoder(w).Encode(out)
}

func (s *server) fix(object string, changes ...string) error {
	o := &edit.Object{Namespace: "shop"}
	o.Resource, o.Name, _ = strings.Cut(object, "/")
	for _, text := range changes {
		op, arg, _ := strings.Cut(text, " ")
		c, err := edit.Op(op).Parse(arg)
		if err != nil {
			s.t.Fatal(err)
		}
		o.Changes = append(o.Changes, c)
	}
	return s.run(s.cluster.Plan(s.t.Context(), o))
}

// run applies the result of a planner.
func (s *server) run(e *Edit, err error) error {
	if err != nil {
		return err
	}
	return s.runner.Run(s.t.Context(), e.Entry, e)
}

func (s *server) undo() error {
	all, _ := s.runner.Journal.Entries()
	e, err := s.cluster.Open(all[len(all)-1])
	if err != nil {
		return err
	}
	return s.runner.Undo(s.t.Context(), e.Entry, e)
}

// change is somebody else's write.
func (s *server) change(at, path string, value any) {
	s.Lock()
	defer s.Unlock()
	unstructured.SetNestedField(s.objects[at], value, strings.Split(path, ".")...)
	s.put(at, s.objects[at])
}

func (s *server) wantField(at, path string, want any) {
	s.t.Helper()
	s.Lock()
	defer s.Unlock()
	if got, _, _ := unstructured.NestedFieldNoCopy(s.objects[at], strings.Split(path, ".")...); got != want {
		s.t.Errorf("%s is %v, want %v\n%s", path, got, want, &s.out)
	}
}

// want requires an error with some text, or none for "", and some output.
func (s *server) want(err error, text string, output ...string) {
	s.t.Helper()
	if (err == nil) != (text == "") || !strings.Contains(fmt.Sprint(err), text) {
		s.t.Fatalf("got error %v, want %q\n%s", err, text, &s.out)
	}
	for _, line := range output {
		if !strings.Contains(s.out.String(), line) {
			s.t.Errorf("no %q in\n%s", line, &s.out)
		}
	}
}

func TestRefusalsChangeNothing(t *testing.T) {
	s := newServer(t)
	s.change(shopPods+"old", "metadata.ownerReferences", []any{document{"uid": string(meta(s.objects[settings]).GetUID())}})
	version := s.version
	for _, c := range [][]string{
		{"would change nothing", "cm/settings", "set data.mode=old"},
		{"would change nothing", "cm/settings", "set data.mode=new", "remove data.absent"},
		{"--set dropped: the API server drops", "configmap/settings", "set data.mode=new", "set dropped=1"},
		{"drops", "deployments.v1.apps/web", "set status.replicas=7"},
		{"ConfigMap shop/other does not exist", "ConfigMap/other", "delete"},
		{"discovery failed for metrics.k8s.io/v1beta1", "widgets/a", "delete"},
		{"not a valid name", "cm/../secrets/db", "delete"},
		{"deleting a Namespace cannot be undone", "namespace/kube-system", "delete"},
		{"it owns Pod old", "cm/settings", "delete"},
	} {
		s.want(s.fix(c[1], c[2:]...), c[0])
	}
	if s.version != version || s.objects[settings] == nil {
		t.Error("something was written")
	}
}

func TestOnlyStatusMayChangeDuringTheQuestion(t *testing.T) {
	for path, want := range map[string]string{"status.collisionCount": "", "spec.minReadySeconds": "changed by someone else", "metadata.uid": "changed by someone else"} {
		s := newServer(t)
		s.runner.Confirm = func(context.Context) bool { s.change(web, path, "1"); return true }
		s.change(web, "kind", "Widget")
		s.want(s.fix("deploy/web", "set spec.paused=true"), want)
		s.wantField(web, path, "1")
	}
}

func TestUndoRestoresOnlyItsFields(t *testing.T) {
	s := newServer(t)
	s.want(s.fix("cm/settings", "set data.mode=new"), "", "-  mode: old\n+  mode: new")
	s.change(settings, "data.mode", "third")
	s.want(s.undo(), "has changed since")
	s.change(settings, "data.mode", "new")
	s.change(settings, "data.other", "later")
	s.want(s.undo(), "")
	s.wantField(settings, "data.mode", "old")
	s.wantField(settings, "data.other", "later")

	s.want(s.fix("cm/settings", "delete"), "")
	s.wantField(settings, "data.mode", nil)
	s.cluster.uid = "another"
	s.want(s.undo(), "another cluster")
	s.cluster.uid = ""
	s.want(s.undo(), "")
	s.wantField(settings, "data.other", "later")
}

func TestAnUndoDeletesNoVolume(t *testing.T) {
	s := newServer(t)
	s.change(settings, "spec.persistentVolumeReclaimPolicy", "Delete")
	s.want(s.fix("cm/settings", "set spec.persistentVolumeReclaimPolicy=Retain"), "")
	s.change(settings, "status.phase", "Released")
	s.want(s.undo(), "destroys its data")

	s.change(web, "spec.persistentVolumeClaimRetentionPolicy.whenScaled", "Delete")
	s.stored = func(o document) {
		o["status"] = document{"replicas": int64(2), "updatedReplicas": int64(2), "availableReplicas": int64(2)}
	}
	s.want(s.fix("deploy/web", "set spec.replicas=2"), "")
	s.want(s.undo(), "deletes its PersistentVolumeClaims")
	s.wantField(web, "spec.replicas", int64(2))
}

func TestChangesThatDestroyData(t *testing.T) {
	volume := func(phase, policy, claim string) string {
		return `{"spec":{"persistentVolumeReclaimPolicy":"` + policy + `","claimRef":{` + claim + `}},"status":{"phase":"` + phase + `"}}`
	}
	set := func(policy, start string) string {
		return `{"apiVersion":"apps/v1","kind":"StatefulSet","spec":{"replicas":3,"ordinals":{"start":` + start +
			`},"persistentVolumeClaimRetentionPolicy":{"whenScaled":"` + policy + `"}}}`
	}
	const old, other = `"name":"a","uid":"1"`, `"name":"b"`
	for _, c := range []struct {
		name, now, next string
		refused         bool
	}{
		{"other ordinals that delete claims", set("Delete", "0"), set("Delete", "3"), true},
		{"other ordinals that keep them", set("Retain", "0"), set("Retain", "3"), false},
		{"deleting a failed volume", volume("Failed", "Retain", old), volume("", "Delete", old), true},
		{"recycling a released volume", volume("Released", "Retain", old), volume("", "Recycle", old), true},
		{"the policy of a bound volume", volume("Bound", "Retain", old), volume("", "Delete", old), false},
		{"the claim of a bound volume", volume("Bound", "Retain", old), volume("", "Retain", other), true},
		{"giving a released volume to a claim", volume("Released", "Delete", old), volume("", "Delete", other), false},
		{"giving it back to the deleted claim", volume("Available", "Delete", other), volume("", "Delete", old), true},
		{"removing an owner", `{"metadata":{"ownerReferences":[{"uid":"1"}]}}`, `{"metadata":{}}`, true},
	} {
		now, err1 := decode([]byte(c.now))
		next, err2 := decode([]byte(c.next))
		if err := destroysData(now, next); err1 != nil || err2 != nil || (err != nil) != c.refused {
			t.Errorf("%s: got %v (%v, %v), want refused=%t", c.name, err, err1, err2, c.refused)
		}
	}
}

func TestOnlyNewTroubleRollsBack(t *testing.T) {
	s := newServer(t)
	s.deny = func(r *http.Request) int {
		if r.URL.Path == "/readyz" || r.Method == http.MethodPost && s.objects[settings]["data"].(document)["mode"] == "wrong" {
			return http.StatusInternalServerError
		}
		return 0
	}
	s.want(s.fix("cm/settings", "set data.mode=right"), "")
	s.want(s.fix("cm/settings", "set data.mode=wrong"), "creating a ConfigMap in kube-system (dry run) worked before and fails now")
	s.wantField(settings, "data.mode", "right")
}

func TestRollout(t *testing.T) {
	for ready, want := range map[string]struct{ err, image string }{
		"True":  {"", "new"},
		"False": {"new pods are not ready: new (Pending)", "old"},
		"":      {"no new pod was created", "old"},
	} {
		s := newServer(t)
		s.stored = func(o document) {
			if ready != "" {
				s.pod("new", ready)
			}
			if ready != "True" {
				unstructured.RemoveNestedField(o, "status", "updatedReplicas")
			}
		}
		s.want(s.fix("deploy/web", "set spec.template.image=new"), want.err, "restarts 1 running replica", "managed by Helm")
		s.wantField(web, "spec.template.image", want.image)
	}
}

func TestRevertedChangeFails(t *testing.T) {
	s := newServer(t)
	s.stored = func(document) { s.put(settings, parse(t, "{kind: ConfigMap, data: {mode: old}}")) }
	s.want(s.fix("cm/settings", "set data.mode=new"), "did not hold")
}

func TestLockOutNamesTheSavedCopy(t *testing.T) {
	s := newServer(t)
	s.stored = func(document) { s.deny = func(*http.Request) int { return http.StatusForbidden } }
	err := s.fix("cm/settings", "set data.mode=new")
	s.want(err, "NOT restored")
	files, _ := filepath.Glob(filepath.Join(string(s.runner.Journal), "*.yaml"))
	if f, ok := errors.AsType[*txn.Failure](err); !ok || f.Restored || len(files) != 1 || !strings.Contains(err.Error(), files[0]) {
		t.Fatalf("got %v and the files %q", err, files)
	}
	if saved, _ := os.ReadFile(files[0]); !bytes.Contains(saved, []byte("mode: old")) {
		t.Errorf("saved:\n%s", saved)
	}
}

func TestSecretValuesAreNotShown(t *testing.T) {
	s := newServer(t)
	s.want(s.fix("secret/db", "set data.pin=bmV3"), "", "+  pin: (hidden, changed)")
	s.want(s.undo(), "")
	if out := s.out.String(); strings.Contains(out, "b2xk") || strings.Contains(out, "bmV3") {
		t.Error(out)
	}
}

func TestThrottleIsUndone(t *testing.T) {
	s := newServer(t)
	throttle, objects := &edit.Throttle{User: `odd"name`, Verbs: []string{"list"}, Resource: "pods"}, len(s.objects)
	e, err := s.cluster.PlanThrottle(t.Context(), throttle)
	s.want(err, "")
	s.want(s.runner.Run(t.Context(), e.Entry, e), "", `name: odd"name`)
	s.wantField("/apis/"+flowControl+"/flowschemas/"+throttle.Name(), "spec.priorityLevelConfiguration.name", throttle.Name())
	_, err = s.cluster.PlanThrottle(t.Context(), throttle)
	s.want(err, "exists")
	s.want(s.undo(), "")
	if len(s.objects) != objects {
		t.Errorf("%d objects are left", len(s.objects)-objects)
	}
}
