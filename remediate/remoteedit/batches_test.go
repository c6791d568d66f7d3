package remoteedit

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/canary"
	"github.com/ktriage/ktriage/internal/live/sshnode"
	"github.com/ktriage/ktriage/internal/ui/console"
	"github.com/ktriage/ktriage/remediate/txn"
)

// A fleet plays nodes that speak through a real [NearEnd]. An edit takes a minute. Hosts named cp-N are no workers.
type fleet struct {
	// failing rolls its edit back, and on podFails no pod starts after it. refusing ends before its question.
	failing, podFails, refusing string
	// isUnverifiable says that no test covers the setting, and isWorking that the nodes were not down.
	isUnverifiable, isWorking bool
	isConfirmed               bool
	// hasOwnEdits gives each host an edit that has no dry run, and areDown is [Command.AreDown].
	hasOwnEdits, areDown bool

	testPods atomic.Int32
	mu       sync.Mutex
	began    time.Time
	batches  [][]string
}

func (f *fleet) edit(host string) {
	f.mu.Lock()
	minute := int(time.Since(f.began).Minutes())
	if minute == len(f.batches) {
		f.batches = append(f.batches, nil)
	}
	f.batches[minute] = append(f.batches[minute], host)
	f.mu.Unlock()
	time.Sleep(time.Minute)
}

func (f *fleet) serve(ctx context.Context, near *NearEnd, host string, isDryRun bool) (exit int) {
	if !strings.HasPrefix(host, "cp-") {
		near.Worker()
	}
	if isDryRun && !f.isWorking {
		near.Outage()
	}
	switch {
	case isDryRun:
		return 0
	case host == f.refusing, near.Show(txn.Shown{}) != nil, !near.Confirm(ctx):
		return exitRefused
	}
	if f.edit(host); host == f.failing {
		return 5
	}
	if !f.isWorking {
		near.Outage()
	}
	if near.StartTestPod(ctx, []canary.Stage{canary.Ready}, host).Step(canary.Ready).Outcome == canary.Done && !f.isUnverifiable {
		near.Verified()
	}
	return 0
}

func (f *fleet) session(host string, isDryRun bool) session {
	return serving(func(ctx context.Context, near *NearEnd) int { return f.serve(ctx, near, host, isDryRun) })
}

// serving returns a session whose far end speaks through a real [NearEnd].
func serving(farEnd func(context.Context, *NearEnd) (exit int)) session {
	return func(talk sshnode.Dialogue) (exit sshnode.Exit, _ *collectors.Gap) {
		answers, stdin := io.Pipe()
		stdout, out := io.Pipe()
		defer stdin.Close()
		go func() {
			defer out.Close()
			ctx, near := Serve(context.Background(), &console.Console{Stdin: answers, Stdout: out})
			exit.Code = farEnd(ctx, near)
		}()
		_ = talk(stdin, stdout)
		return exit, nil
	}
}

func (f *fleet) rollOut(ctx context.Context, hosts []string, operator txn.Operator) error {
	startTestPod := func(_ context.Context, _ string, _ []canary.Stage, node string) canary.Result {
		if f.testPods.Add(1) > maxTestPods {
			return canary.AllSkipped([]canary.Stage{canary.Ready}, "other probes are running")
		}
		time.Sleep(time.Millisecond)
		f.testPods.Add(-1)
		outcome := canary.Done
		if node == f.podFails {
			outcome = canary.Failed
		}
		return canary.Result{Steps: []canary.Step{{Stage: canary.Ready, Outcome: outcome}}}
	}
	r := &rollout{
		Command: Command{Brief: true, MayBatch: true, IsConfirmed: f.isConfirmed, StartTestPod: startTestPod, Operator: operator}, hosts: hosts,
		console: console.Console{Stdout: io.Discard, Stderr: io.Discard},
	}
	if f.hasOwnEdits {
		r.EditFor, r.AreDown = func(context.Context, string) ([]string, error) { return nil, nil }, f.areDown
	}
	for _, host := range hosts {
		r.sessions, r.dryRuns = append(r.sessions, f.session(host, false)), append(r.dryRuns, f.session(host, true))
	}
	f.began = time.Now()
	return r.run(ctx, Stop)
}

func workers(count int) (hosts []string) {
	for i := range count {
		hosts = append(hosts, fmt.Sprintf("w-%03d", i+1))
	}
	return hosts
}

