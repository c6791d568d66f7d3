package chaos

import (
	"bytes"
	"context"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

var everyStep = flag.Bool("every-step", false, "in TestInterruptedSteps, make one run for each step of each plan")

// TestInterruptedSteps interrupts one step per run, in every way in turn, and then lets ktriage finish.
func TestInterruptedSteps(t *testing.T) {
	requireLab(t)
	var table stepTable
	t.Cleanup(func() { table.write(t) })
	for _, s := range scenarios {
		if !*everyStep && s.quick == 0 {
			continue
		}
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			first, last := s.quick, s.quick
			if *everyStep {
				t.Run("plan", func(t *testing.T) { first, last = 1, len(s.begin(t).steps) })
			}
			for n := max(first, 1); n <= last; n++ {
				t.Run(fmt.Sprint(n), func(t *testing.T) {
					t.Parallel()
					row := stepRow{scenario: s, step: n}
					defer func() { table.add(t, row) }()
					s.begin(t).interrupt(n, &row)
				})
			}
		})
	}
}

func (r *trial) interrupt(n int, row *stepRow) {
	variant := n + int(*seed) - 1
	row.kind = r.steps[n-1]
	faults := []func(int) string{r.killAtStart, r.loseMember, r.killBeforeJournal}
	if r.exec {
		how := drops[variant%len(drops)]
		faults = []func(int) string{r.killAtStart, func(n int) string { return r.dropStream(n, how) }}
		if row.kind != "etcd.delete-snapshot" { // it needs only the member that has the file
			faults = append(faults, r.loseMember)
		}
	}
	for _, fault := range faults {
		name := fault(n)
		if row.faults = append(row.faults, name); r.reached(n, "done") {
			r.t.Fatalf("%s, and the step was reported done", name)
		}
		r.checkMembership()
	}
	if r.recipe == replace && variant%2 == 1 {
		row.finish = "new plan"
		r.succeed(append([]string{"fix", "--yes"}, r.recipeArgs()...)...)
	} else {
		row.finish = "resume"
		r.succeed(r.resumeArgs()...)
	}
	r.checkResult()
	row.acked, row.pause, row.refusals = len(r.writer.acked), r.writer.longest, r.refusals
	if r.exec && r.server.succeeded.Load() && commandOf[row.kind].once {
		if command, repeats := r.server.result(); repeats > 0 {
			r.t.Errorf("it had succeeded, and the resumed run repeated it: %s", command)
		}
	}
}

// ktriage runs the program to its end.
func (r *trial) ktriage(each func(string, *process), args ...string) *process {
	args = append(args, "--state-dir", r.dir)
	if r.exec {
		args = append(args, "--etcd-via=exec", "--kubeconfig", r.path("kubeconfig"))
	} else {
		args = append(args, "--etcd-endpoints", strings.Join(r.c.endpoints(), ","), "--kubeconfig", os.DevNull)
	}
	if r.recipe == replace {
		args = append(args, "--host-root", r.subject.dir)
	}
	began := time.Now()
	p := runInLockstep(r.t, exec.Command(os.Getenv("KTRIAGE_BIN"), args...), each)
	code := p.cmd.ProcessState.ExitCode()
	took := time.Since(began).Round(time.Millisecond)
	r.t.Cleanup(func() {
		if r.t.Failed() {
			r.t.Logf("%s: ktriage %s exited %d after %s:\n%s", began.Format(time.TimeOnly), args[0], code, took, p.text())
		}
	})
	return p
}

func (r *trial) resumeArgs() []string { return []string{"apply", "--resume", r.path("plan.json")} }

// insist runs ktriage until it has got far enough, at most three times: on a busy
// machine a guard may rightly refuse because of a slow read. The table counts the repeats.
func (r *trial) insist(enough func(*process) bool, each func(string, *process), args ...string) *process {
	r.t.Helper()
	for range 3 {
		p := r.ktriage(each, args...)
		if enough(p) {
			return p
		}
		if code := p.cmd.ProcessState.ExitCode(); code != exitRefused && code != exitStopped {
			break
		}
		r.refusals++
		r.t.Logf("ktriage stopped by itself:\n%s", p.text())
		r.expireLock()
		time.Sleep(answerTime)
	}
	r.t.Fatalf("ktriage %s did not get far enough", args[0])
	return nil
}

func (r *trial) succeed(args ...string) {
	r.t.Helper()
	r.insist(func(p *process) bool { return p.cmd.ProcessState.Success() }, nil, args...)
}

// resumeUntil calls do once, when ktriage has printed one of the phrases about step n.
func (r *trial) resumeUntil(n int, do func(*os.Process), phrases ...string) *process {
	r.t.Helper()
	fired := false
	return r.insist(func(*process) bool { return fired }, func(all string, p *process) {
		for _, phrase := range phrases {
			if !fired && strings.Contains(all, fmt.Sprintf("ktriage: step %d %s", n, phrase)) {
				fired = true
				do(p.cmd.Process)
			}
		}
	}, r.resumeArgs()...)
}

