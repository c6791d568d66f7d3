package integration

import (
	"bytes"
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/report"
)

// A nodeView is what a capture holds of its node.
type nodeView map[string]func(body []byte) []byte

func editing[T any](t *testing.T, f func(*T)) func([]byte) []byte {
	return func(body []byte) []byte {
		var v T
		if err := json.Unmarshal(body, &v); err != nil {
			t.Fatal(err)
		}
		f(&v)
		body, _ = json.Marshal(v)
		return body
	}
}

// diagnoseEdited runs doctor on a changed kubeadm capture, once for each node.
func diagnoseEdited(t *testing.T, name string, view nodeView, nodes ...string) (r report.Report) {
	t.Helper()
	args := []string{"doctor", "-o", "json"}
	for _, node := range nodes {
		file := filepath.Join(t.TempDir(), node+".tar.gz")
		err := rerecord(recordingsDir+"kubeadm/"+name+".tar.gz", file, func(head map[string]any, body []byte) []byte {
			if edit := view[head["url"].(string)]; edit != nil {
				body = edit(body)
			}
			return bytes.ReplaceAll(body, []byte("cp-1"), []byte(node))
		})
		if err != nil {
			t.Fatal(err)
		}
		args = append(args, "--from", file)
	}
	_, out, errs := invoke(args...)
	if err := json.Unmarshal([]byte(out), &r); err != nil || len(r.Problems) == 0 {
		t.Fatalf("no problem: %v\n%s", err, errs)
	}
	return r
}

// changes lists the steps of a problem that are not read-only.
func changes(p report.Problem) (out []string) {
	for _, s := range p.Steps() {
		if s.Risk != checks.ReadOnly {
			out = append(out, s.Title+" $ "+s.Command)
		}
	}
	return out
}

func TestARenewedKubeconfigRestartsOnlyItsComponent(t *testing.T) {
	t.Parallel()
	renewed := time.Date(2026, 12, 25, 1, 28, 30, 0, time.UTC)
	p := diagnoseEdited(t, "healthy-host", nodeView{
		host.NodeURL: editing(t, func(n *host.Node) {
			for i := range n.Processes {
				n.Processes[i].Started = renewed.Add(-time.Hour)
			}
		}),
		host.FilesURL: editing(t, func(fs *host.Files) {
			for i := range fs.Named {
				fs.Named[i].Modified = renewed
			}
		}),
		host.TailsURL: editing(t, func(ts *host.Tails) {
			for i, l := range ts.Logs {
				if l.Role == host.Scheduler {
					ts.Logs[i].Last, ts.Logs[i].Lines = renewed.Add(20*time.Second), []string{
						`E1225 01:28:50.000000 1 leaderelection.go:448] error retrieving resource lock kube-system/kube-scheduler: Unauthorized`,
					}
				}
			}
		}),
	}, "cp-1", "cp-2").Problems[0]
	got := changes(p)
	if p.Check != "host-kubeconfig-stale" || len(got) != 1 || !strings.Contains(got[0], "on cp-1 and cp-2") || !strings.Contains(got[0], "restart kube-scheduler --ssh=cp-1,cp-2") {
		t.Errorf("got %s: %s\n%q", p.Check, p.Summary, got)
	}
}

func TestNothingStartsAnEtcdThatHasLostItsData(t *testing.T) {
	t.Parallel()
	const manifest = "/etc/kubernetes/manifests/etcd.yaml"
	without := func(roles ...host.Role) func(*host.Node) {
		return func(n *host.Node) {
			n.Processes = slices.DeleteFunc(n.Processes, func(p host.Process) bool { return slices.Contains(roles, p.Role) })
		}
	}
	for name, c := range map[string]struct {
		change  func(*host.Node)
		runtime string // why it fails
		starts  string // the step that is right if etcd has data
	}{
		"the kubelet is stopped": {without(host.Etcd, host.Kubelet), "", "ktriage fix restart kubelet"},
		"the runtime is stopped": {without(host.Etcd, host.Runtime), "connection refused", "ktriage fix restart containerd"},
		"the manifest is broken": {func(n *host.Node) {
			without(host.Etcd)(n)
			n.Manifests[0] = host.Manifest{Path: manifest, Role: host.Etcd, Broken: "the file is empty"}
		}, "", "vi " + manifest},
		"the manifest is gone": {func(n *host.Node) {
			without(host.Etcd)(n)
			n.Manifests = n.Manifests[1:]
		}, "", "cp -n COPY " + manifest},
	} {
		for _, hadData := range []bool{true, false} {
			t.Run(fmt.Sprint(name, ", had data ", hadData), func(t *testing.T) {
				r := diagnoseEdited(t, "healthy-host", nodeView{
					host.NodeURL:       editing(t, c.change),
					"host:/containers": editing(t, func(r *host.ContainerRuntime) { r.Failed, r.Containers = c.runtime, nil }),
					host.DisksURL: editing(t, func(d *host.Disks) {
						if d.Etcd, d.Emptied = nil, (&host.EtcdData{Path: "/var/lib/etcd"}); hadData {
							d.Emptied.Bootstrapped = time.Date(2026, 9, 1, 0, 0, 0, 0, time.UTC)
						}
					}),
				}, "cp-1")
				offered := false
				for _, p := range r.Problems {
					offered = offered || slices.ContainsFunc(p.Remedies, func(x report.Remedy) bool { return x.Command == command.Bind(c.starts, r.Cluster.ID) })
					t.Log(p.Check, ": ", p.Because, changes(p))
				}
				// Without a readable manifest the data directory is assumed. That withholds the step, and is no cause.
				dirObserved := !strings.Contains(c.starts, manifest)
				if first := r.Problems[0].Check; (first == "host-etcd-data-lost") != (hadData && dirObserved) || offered == hadData {
					t.Errorf("the first problem is %s; %q is offered: %t", first, c.starts, offered)
				}
			})
		}
	}
}
