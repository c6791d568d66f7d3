package integration

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/yaml"

	"github.com/ktriage/ktriage/internal/cli"
)

// An ownedCluster is an API server that keeps objects by their paths. Its owners act after each write.
type ownedCluster struct {
	t          *testing.T
	kubeconfig string
	home       string

	mu        sync.Mutex
	objects   map[string]*unstructured.Unstructured
	version   int
	heartbeat *unstructured.Unstructured // a node's Lease, which shows that admission lets writes pass
	reconcile func()                     // is called with the lock held
	forbidden []string                   // parts of paths
	requests  []string
}

// ownedDiscovery has the kinds of each API version.
var ownedDiscovery = map[string][]string{
	"v1":                              {"Namespace"},
	"apps/v1":                         {"Deployment"},
	"admissionregistration.k8s.io/v1": {"ValidatingWebhookConfiguration"},
	"argoproj.io/v1alpha1":            {"Application", "ApplicationSet"},
	"kustomize.toolkit.fluxcd.io/v1":  {"Kustomization"},
	"helm.toolkit.fluxcd.io/v2":       {"HelmRelease"},
	"source.toolkit.fluxcd.io/v1":     {"GitRepository"},
	"policy.example.com/v1":           {"Guard"},
}

func isClusterScoped(kind string) bool {
	return slices.Contains([]string{"Namespace", "ValidatingWebhookConfiguration", "APIService", "Guard"}, kind)
}

func pluralOf(kind string) string {
	return strings.Replace(strings.ToLower(kind)+"s", "repositorys", "repositories", 1)
}

func versionPath(apiVersion string) string {
	if apiVersion == "v1" {
		return "/api/v1"
	}
	return "/apis/" + apiVersion
}

func pathOfObject(o *unstructured.Unstructured) string {
	at := versionPath(o.GetAPIVersion())
	if o.GetNamespace() != "" {
		at += "/namespaces/" + o.GetNamespace()
	}
	return at + "/" + pluralOf(o.GetKind()) + "/" + o.GetName()
}

func newOwnedCluster(t *testing.T, manifests ...string) *ownedCluster {
	c := &ownedCluster{t: t, home: t.TempDir(), objects: map[string]*unstructured.Unstructured{}, reconcile: func() {}}
	for _, name := range []string{"kube-system", "default", "ingress", "cd"} {
		c.add("{apiVersion: v1, kind: Namespace, metadata: {name: " + name + ", labels: {kubernetes.io/metadata.name: " + name + "}}}")
	}
	c.add("{apiVersion: v1, kind: Node, metadata: {name: w-1}, status: {conditions: [{type: Ready, status: 'True'}]}}")
	c.heartbeat = c.add("{apiVersion: coordination.k8s.io/v1, kind: Lease, metadata: {name: w-1, namespace: kube-node-lease}}")
	for _, manifest := range manifests {
		if group, version, found := strings.Cut(c.add(manifest).GetAPIVersion(), "/"); found {
			c.add(fmt.Sprintf("{apiVersion: apiregistration.k8s.io/v1, kind: APIService, metadata: {name: %s.%s}, "+
				"status: {conditions: [{type: Available, status: 'True'}]}}", version, group))
		}
	}
	server := httptest.NewServer(c)
	t.Cleanup(server.Close)
	c.kubeconfig = filepath.Join(c.home, "kubeconfig")
	config := "{current-context: c, contexts: [{name: c, context: {cluster: c}}], clusters: [{name: c, cluster: {server: '" + server.URL + "'}}]}"
	if err := os.WriteFile(c.kubeconfig, []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}
	return c
}

func (c *ownedCluster) add(manifest string) *unstructured.Unstructured {
	o := new(unstructured.Unstructured)
	if err := yaml.Unmarshal([]byte(manifest), o); err != nil {
		c.t.Fatalf("%v in %s", err, manifest)
	}
	o.Object["metadata"].(map[string]any)["creationTimestamp"] = "2026-01-01T00:00:00Z"
	c.store(pathOfObject(o), o)
	return o
}

func (c *ownedCluster) store(at string, o *unstructured.Unstructured) {
	c.version++
	if o.GetUID() == "" {
		o.SetUID(types.UID(fmt.Sprintf("5b1f3c0e-7a52-4c8d-9e46-%012d", c.version)))
	}
	o.SetResourceVersion(fmt.Sprint(c.version))
	c.objects[at] = o
}

// field returns a value of an object, or nil. The caller holds the lock, or no command is running.
func (c *ownedCluster) field(at string, keys ...string) any {
	if c.objects[at] == nil {
		return nil
	}
	v, _, _ := unstructured.NestedFieldNoCopy(c.objects[at].Object, keys...)
	return v
}

// content returns objects as YAML, without what the API server maintains.
func (c *ownedCluster) content(paths ...string) (text string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, at := range paths {
		if c.objects[at] == nil {
			continue
		}
		o := runtime.DeepCopyJSON(c.objects[at].Object)
		for _, key := range []string{"uid", "resourceVersion", "creationTimestamp"} {
			unstructured.RemoveNestedField(o, "metadata", key)
		}
		out, _ := yaml.Marshal(o)
		text += string(out)
	}
	return text
}