func (r *trial) wantExit(p *process, want int) {
	r.t.Helper()
	if got := p.cmd.ProcessState.ExitCode(); got != want {
		r.t.Fatalf("got exit code %d, want %d", got, want)
	}
}

func (r *trial) reached(n int, event string) bool {
	return slices.ContainsFunc(readJournal(r.t, r.dir), func(x record) bool { return x.Step == n && x.Event == event })
}

// expireLock saves the minute for which an abandoned lock lasts.
func (r *trial) expireLock() {
	ctx, cancel := context.WithTimeout(r.t.Context(), time.Minute)
	defer cancel()
	client := r.c.dial(r.survivors[0])
	lock, err := client.Get(ctx, "/ktriage/lock")
	must(r.t, err)
	for _, kv := range lock.Kvs {
		client.Revoke(ctx, clientv3.LeaseID(kv.Lease)) // if it stays, the next run is refused
	}
}

func kill(p *os.Process) { p.Kill() }

func (r *trial) killAtStart(n int) string {
	r.resumeUntil(n, kill, "of")
	if r.subject == nil { // a membership change takes over the lock of its killed run
		r.expireLock()
	}
	return "killed at start"
}

// killBeforeJournal leaves the action carried out and the journal unaware of it. No
// signal can be timed to that instant, so the later records are cut off.
func (r *trial) killBeforeJournal(n int) string {
	r.resumeUntil(n, kill, "carried out", fmt.Sprintf("of %d was carried out", len(r.steps)))
	acted := slices.IndexFunc(readJournal(r.t, r.dir), func(x record) bool { return x.Step == n && x.Event == "acted" })
	if acted >= 0 { // there is no such record if the resumed run only saw the effect
		files, _ := filepath.Glob(r.path("journal/*.jsonl"))
		text, err := os.ReadFile(files[0])
		must(r.t, err)
		must(r.t, os.WriteFile(files[0], slices.Concat(slices.Collect(bytes.Lines(text))[:acted]...), 0o600))
	}
	return "killed before journaling"
}

// loseMember kills a follower after the step's guards have passed, and restarts it when ktriage has given up.
func (r *trial) loseMember(n int) string {
	var victim *member
	p := r.resumeUntil(n, func(*os.Process) {
		for i := range r.survivors {
			victim = r.survivors[(n+i)%len(r.survivors)]
			if st, err := r.c.status(victim); err == nil && st.Leader != st.Header.MemberId {
				break
			}
		}
		r.writer.excuse(len(r.survivors)-1 <= r.members/2)
		r.c.kill(victim)
	}, "of")
	r.wantExit(p, exitStopped)
	r.c.start(victim, "")
	for _, m := range r.survivors {
		await(r.t, m.name+" to serve", func() bool { return r.c.reads(m) == nil })
	}
	r.writer.excuse(false)
	r.expireLock() // it cannot be released without quorum
	return "member lost"
}

// commandOf has the etcdctl subcommand that carries out each kind of step.
var commandOf = map[string]struct {
	words string
	once  bool // a resumed run must notice that it has succeeded
}{
	"etcd.snapshot": {" snapshot save", true}, "etcd.defragment": {" defrag", true},
	"etcd.move-leader": {" move-leader", true}, "etcd.remove-member": {" member remove", true},
	"etcd.disarm": {" alarm disarm", false}, "etcd.compact": {" compaction", false}, "etcd.verify-write": {" put", false},
	"etcd.delete-snapshot": {" snapshot status", false}, // the deleting command always fails, so this one has the outcome
}

func (r *trial) dropStream(n int, how drop) string {
	words := commandOf[r.steps[n-1]].words
	if words == "" {
		r.t.Fatalf("commandOf lacks %s", r.steps[n-1])
	}
	// etcdctl disarms every alarm at once, so the later disarm steps only read.
	reads := n > 1 && r.steps[n-2] == "etcd.disarm" && r.steps[n-1] == "etcd.disarm"
	if reads {
		words = " alarm list"
	}
	earlier := len(readJournal(r.t, r.dir))
	r.server.dropOnce(how, func(command string) bool {
		return strings.Contains(command, words) &&
			slices.ContainsFunc(readJournal(r.t, r.dir)[earlier:], func(x record) bool { return x.Step == n && x.Event == "began" })
	})
	dropped := func(*process) bool { command, _ := r.server.result(); return command != "" }
	p := r.insist(dropped, nil, r.resumeArgs()...)
	r.wantExit(p, exitStopped)
	switch command, repeats := r.server.result(); {
	case reads:
	case repeats > 0:
		r.t.Errorf("retried blindly: %s", command)
	case r.reached(n, "acted") || !strings.Contains(p.text(), "was carried out is not known"):
		r.t.Errorf("the outcome of%s is not reported as unknown", words)
	}
	return "stream " + string(how)
}
