package suite

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/evidence"
	"github.com/ktriage/ktriage/collectors/objects"
)

// savedFiles are the outputs of commands, by the name of their file.
type savedFiles map[string]string

func (s savedFiles) read(t *testing.T) *evidence.Evidence {
	t.Helper()
	at := time.Date(2026, time.March, 10, 12, 0, 0, 0, time.UTC)
	files := []evidence.File{evidence.Bytes("first.txt", at, []byte("E0310 11:59:00.000000 1 main.go:1] something new\n"))}
	for name, text := range s {
		files = append(files, evidence.Bytes(name, at, []byte(text)))
	}
	e, err := evidence.New(t.Context(), files, evidence.Options{At: at})
	if err != nil {
		t.Fatal(err)
	}
	return e
}

// run saves what a command prints on a small cluster, which has no object that it can do without.
func (s savedFiles) run(t *testing.T, command string) {
	t.Helper()
	words := strings.Fields(command)
	redirect := slices.IndexFunc(words, func(w string) bool { return w == ">" || w == ">>" })
	file := words[redirect+1]
	switch program := strings.TrimSuffix(file, ".log"); {
	case strings.HasSuffix(file, ".yaml"):
		s[file] = listOf(strings.Split(words[2], ","))
	case file == "etcd.log":
		s[file] = `{"level":"info","ts":"2026-03-10T11:59:00Z","caller":"mvcc/index.go:1","msg":"compact tree index"}` + "\n"
	case program != file:
		s[file] = "I0310 11:59:00.000000 1 server.go:1] Serving\n"
	case file == "etcd.metrics":
		s[file] = "# TYPE etcd_server_has_leader gauge\netcd_server_has_leader 1\n" +
			"# TYPE process_open_fds gauge\nprocess_open_fds 10\n# TYPE process_max_fds gauge\nprocess_max_fds 1000\n"
	case file == "kube-apiserver.metrics":
		s[file] = "# TYPE apiserver_request_total counter\n" + `apiserver_request_total{code="200",resource="pods",verb="GET"} 1` + "\n" +
			"# TYPE apiserver_storage_objects gauge\n" + `apiserver_storage_objects{resource="pods"} 1` + "\n"
	case file == "etcd-status.json":
		s[file] = `[{"Endpoint":"https://192.0.2.1:2379","Status":{"header":{"cluster_id":1,"member_id":2,"revision":5,"raft_term":2},` +
			`"version":"3.6.4","dbSize":4096,"leader":2,"raftIndex":9,"raftTerm":2}}]`
	default:
		t.Fatalf("no output is known for %s", command)
	}
}

// listOf returns kubectl's output for some resources.
func listOf(resources []string) string {
	var items []string
	for _, resource := range resources {
		k, _ := objects.ForResource(resource)
		namespaces := map[string][]string{
			"nodes": {""}, "namespaces": {""}, "leases": {"kube-system", "kube-node-lease"}, "pods": {"default", "kube-system"},
			"services": {"default", "kube-system"}, "endpointslices": {"default", "kube-system"}, "events": {"default", "kube-system"},
			"serviceaccounts": {"default", "kube-system"}, "configmaps": {"default", "kube-system"},
		}
		for _, namespace := range namespaces[resource] {
			const stored = `"uid": "1", "resourceVersion": "1", "creationTimestamp": "2026-03-01T00:00:00Z"` // which no manifest has
			items = append(items, fmt.Sprintf(`{"apiVersion": %q, "kind": %q, "metadata": {"name": "one", "namespace": %q, %s}}`,
				k.APIVersion, k.Name, namespace, stored))
		}
	}
	return `{"apiVersion": "v1", "items": [` + strings.Join(items, ", ") + `], "kind": "List", "metadata": {}}`
}

// A listSpy records the commands that the evidence asks for in place of a list.
type listSpy struct {
	*evidence.Evidence
	mu    sync.Mutex
	asked map[string]string // the request of each
}

func (s *listSpy) Fetch(ctx context.Context, q collectors.Request) (*collectors.Reply, error) {
	reply, err := s.Evidence.Fetch(ctx, q)
	if gap, ok := errors.AsType[*collectors.Gap](err); ok && q.Verb == collectors.List && strings.HasPrefix(gap.Remedy, "kubectl get ") {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.asked[gap.Remedy] = q.URL
	}
	return reply, err
}

// evaluate returns the checks that have a verdict, and the lists that any check lacks.
func evaluate(t *testing.T, e *evidence.Evidence) (ran map[checks.ID]bool, asked map[string]string) {
	spy, ran := &listSpy{Evidence: e, asked: map[string]string{}}, map[checks.ID]bool{}
	for _, f := range checks.Run(collectors.Collect(t.Context(), spy, e.At, 0, collectors.Options{}, checks.Facts(All())...).Snapshot, All()) {
		if f.Status != checks.Unknown && f.Status != checks.OutOfScope {
			ran[f.Check] = true
		}
	}
	return ran, spy.asked
}

func TestNoCheckAsksAgainForAListThatItWasGiven(t *testing.T) {
	t.Parallel()
	saved, given := savedFiles{}, map[string]bool{}
	for isNew := true; isNew; {
		_, asked := evaluate(t, saved.read(t))
		isNew = false
		for command, request := range asked {
			if given[command] {
				t.Errorf("%s is not answered by the output of %s", request, command)
				continue
			}
			saved.run(t, command)
			given[command], isNew = true, true
		}
	}
	if len(given) == 0 {
		t.Error("no check asked for a list")
	}
}

func TestEverySuggestedCommandLetsMoreChecksRun(t *testing.T) {
	t.Parallel()
	components := []collectors.Component{
		"", collectors.Etcd, collectors.APIServer, collectors.Scheduler, collectors.Controllers, collectors.Webhooks, collectors.Nodes, collectors.Pods,
	}
	for _, component := range components {
		saved := savedFiles{}
		for {
			e := saved.read(t)
			command := e.Suggest(component)[0]
			if strings.HasPrefix(command, "ktriage capture") {
				break
			}
			before, _ := evaluate(t, e)
			saved.run(t, command)
			e = saved.read(t)
			after, lacking := evaluate(t, e)
			if slices.Contains(e.Suggest(component), command) {
				t.Fatalf("%s is suggested again beside its output", command)
			}
			if len(after) <= len(before) {
				t.Errorf("%s lets no further check run", command)
			}
			for list := range lacking {
				if resource := strings.Fields(list)[2]; slices.Contains(strings.Split(strings.Fields(command)[2], ","), resource) {
					t.Errorf("the output of %s does not count as a list of %s", command, resource)
				}
			}
		}
	}
}