var (
	ownedCollection = regexp.MustCompile(`^(/api/v1|/apis/[^/]+/[^/]+)(/namespaces/[^/]+)?/[^/]+$`)
	ownedNamespace  = regexp.MustCompile(`/namespaces/[^/]+/`)
)

func (c *ownedCluster) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Audit-Id", "1") // as an API server does
	body, _ := io.ReadAll(r.Body)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.requests = append(c.requests, r.URL.String())
	c.heartbeat.Object["spec"] = map[string]any{"leaseDurationSeconds": int64(40), "renewTime": time.Now().UTC().Format(metav1.RFC3339Micro)}
	w.Header().Set("Content-Type", "application/json")
	at, isDryRun := r.URL.Path, r.URL.Query().Has("dryRun") || bytes.Contains(body, []byte("dryRun"))
	isCanary := r.Method == http.MethodPost && !isDryRun && strings.Contains(at, "/namespaces/default/") // no controller would run it
	var out any
	switch {
	case isCanary, slices.ContainsFunc(c.forbidden, func(part string) bool { return strings.Contains(at, part) }):
		w.WriteHeader(http.StatusForbidden)
		out = map[string]any{"kind": "Status", "apiVersion": "v1", "status": "Failure", "reason": "Forbidden", "code": 403, "message": "it is forbidden"}
	case r.Method == http.MethodPut, r.Method == http.MethodPost:
		o := new(unstructured.Unstructured)
		json.Unmarshal(body, &o.Object)
		for _, key := range []string{"labels", "annotations"} { // ObjectMeta omits an empty one
			if values, _, _ := unstructured.NestedMap(o.Object, "metadata", key); len(values) == 0 {
				unstructured.RemoveNestedField(o.Object, "metadata", key)
			}
		}
		if r.Method == http.MethodPost {
			at += "/" + o.GetName()
		}
		if out = o.DeepCopy().Object; !isDryRun {
			c.store(at, o)
			out = o.DeepCopy().Object
			c.reconcile()
		}
	case r.Method == http.MethodDelete:
		if out = map[string]any{}; !isDryRun {
			delete(c.objects, at)
			c.reconcile()
		}
	case c.objects[at] != nil:
		out = c.objects[at].Object
	case ownedCollection.MatchString(at):
		out = map[string]any{"items": c.list(r)}
	default:
		if out = describeOwnedAPI(at); out == nil {
			w.WriteHeader(http.StatusNotFound)
		}
	}
	json.NewEncoder(w).Encode(out)
}

func (c *ownedCluster) list(r *http.Request) []any {
	byLabel, _ := labels.Parse(r.URL.Query().Get("labelSelector"))
	byField, _ := fields.ParseSelector(r.URL.Query().Get("fieldSelector"))
	items := []any{}
	for _, at := range slices.Sorted(maps.Keys(c.objects)) {
		o, dir := c.objects[at], path.Dir(at)
		isSelected := byLabel.Matches(labels.Set(o.GetLabels())) && byField.Matches(fields.Set{"metadata.name": o.GetName(), "metadata.namespace": o.GetNamespace()})
		if isSelected && (dir == r.URL.Path || ownedNamespace.ReplaceAllString(dir, "/") == r.URL.Path) {
			items = append(items, o.Object)
		}
	}
	return items
}

func describeOwnedAPI(at string) any {
	var groups []any
	for _, apiVersion := range slices.Sorted(maps.Keys(ownedDiscovery)) {
		var resources []any
		for _, kind := range ownedDiscovery[apiVersion] {
			resources = append(resources, map[string]any{"name": pluralOf(kind), "kind": kind, "namespaced": !isClusterScoped(kind), "verbs": []string{"list", "delete"}})
		}
		name, version, hasGroup := strings.Cut(apiVersion, "/")
		group := map[string]any{"name": name, "versions": []any{map[string]any{"groupVersion": apiVersion, "version": version}}}
		switch {
		case at == versionPath(apiVersion):
			return map[string]any{"resources": resources}
		case at == "/apis/"+name:
			return group
		case hasGroup:
			groups = append(groups, group)
		}
	}
	return map[string]any{
		"/apis": map[string]any{"groups": groups}, "/readyz": "ok", "/livez": "ok",
		"/version": map[string]any{"major": "1", "minor": "34", "gitVersion": "v1.34.1"},
	}[at]
}

// ktriage runs the program with a home directory, which holds its journals.
func (c *ownedCluster) ktriage(home string, args ...string) (code int, output string) {
	var out, errs bytes.Buffer
	env := map[string]string{"HOME": home}
	code = cli.Main(cli.Invocation{
		Args: slices.Concat([]string{"ktriage"}, args, []string{"--kubeconfig", c.kubeconfig}), Stdin: strings.NewReader(""), Stdout: &out, Stderr: &errs,
		Getenv: func(name string) string { return env[name] }, Now: time.Now,
	})
	c.t.Logf("ktriage %q: exit code %d\n%s", args, code, &errs)
	return code, out.String()
}
