package prober

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/yaml"
)

// A cluster is an API server whose controllers act at once. The kubeadm lab tests the real ones.
type cluster struct {
	// pod and replicaSet are YAML for what those objects get besides their metadata, or none.
	pod, replicaSet string
	noCollector     bool
	// mutate has pairs of texts that admission replaces in a dry run.
	mutate []string
	// admitPod has JSON fields that admission adds to the spec in a dry run of a pod.
	admitPod string
	// reject answers requests, by "METHOD resource", with a status and a message.
	reject map[string]string
	// before is called with each request, by the same name.
	before func(request string)
	ahead  time.Duration // of its clock

	mu      sync.Mutex
	objects map[string]*unstructured.Unstructured // by "resource/name"
	posted  []string
	uids    int
}

const (
	none     = "none"
	readyPod = `{spec: {nodeName: n1, schedulerName: default-scheduler}, status: {conditions: [{type: Ready, status: "True"}]}}`
	testUser = "system:serviceaccount:default:default"
)

func (c *cluster) prober(t *testing.T) *Prober {
	c.add("nodes", `{metadata: {name: n1}, status: {conditions: [{type: Ready, status: "True"}], images: [{names: ["example.com/pause:9"]}]}}`, nil)
	server := httptest.NewServer(c)
	t.Cleanup(server.Close)
	return &Prober{
		Options: Options{Namespace: "default", Patience: time.Second},
		Config:  func() (*rest.Config, error) { return &rest.Config{Host: server.URL}, nil },
	}
}

// add stores an object. With an owner it is named and labelled after it.
func (c *cluster) add(resource, text string, owner *unstructured.Unstructured) *unstructured.Unstructured {
	o := &unstructured.Unstructured{}
	if err := yaml.Unmarshal([]byte(text), &o.Object); err != nil {
		panic(err)
	}
	if owner != nil {
		o.SetName(owner.GetName() + "-x")
		o.SetLabels(labels.Merge(owner.GetLabels(), o.GetLabels()))
		if resource != "endpointslices" {
			o.SetAnnotations(owner.GetAnnotations())
		}
	}
	if o.GetCreationTimestamp().Time.IsZero() {
		o.SetCreationTimestamp(metav1.NewTime(time.Now().Add(c.ahead)))
	}
	if c.uids++; c.objects == nil {
		c.objects = map[string]*unstructured.Unstructured{}
	}
	o.SetUID(types.UID(fmt.Sprint(c.uids)))
	c.objects[resource+"/"+o.GetName()] = o
	return o
}

// left lists the objects of the resources that a probe deletes.
func (c *cluster) left() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.DeleteFunc(slices.Sorted(maps.Keys(c.objects)), func(key string) bool {
		return !slices.ContainsFunc(made, func(r resource) bool { return strings.HasPrefix(key, r.name()+"/") })
	})
}

func (c *cluster) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	c.mu.Lock()
	defer c.mu.Unlock()
	_, rest, namespaced := strings.Cut(r.URL.Path, "/namespaces/default/")
	if !namespaced {
		rest = r.URL.Path[strings.LastIndex(r.URL.Path, "/")+1:]
	}
	resource, name, _ := strings.Cut(rest, "/")
	request := r.Method + " " + resource
	if c.before != nil {
		c.before(request)
	}
	w.Header().Set("Date", time.Now().Add(c.ahead).UTC().Format(http.TimeFormat))
	if !strings.HasSuffix(c.reject[request], "proxy") {
		w.Header().Set("Audit-Id", "1")
	}
	answer := func(code int, v any) {
		w.WriteHeader(code)
		json.NewEncoder(w).Encode(v)
	}
	body, _ := io.ReadAll(r.Body)
	switch {
	case c.reject[request] != "":
		var code int
		fmt.Sscan(c.reject[request], &code)
		answer(code, metav1.Status{Message: c.reject[request][4:]})
	case r.URL.Query().Has("dryRun") && r.Method == http.MethodPost:
		if resource == "pods" && c.admitPod != "" {
			body = []byte(strings.Replace(string(body), `"affinity"`, c.admitPod+`,"affinity"`, 1))
		}
		io.WriteString(w, strings.NewReplacer(c.mutate...).Replace(string(body)))
	case r.URL.Query().Has("dryRun"), r.Method == http.MethodPatch:
	case resource == "serviceaccounts":
		io.WriteString(w, `{"status": {"token": "s3cret"}}`)
	case resource == "selfsubjectreviews" && r.Header.Get("Authorization") == "Bearer s3cret":
		fmt.Fprintf(w, `{"status": {"userInfo": {"username": %q}}}`, testUser)
	case r.Method == http.MethodGet:
		selector, _ := labels.Parse(r.URL.Query().Get("labelSelector"))
		var items []any
		for key, o := range c.objects {
			if strings.HasPrefix(key, resource+"/") && selector.Matches(labels.Set(o.GetLabels())) {
				items = append(items, o.Object)
			}
		}
		answer(http.StatusOK, map[string]any{"items": items})
	case r.Method == http.MethodPost:
		c.posted = append(c.posted, resource)
		c.reconcile(resource, c.add(resource, string(body), nil))
	case r.Method == http.MethodDelete:
		var opts metav1.DeleteOptions
		json.Unmarshal(body, &opts)
		if o := c.objects[rest]; o == nil || opts.Preconditions != nil && *opts.Preconditions.UID != o.GetUID() {
			answer(http.StatusConflict, nil)
			return
		}
		delete(c.objects, rest)
		if resource == "deployments" && !c.noCollector {
			delete(c.objects, "replicasets/"+name+"-x")
			delete(c.objects, "pods/"+name+"-x-x")
		}
	}
}

func (c *cluster) reconcile(resource string, o *unstructured.Unstructured) {
	switch {
	case resource == "services":
		unstructured.SetNestedField(o.Object, "127.0.0.1", "spec", "clusterIP")
		c.add("endpointslices", `{metadata: {labels: {kubernetes.io/service-name: `+o.GetName()+`}}, endpoints: [{conditions: {ready: true}}]}`, o)
	case resource == "deployments" && c.replicaSet != none:
		o.Object["status"] = map[string]any{"availableReplicas": int64(1)}
		if set := c.add("replicasets", cmp.Or(c.replicaSet, "{}"), o); c.pod != none {
			c.add("pods", cmp.Or(c.pod, readyPod), set)
		}
	}
}
