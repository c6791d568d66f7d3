package remoteedit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/canary"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/live/hangup"
	"github.com/ktriage/ktriage/internal/live/sshnode"
	"github.com/ktriage/ktriage/internal/ui/console"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate/txn"
)

// A rollout is a command on its hosts.
type rollout struct {
	Command
	console  console.Console
	hosts    []string
	readOnly bool
	// sessions run the command, and dryRuns only preview it. Each has one for every host.
	sessions, dryRuns []session

	done, skipped, unverified []string
	hasWorkingNode            bool
	needingNoTurn             int // the hosts whose preview says so
	seen                      outputs
	// provedWorkers counts those on which the edit was seen to work. goesAlone has the hosts that have left a batch.
	provedWorkers int
	goesAlone     map[int]bool
}

// Run runs a command on each host in turn, and stops at the first that fails. [Command.MayRunTogether] and
// [Command.MayBatch] are the exceptions.
// After an unverified edit, the policy protects the replicas that work. It does not apply between two that are broken.
func Run(ctx context.Context, c console.Console, hosts []string, command Command, readOnly bool, policy Policy) error {
	ctx, stop := hangup.Context(ctx) // a test pod catches the signal, which must not let the rollout go on without a terminal
	defer stop()
	client := sshnode.Client{Binary: sshnode.Self(), Command: command.Name, Logins: sshnode.NewGate()}
	dryRun := Command{Args: append(slices.Clone(command.Args), "--dry-run"), Edit: command.Edit}
	r := &rollout{
		Command: command, console: c, hosts: hosts, readOnly: readOnly,
		sessions: command.sessions(ctx, client, hosts), dryRuns: dryRun.sessions(ctx, client, hosts),
	}
	return r.run(ctx, policy)
}

func (r *rollout) run(ctx context.Context, policy Policy) (err error) {
	r.seen, r.goesAlone = outputs{}, map[int]bool{}
	if r.IsConfirmed {
		r.Operator = confirmed{r.Operator}
	}
	if r.StartTestPod = r.StartTestPod.limited(); r.readOnly {
		r.StartTestPod = nil
	}
	if r.readOnly && r.Brief { // a plan shows nothing before it has all previews
		r.sessions = runAtOnce(r.sessions)
	}
	err = errNotAllDown
	if r.mayTryTogether() && !r.readOnly {
		err = r.runTogether(ctx)
	}
	if errors.Is(err, errNotAllDown) {
		err = r.runInTurn(ctx, policy)
	}
	switch {
	case err != nil:
		return err
	case len(r.done) == 0:
		return fmt.Errorf("%w on %s", ErrNothingToDo, abridged(r.hosts))
	}
	if r.readOnly && r.mayTryTogether() && r.needingNoTurn == len(r.hosts) {
		fmt.Fprintln(r.console.Stdout, togetherNote)
	}
	if !r.hasWorkingNode && r.OnOutage != nil {
		r.OnOutage()
	}
	if len(r.hosts) > 1 && !r.readOnly && (!r.Brief || len(r.skipped) > 0) {
		r.console.Done(abridged(r.done) + list("not verified", r.unverified) + list("skipped", r.skipped))
	}
	return nil
}

func (r *rollout) runInTurn(ctx context.Context, policy Policy) error {
	for left := r.allHosts(); len(left) > 0; {
		if err := r.admit(ctx); err != nil && len(r.done) > 0 && !r.readOnly {
			return r.stop(err, false, r.names(left))
		} else if err != nil {
			return err
		}
		var visits []*visit
		if batch := r.nextBatch(left); len(batch) == 1 {
			visits, left = []*visit{r.editAlone(ctx, batch[0])}, left[1:]
		} else {
			r.console.Passing("%d of %d nodes are done", len(r.hosts)-len(left), len(r.hosts))
			edited, others, err := r.editBatch(ctx, batch)
			if visits, left = edited, slices.Concat(others, left[len(batch):]); err != nil {
				return r.stop(err, false, r.names(left))
			}
		}
		if err := r.recordAll(visits, left); err != nil {
			return err
		}
		if err := r.mayGoOn(ctx, policy, visits, left); err != nil {
			return r.stop(err, slices.ContainsFunc(visits, (*visit).mayHaveChanged), r.names(left))
		}
	}
	return nil
}

func (r *rollout) editAlone(ctx context.Context, host int) *visit {
	v := r.newVisit(host)
	if !r.Brief {
		fmt.Fprintln(r.console.Stdout, HostHeading+v.host)
	}
	if r.Brief && len(r.hosts) > 1 {
		v.console.Stdout = &v.printed
	}
	v.connect(ctx, r.sessions[host])
	return v
}

// mayGoOn returns why the rollout must not go from some visits to the hosts that are left. It goes from broken nodes to
// other broken ones without a question, unless a test pod has shown that the edit does not help.
func (r *rollout) mayGoOn(ctx context.Context, policy Policy, visits []*visit, left []int) error {
	unverified := slices.DeleteFunc(slices.Clone(visits), func(v *visit) bool { return v.isVerified })
	if len(unverified) == 0 || r.readOnly || len(left) == 0 {
		return nil
	}
	next := r.nextBatch(left)
	doubt := slices.IndexFunc(unverified, func(v *visit) bool { return !v.wasDown || v.latestPod == canary.Failed })
	host := unverified[max(0, doubt)].host
	if (doubt < 0 && r.areDown(ctx, next)) || policy.allows(ctx, r.Operator, host, abridged(r.names(next))) {
		return nil
	}
	return usererr.Hint(fmt.Errorf("the rollout stopped, because the change is not verified on %s", host),
		"check what was not verified, then repeat the command with --continue-unverified and only --ssh="+strings.Join(r.names(left), ","))
}

