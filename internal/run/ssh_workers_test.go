//go:build !noslow

package run

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/tools/txtar"

	"github.com/ktriage/ktriage/checks/suite"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/internal/live/sshnode"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/proof"
)

// The captures are of Kubernetes 1.38 with two workers. On worker-2, a CNI file names a plugin that is not installed, and a pod waits.
// The quiet worker has that file too, and no pod that waits.
const workerCaptures = "testdata/workers/"

// asWorker returns the capture of a worker under another name.
func asWorker(t testing.TB, file, recordedName, name string) *capture.Capture {
	check := func(err error) {
		if err != nil {
			t.Error(err)
		}
	}
	packed, err := os.ReadFile(workerCaptures + file)
	check(err)
	unpacked, err := gzip.NewReader(bytes.NewReader(packed))
	check(err)
	var renamed bytes.Buffer
	zipped, _ := gzip.NewWriterLevel(&renamed, gzip.NoCompression)
	in, out := tar.NewReader(unpacked), tar.NewWriter(zipped)
	for header, err := in.Next(); err == nil; header, err = in.Next() {
		body, err := io.ReadAll(in)
		check(err)
		body = bytes.ReplaceAll(body, []byte(recordedName), []byte(name))
		header.Size = int64(len(body))
		check(out.WriteHeader(header))
		_, err = out.Write(body)
		check(err)
	}
	check(out.Close())
	check(zipped.Close())
	rec, err := capture.Open(&renamed)
	check(err)
	return rec
}

// A workerPool is the recorded cluster with more workers.
type workerPool struct {
	size     int
	isBroken func(number int) bool
	// isNotReady says that the list of nodes shows worker-2 as NotReady.
	isNotReady bool

	mu                 sync.Mutex
	visited            []string
	atOnce, mostAtOnce int
}

func (p *workerPool) capture(t testing.TB, host string) (sshnode.Capture, *collectors.Gap) {
	p.mu.Lock()
	p.visited = append(p.visited, host)
	p.atOnce++
	p.mostAtOnce = max(p.mostAtOnce, p.atOnce)
	p.mu.Unlock()
	defer func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.atOnce--
	}()
	var number int
	if _, err := fmt.Sscanf(host, "worker-%d", &number); err != nil {
		return sshnode.Capture{}, collectors.Gapf(collectors.Forbidden, "no login")
	}
	if p.isBroken(number) && number != 2 { // no pod has been started there
		return sshnode.Capture{Capture: asWorker(t, "quiet-worker.tar.gz", "worker-1", host)}, nil
	}
	if p.isBroken(number) {
		return sshnode.Capture{Capture: asWorker(t, "broken-worker.tar.gz", "worker-2", host)}, nil
	}
	return sshnode.Capture{Capture: asWorker(t, "healthy-worker.tar.gz", "worker-1", host)}, nil
}

func (p *workerPool) diagnose(t *testing.T) *report.Report {
	const node = "---\n{apiVersion: v1, kind: Node, metadata: {name: %s, labels: {%s: ''}}, status: {conditions: [{type: Ready, status: '%s'}]}}\n"
	list := "-- list kube:/api/v1/nodes?resourceVersion=0 --\n" + fmt.Sprintf(node, "cp-1", "node-role.kubernetes.io/control-plane", "True")
	for number := 1; number <= p.size; number++ {
		ready := "True"
		if number == 2 && p.isNotReady {
			ready = "False"
		}
		list += fmt.Sprintf(node, fmt.Sprint("worker-", number), "pool", ready)
	}
	rec := openCapture(t, workerCaptures+"workstation.tar.gz")
	nodes := capture.NewScript(rec.Meta.StartedAt, 0, txtar.Parse([]byte(list)))
	o := ofRecording("workers", rec)
	o.Timeout = 5 * time.Minute
	o.Source = sourceFunc(func(ctx context.Context, r collectors.Request) (*collectors.Reply, error) {
		if r.URL == "kube:/api/v1/nodes?resourceVersion=0" {
			return nodes.Fetch(ctx, r)
		}
		return rec.Fetch(ctx, r)
	})
	o.ssh = &sshPlan{capture: func(_ context.Context, host string, _ visitStyle) (sshnode.Capture, *collectors.Gap) {
		return p.capture(t, host)
	}}
	rep, _ := testEnv().Diagnose(t.Context(), o, Job{Checks: AtDepth(suite.All(), false)})
	rep.AddPlans(report.Site{})
	return rep
}

func TestAFaultOnManyWorkersIsOneProblemAndOnePlan(t *testing.T) {
	for name, test := range map[string]struct {
		pool             *workerPool
		visited, planned int
		where            string
	}{
		"all of 200":   {&workerPool{size: 200, isBroken: func(int) bool { return true }}, 200, 200, "and 197 more, one at a time, or in a plan up to 10 workers at a time"},
		"every second": {&workerPool{size: 20, isBroken: func(n int) bool { return n%2 == 0 }}, 20, 10, "and 7 more, one at a time, or"},
		"two of 30":    {&workerPool{size: 30, isBroken: func(n int) bool { return n == 2 || n == 11 }}, 30, 2, "worker-11 and worker-2"},
		"one of 200, which is NotReady": {
			&workerPool{size: 200, isNotReady: true, isBroken: func(n int) bool { return n == 2 }}, 1 + maxWitnesses, 1, "worker-2",
		},
	} {
		t.Run(name, func(t *testing.T) {
			rep := test.pool.diagnose(t)
			if got := len(test.pool.visited) - 1; got != test.visited || test.pool.mostAtOnce > maxAtOnce {
				t.Errorf("visited %d workers, %d at once; want %d, and at most %d at once", got, test.pool.mostAtOnce, test.visited, maxAtOnce)
			}
			problems := slices.DeleteFunc(slices.Clone(rep.Problems), func(p report.Problem) bool { return p.Check == "host-captured" })
			if len(problems) != 1 || problems[0].Check != "host-pod-network" || len(problems[0].Plans) != 1 {
				for _, p := range problems[:min(len(problems), 5)] {
					t.Logf("%s with %d plans: %s", p.Check, len(p.Plans), p.Summary)
				}
				t.Fatalf("got %d problems, want one of host-pod-network with one plan", len(problems))
			}
			steps := problems[0].Repairs()[0].Planned()
			if len(steps) != 1 || len(steps[0].Fixes) != 1 {
				t.Fatalf("got %d steps, want one", len(steps))
			}
			hosts := steps[0].Fixes[0].Route.Hosts
			if len(hosts) != test.planned || !strings.Contains(steps[0].Title, test.where) {
				t.Errorf("the plan is for %d hosts, want %d and %q in its title: %s", len(hosts), test.planned, test.where, steps[0].Title)
			}
			if x := proof.OfRepair(rep, problems[0], problems[0].Repairs()[0]); len(x.Viewpoints) != test.planned {
				t.Errorf("the proof looks at %d nodes, want %d", len(x.Viewpoints), test.planned)
			}
			for _, host := range hosts {
				var number int
				if fmt.Sscanf(host, "worker-%d", &number); !test.pool.isBroken(number) {
					t.Errorf("the plan edits %s, which does not have the fault", host)
				}
			}
		})
	}
}