func TestWorkersAreEditedInBatchesOnceOneIsProved(t *testing.T) {
	for name, test := range map[string]struct {
		fleet    *fleet
		hosts    []string
		declined string
		batches  []int
		failure  string
	}{
		"200 workers":   {fleet: &fleet{isWorking: true}, hosts: workers(200), batches: slices.Concat([]int{1, 1, 2, 4, 8}, slices.Repeat([]int{10}, 18), []int{4})},
		"control plane": {fleet: &fleet{}, hosts: []string{"cp-1", "cp-2", "cp-3", "cp-4", "cp-5"}, batches: []int{1, 1, 1, 1, 1}},
		"control plane among workers": {
			fleet: &fleet{}, hosts: slices.Insert(workers(8), 5, "cp-1", "cp-2"), batches: []int{1, 1, 2, 2, 1, 1, 2},
		},
		"proved by a pod alone": {fleet: &fleet{isUnverifiable: true}, hosts: workers(8), batches: []int{1, 1, 2, 4}},
		"expired certificates": {
			fleet: &fleet{isUnverifiable: true, hasOwnEdits: true, areDown: true}, hosts: workers(8), batches: []int{1, 1, 2, 4},
		},
		"own edits of nodes that may work": {
			fleet: &fleet{isUnverifiable: true, hasOwnEdits: true}, hosts: workers(8), batches: []int{1}, failure: "not verified on w-001",
		},
		"no pod starts with a new certificate": {
			fleet: &fleet{podFails: "w-001", hasOwnEdits: true, areDown: true}, hosts: workers(8), batches: []int{1}, failure: "not verified on w-001",
		},
		"unverified on nodes that work": {
			fleet: &fleet{isUnverifiable: true, isWorking: true}, hosts: workers(8), batches: []int{1}, failure: "not verified on w-001",
		},
		"no pod starts on the first": {
			fleet: &fleet{podFails: "w-001"}, hosts: workers(200), batches: []int{1},
			failure: "not verified on w-001; done: w-001; not tried: 199 nodes (w-002, w-003, w-004 and 196 more)",
		},
		"one fails in a batch": {
			fleet: &fleet{failing: "w-006"}, hosts: workers(200), batches: []int{1, 1, 2, 4},
			failure: "failed on w-006 (exit code 5); done: w-001, w-002, w-003, w-004, w-005, w-007, w-008; not tried: 192 nodes",
		},
		"one refuses in a batch": {
			fleet: &fleet{refusing: "w-006"}, hosts: workers(20), batches: []int{1, 1, 2, 3}, failure: "nothing was changed on w-006",
		},
		"one preview is declined": {
			fleet: &fleet{}, hosts: workers(20), declined: "w-006", batches: []int{1, 1, 2}, failure: "not tried: 16 nodes (w-005,",
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				operator := &consenter{declined: test.declined}
				err := test.fleet.rollOut(t.Context(), test.hosts, operator)
				var sizes []int
				for _, batch := range test.fleet.batches {
					sizes = append(sizes, len(batch))
					for _, host := range batch {
						if (strings.HasPrefix(host, "cp-") && len(batch) > 1) || !slices.Contains(operator.confirmed, host) {
							t.Errorf("%s was edited beside %d others, and must be confirmed first", host, len(batch)-1)
						}
					}
				}
				if !slices.Equal(sizes, test.batches) {
					t.Errorf("got batches of %v, want %v", sizes, test.batches)
				}
				failure, hasFailed := errors.AsType[*txn.Failure](err)
				if (test.failure == "" && err != nil) || (test.failure != "" && (!hasFailed || !strings.Contains(failure.Error(), test.failure))) {
					t.Errorf("got error %v, want the failure %q", err, test.failure)
				}
			})
		})
	}
}

func TestANodeGetsNothingButATestPod(t *testing.T) {
	var started [][]canary.Stage
	r := relay{startTestPod: func(_ context.Context, _ string, stages []canary.Stage, _ string) canary.Result {
		started = append(started, stages)
		return canary.Result{Image: "private", Candidates: []string{"private"}}
	}}
	var answers strings.Builder
	for _, request := range []string{
		`{"Number": 1, "Node": "w-1", "Stages": ["TokenRequest", "pod startup", "create Service"]}`,
		`{"Number": 2, "Node": "w-1&watch=true", "Stages": ["pod startup"]}`,
	} {
		if err := r.handle(t.Context(), testPod+request, &answers); err != nil {
			t.Fatal(err)
		}
	}
	if len(started) != 1 || !slices.Equal(started[0], []canary.Stage{canary.Ready}) || strings.Contains(answers.String(), "private") {
		t.Errorf("started %q, and answered %s", started, &answers)
	}
}

func TestConfirmedEditsAreNotAskedAboutAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := &fleet{isConfirmed: true}
		operator := &consenter{declined: "w-001"}
		if err := f.rollOut(t.Context(), workers(8), operator); err != nil || len(f.batches) != 4 || len(operator.confirmed) > 0 {
			t.Errorf("got %v after the batches %v, and questions about %v; want four batches, and no question", err, f.batches, operator.confirmed)
		}
	})
}

func TestAHostWithoutAnEditIsNotVisited(t *testing.T) {
	command := Command{EditFor: func(_ context.Context, host string) ([]string, error) {
		return nil, errors.New("nothing has signed for " + host)
	}}
	_, gap := command.sessions(t.Context(), sshnode.Client{}, workers(2))[1](func(io.WriteCloser, io.Reader) error {
		t.Error("the command has started")
		return nil
	})
	if gap == nil || gap.Detail != "nothing has signed for w-002" {
		t.Errorf("got %v, want the error about w-002", gap)
	}
}
