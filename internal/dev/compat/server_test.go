package compat

import (
	"cmp"
	"encoding/json"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
)

// An objectStore is an API server that keeps objects by their paths.
type objectStore struct {
	url     string
	mu      sync.Mutex
	objects map[string]json.RawMessage
}

// serveObjects serves the objects that a release has left behind.
func (r release) serveObjects(t *testing.T) *objectStore {
	s := &objectStore{objects: decode[map[string]json.RawMessage](t, read(t, r.file("objects.json")))}
	server := httptest.NewServer(s)
	t.Cleanup(server.Close)
	s.url = server.URL
	return s
}

// kubeconfig gives the store the address that is in the files of ad59c553 and 0af444ad. As a proxy, it gets every request.
func (s *objectStore) kubeconfig(t *testing.T) string {
	return kubeconfig(t, map[string]any{"server": "http://api.compat.test", "proxy-url": s.url})
}

// get returns "" for an object that does not exist.
func (s *objectStore) get(at string) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return string(s.objects[at])
}

func (s *objectStore) put(at, object string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.objects[at] = []byte(object)
}

var (
	collection  = regexp.MustCompile(`^(/api/v1|/apis/[^/]+/[^/]+)(/namespaces/[^/]+)?/[^/]+$`)
	inNamespace = regexp.MustCompile(`/namespaces/[^/]+/`)
)

func (s *objectStore) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Audit-Id", "1") // as an API server does
	body, _ := io.ReadAll(r.Body)
	s.mu.Lock()
	defer s.mu.Unlock()
	w.Header().Set("Content-Type", "application/json")
	at, isDryRun := r.URL.Path, r.URL.Query().Has("dryRun")
	switch object, exists := s.objects[at]; {
	case r.Method == http.MethodPut, r.Method == http.MethodPost:
		if r.Method == http.MethodPost {
			var created struct{ Metadata struct{ Name string } }
			json.Unmarshal(body, &created)
			at += "/" + cmp.Or(created.Metadata.Name, "generated")
		}
		if !isDryRun {
			s.objects[at] = body
		}
		w.Write(body)
	case r.Method == http.MethodDelete:
		if !strings.Contains(string(body), "dryRun") {
			delete(s.objects, at)
		}
		io.WriteString(w, "{}")
	case exists:
		w.Write(object)
	case collection.MatchString(at):
		items := []json.RawMessage{}
		for _, other := range slices.Sorted(maps.Keys(s.objects)) {
			if dir := path.Dir(other); dir == at || inNamespace.ReplaceAllString(dir, "/") == at {
				items = append(items, s.objects[other])
			}
		}
		json.NewEncoder(w).Encode(map[string]any{"items": items})
	case at == "/readyz", at == "/apis":
		io.WriteString(w, "{}")
	default:
		http.Error(w, "{}", http.StatusNotFound)
	}
}