func (r *rollout) allHosts() (indexes []int) {
	for i := range r.hosts {
		indexes = append(indexes, i)
	}
	return indexes
}

func (r *rollout) names(indexes []int) (hosts []string) {
	for _, i := range indexes {
		hosts = append(hosts, r.hosts[i])
	}
	return hosts
}

func (r *rollout) areDown(ctx context.Context, hosts []int) bool {
	if r.EditFor != nil { // preparing such an edit may be a change
		return r.AreDown
	}
	isDown := make([]bool, len(hosts))
	var asking sync.WaitGroup
	for i, host := range hosts {
		asking.Go(func() { isDown[i] = r.isDownOn(ctx, host) })
	}
	asking.Wait()
	return !slices.Contains(isDown, false)
}

// isDownOn makes a silent dry run, to find out whether what the command edits is broken on a host.
func (r *rollout) isDownOn(ctx context.Context, i int) bool {
	silent := console.Console{Stdin: strings.NewReader(""), Stdout: io.Discard, Stderr: io.Discard}
	said := relay{console: silent, operator: txn.Terminal{Console: &silent}, host: r.hosts[i]}
	exit, gap := r.dryRuns[i](func(stdin io.WriteCloser, stdout io.Reader) error { return said.run(ctx, stdin, stdout) })
	return gap == nil && exit.Code == 0 && said.wasDown
}

// A visit is how the command has ended on one host.
type visit struct {
	relay
	// printed has the output of a plan's step on several hosts.
	printed    strings.Builder
	hasStarted bool
	exit       sshnode.Exit
	gap        *collectors.Gap
}

func (r *rollout) newVisit(host int) *visit {
	return &visit{relay: relay{console: r.console, operator: r.Operator, host: r.hosts[host], startTestPod: r.StartTestPod}}
}

func (v *visit) connect(ctx context.Context, start session) {
	v.exit, v.gap = start(func(stdin io.WriteCloser, stdout io.Reader) error {
		v.hasStarted = true
		return v.run(ctx, stdin, stdout)
	})
}

func (v *visit) isUnknown() bool {
	return v.gap != nil && v.hasStarted && v.gap.Reason != collectors.Forbidden
}

func (v *visit) wasRefused() bool { return v.exit.Code == exitRefused || v.exit.Code == exitUsage }

func (v *visit) mayHaveChanged() bool {
	return v.isUnknown() || (v.gap == nil && v.exit.Code != ExitNothing && !v.wasRefused())
}

// recordAll records some visits, and stops the rollout if one has failed.
func (r *rollout) recordAll(visits []*visit, left []int) error {
	var failures error
	mayHaveChanged := false
	for _, v := range visits {
		if err := r.record(v); err != nil && failures == nil {
			failures = err // it keeps its hint
		} else if err != nil {
			failures = errors.Join(failures, err)
		}
		mayHaveChanged = mayHaveChanged || v.mayHaveChanged()
	}
	if failures != nil {
		return r.stop(failures, mayHaveChanged, r.names(left))
	}
	return nil
}

// record prints what a host has said, and adds the host to the rollout's lists. It returns an error if the host has failed.
func (r *rollout) record(v *visit) error {
	host := v.host
	if v.printed.Len() > 0 {
		fmt.Fprint(r.console.Stdout, r.seen.label(host, v.printed.String()))
	}
	switch {
	case v.isUnknown():
		return usererr.Hint(fmt.Errorf("the outcome on %s is not known: %w", host, v.gap),
			cmp.Or(r.Hint, "a node that loses the connection restores by itself; check with ktriage fix undo --list --ssh="+host))
	case v.gap != nil:
		return usererr.Hint(fmt.Errorf("%s: %w", host, v.gap), v.gap.Remedy)
	case v.wasRefused():
		return fmt.Errorf("nothing was changed on %s", host)
	case v.exit.Code == ExitNothing:
		r.console.Passing("%s: skipped", host)
		r.skipped = append(r.skipped, host)
	case v.exit.Code == 0:
		r.done = append(r.done, host)
		if v.isWorker && (v.isVerified || (v.wasDown && v.latestPod == canary.Done)) {
			r.provedWorkers++
		}
	default:
		return usererr.Hint(fmt.Errorf("failed on %s (exit code %d)%s", host, v.exit.Code, strings.TrimRight("\n"+v.exit.Stderr, "\n")),
			cmp.Or(r.Hint, "ktriage fix undo --list --ssh="+host+" shows the state of its edits"))
	}
	if v.needsNoTurn {
		r.needingNoTurn++
	}
	r.hasWorkingNode = r.hasWorkingNode || !v.wasDown
	if v.isVerified || r.readOnly {
		return nil
	}
	r.unverified = append(r.unverified, host)
	if r.OnUnverified != nil {
		r.OnUnverified()
	}
	return nil
}

// stop adds to an error how far the rollout has got. mayHaveChanged is about the hosts that the error names.
func (r *rollout) stop(err error, mayHaveChanged bool, notTried []string) error {
	if r.readOnly {
		r.done, mayHaveChanged = nil, false
	}
	err = fmt.Errorf("%w%s%s%s", err, list("done", r.done), list("skipped", r.skipped), list("not tried", notTried))
	if mayHaveChanged || len(r.done) > 0 {
		return txn.Failed(err)
	}
	return err
}

func list(label string, hosts []string) string {
	if len(hosts) == 0 {
		return ""
	}
	return "; " + label + ": " + abridged(hosts)
}

// abridged lists a few hosts, and counts many.
func abridged(hosts []string) string {
	if len(hosts) <= kube.MaxControlPlane {
		return strings.Join(hosts, ", ")
	}
	return fmt.Sprintf("%d nodes (%s)", len(hosts), checks.List(hosts, 3))
}
