package fileedit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/url"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/lastwords"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/live/cri"
	"github.com/ktriage/ktriage/internal/maintain/txn"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// maxExits ends the wait early. One or two exits can be bad luck, such as a port that is still in use.
const maxExits = 3

// maxKubeletOutage bounds --timeout for an edit that restarts a working kubelet. By default, the pods of a node are evicted
// five minutes after it has become NotReady.
const maxKubeletOutage = 4 * time.Minute

// Verify implements txn.Target. The node must be healthy before the exercises, and have the same processes after them.
func (e *Edit) Verify(ctx context.Context, d txn.Direction) error {
	if down := e.cannotStartPods(); e.Copy != "" && down != "" {
		return notVerified("static pods cannot start or stop yet: " + down)
	}
	if d == txn.Forward && e.UsesData {
		return e.verifyDataIsBack(ctx)
	}
	if d == txn.Forward && (e.restartsKubelet() || e.restartsRuntime()) && e.before[kubelet].ok() {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, maxKubeletOutage)
		defer cancel()
	}
	last := errors.New("nothing could be observed")
	if e.Kind == edit.Credentials && d == txn.Forward {
		if reasons := e.awaitRecovery(ctx); len(reasons) > 0 {
			if _, _, err := e.awaitHealthy(ctx, d, last); err != nil {
				return err
			}
			return notVerified(append(reasons, "the new files are valid; run ktriage doctor again")...)
		}
	}
	for {
		e.working = nil
		healthy, since, err := e.awaitHealthy(ctx, d, last)
		if err != nil {
			return err
		}
		verdict := e.verifyFunctions(ctx, d, healthy, since)
		if errors.Is(ctx.Err(), context.Canceled) || (verdict != nil && !errors.As(verdict, new(*txn.NotVerified))) {
			return verdict
		}
		if last = e.checkUnchanged(context.WithoutCancel(ctx), d, healthy); last == nil {
			return verdict
		}
	}
}

// checkUnchanged returns an error if the files, or a part that was healthy in a view, are no longer as they were.
func (e *Edit) checkUnchanged(ctx context.Context, d txn.Direction, healthy view) error {
	if e.isOverwritten(ctx, d) {
		return txn.ErrChanged
	}
	now := e.observe(ctx, d)
	for _, name := range e.needed(d, healthy) {
		switch {
		case !now[name].ok():
			return fmt.Errorf("%s is not healthy: %s", name, cmp.Or(now[name].problem, "it is gone"))
		case now[name].process != healthy[name].process:
			return fmt.Errorf("%s restarted during the tests", name)
		}
	}
	return nil
}

func (e *Edit) isOverwritten(ctx context.Context, d txn.Direction) bool {
	s, err := e.State(ctx)
	return err == nil && (s == txn.Changed || (d == txn.Forward && s != txn.After))
}

// awaitHealthy waits until the needed parts have restarted and stayed healthy, and returns since when they have.
// It returns last if there is no time to look.
func (e *Edit) awaitHealthy(ctx context.Context, d txn.Direction, last error) (_ view, since time.Time, _ error) {
	var processes, quote string
	exited := map[string]bool{}
	for ; ctx.Err() == nil; sleep(ctx, e.node.poll) {
		v := e.observe(ctx, d)
		if ctx.Err() != nil {
			break
		}
		if e.isOverwritten(ctx, d) {
			return nil, since, txn.ErrChanged
		}
		waiting, now, exits := "", "", 0
		var problem error
		needed := e.needed(d, v)
		for _, name := range e.readers(v) {
			in := v[name]
			if stale := e.stale[in.sandbox] && in.sandbox != "" || e.stale[in.process] && in.process != ""; stale ||
				e.Kind == edit.Manifest && in.running && slices.Contains(needed, name) && e.pod(d) != nil && !startedWith(in.args, e.pod(d)) {
				problem = fmt.Errorf("%s was not restarted with the content of the file", name)
				continue
			}
			e.served = e.served || d == txn.Forward && in.ok()
			for _, c := range slices.Backward(in.runs) {
				if c.Exited && !e.before[name].ran(c.ID) && !exited[c.ID] {
					exited[c.ID], quote = true, e.node.lastError(ctx, c)
				}
			}
			if exits = max(exits, len(exited), in.exits); d == txn.Forward && !in.ok() {
				if waiting = cmp.Or(e.dependency(ctx, v, in, quote), e.kubeletAwaitsRuntime(ctx, v)); waiting != "" {
					needed = slices.DeleteFunc(needed, func(n string) bool { return n == name })
				}
			}
		}
		if problem == nil && e.readersAreHealthy(v) {
			e.endBackOff(ctx, v)
		}
		for _, name := range needed {
			if in := v[name]; problem == nil && !in.ok() {
				problem = fmt.Errorf("%s is not healthy: %s", name, cmp.Or(in.problem, "it is gone"))
				own, said := slices.Contains(e.readers(v), name), quote
				switch {
				case name == kubelet:
					said = errorIn(e.node.kubeletLog(ctx))
				case name == runtime && own:
					said = errorIn(e.node.unitLog(ctx, e.Unit))
				case len(in.runs) > 0 && (!own || quote == ""):
					said = e.node.lastError(ctx, in.runs[0])
				case !own:
					said = ""
				case len(in.runs) == 0 && quote == "":
					said = e.node.kubeletLog(ctx).About(name)
				}
				if own && d == txn.Forward && e.uncovers(said) {
					return nil, since, notVerified(fmt.Sprintf("%s no longer fails on the edited flag, but on another: %s; run ktriage doctor again", name, said))
				}
				if own && exits >= maxExits && d == txn.Forward {
					return nil, since, fmt.Errorf("%s exited %d times%s", name, exits, prefixed(": ", said))
				}
				problem = fmt.Errorf("%w%s", problem, prefixed("; last error: ", said))
			}
			now += v[name].process + " "
		}
		switch {
		case problem != nil:
			last, since = problem, time.Time{}
		case since.IsZero() || now != processes:
			last, since, processes = fmt.Errorf("the node had not stayed healthy for %s", e.node.steady), time.Now(), now
		case time.Since(since) < e.node.steady:
		case waiting != "":
			return nil, since, notVerified(waiting)
		default:
			return v, since, nil
		}
	}
	return nil, since, last
}

func notVerified(reasons ...string) error { return &txn.NotVerified{Reasons: reasons} }

var rejectedFlag = lazyregexp.New(`(?:unknown flag: |flag provided but not defined: |invalid argument .* for ")--?([\w-]+)`)

// uncovers reports whether an instance that was down now exits on a flag that it had before, and that the edit left alone.
// A component names only the first flag that it rejects, so restoring would bring back the one that was repaired.
func (e *Edit) uncovers(lastError string) bool {
	m, old, changed := rejectedFlag().FindStringSubmatch(lastError), e.pod(txn.Back), e.pod(txn.Forward)
	return m != nil && old != nil && changed != nil && !slices.Contains(e.Healthy, e.Pod) &&
		old.Flag(m[1]) != "" && old.Flag(m[1]) == changed.Flag(m[1]) && old.Container().Image == changed.Container().Image &&
		e.rejected != "" && e.rejected != m[1]
}

// noteRejectedFlag remembers the flag on which the pod's container, or the edited kubelet service, last exited.
func (e *Edit) noteRejectedFlag(ctx context.Context) {
	var said string
	if in := e.before[e.Pod]; !in.ok() && len(in.runs) > 0 {
		said = e.node.lastError(ctx, in.runs[0])
	} else if e.editsKubeletService() && !e.before[kubelet].ok() {
		said = errorIn(e.node.kubeletLog(ctx))
	}
	if m := rejectedFlag().FindStringSubmatch(said); m != nil {
		e.rejected = m[1]
		if !strings.HasPrefix(m[0], "invalid argument") {
			e.unknownFlag = m[1]
		}
	}
}

func sleep(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}

func (p part) ran(id string) bool {
	return slices.ContainsFunc(p.runs, func(c cri.Container) bool { return c.ID == id })
}

// needed returns the parts that must be healthy, the edited ones first.
func (e *Edit) needed(d txn.Direction, v view) []string {
	own := e.readers(v)
	if e.Kind == edit.Kubeconfig { // a component's probes pass without an API server
		own = append(own, access(e.Main))
	}
	own = append(own, e.Awaited...)
	worked := func(name string) bool { return slices.Contains(e.Healthy, name) }
	if d == txn.Forward {
		all := append(own, slices.DeleteFunc(e.before.healthy(), func(name string) bool { return slices.Contains(own, name) })...)
		return slices.DeleteFunc(all, func(name string) bool { return slices.Contains(e.excused, name) })
	}
	// Going back to what was broken, what depends on it breaks again. What has failed since a finished edit is not its doing.
	broken := slices.ContainsFunc(own, func(name string) bool { return !worked(name) })
	rest := slices.DeleteFunc(slices.Clone(e.Healthy), func(name string) bool {
		return slices.Contains(own, name) || e.undo && (broken || !e.unfinished && !e.before[name].ok())
	})
	return append(slices.DeleteFunc(own, func(name string) bool { return !worked(name) }), rest...)
}

var unreachable = lazyregexp.New(`connection refused|context deadline exceeded|i/o timeout|no route to host`)

// dependency explains why a restarted instance cannot be healthy yet, if what it needs was down before the edit and
// still is, and it has shown no fault of its own.
func (e *Edit) dependency(ctx context.Context, v view, in part, lastError string) string {
	if in.pod == nil || len(in.runs) == 0 || e.before[in.pod.Name].ok() {
		return ""
	}
	down := func(name string) bool { return v[name].seen && !v[name].ok() && !e.before[name].ok() }
	old := cmp.Or(e.before[in.pod.Name].pod, in.pod)
	var needs string
	switch servers, kubeconfig := in.pod.Flag("etcd-servers"), in.pod.OnNode(in.pod.Flag("kubeconfig")); {
	case in.pod.Role() == host.Etcd:
		members, _ := e.node.members(ctx, in.pod)
		if voters, up, _ := others(members, func(m member) bool { return listens(ctx, m.PeerURLs) }); voters > 0 && up+1 <= voters/2 {
			needs = "a quorum of members"
		}
	case servers != "" && servers == old.Flag("etcd-servers"):
		if down(string(host.Etcd)) || !v[string(host.Etcd)].seen && !listens(ctx, strings.Split(servers, ",")) {
			needs = "etcd"
		}
	case kubeconfig != "" && e.Kind == edit.Manifest && in.pod.Flag("kubeconfig") == old.Flag("kubeconfig") && down(access(kubeconfig)):
		needs = "the API server"
	}
	if waits := in.running && lastError == "" || unreachable().MatchString(lastError); needs == "" || !waits {
		return ""
	}
	return fmt.Sprintf("%s started with the new content, but cannot be ready without %s, which was down before the edit", in.pod.Name, needs)
}

func listens(ctx context.Context, urls []string) bool {
	return slices.ContainsFunc(urls, func(s string) bool {
		u, err := url.Parse(s)
		if err != nil {
			return false
		}
		conn, err := (&net.Dialer{Timeout: time.Second}).DialContext(ctx, "tcp", u.Host)
		if err == nil {
			conn.Close()
		}
		return err == nil
	})
}

// lastError returns why a container ended or fails, in its own words if it has any.
func (n *Node) lastError(ctx context.Context, c cri.Container) string {
	var s cri.Status
	_ = n.runtime(func(conn cri.Conn) (err error) { s, err = conn.Status(ctx, c.ID); return err }) // it may be gone
	var log []byte
	if f, err := os.Open(n.root.Path(s.Log)); err == nil {
		_, _ = f.Seek(-128<<10, io.SeekEnd) // fails for a shorter log
		log, _ = io.ReadAll(f)
		f.Close()
	}
	switch said := errorIn(lastwords.Read(s.Log, log)); {
	case !c.Exited || said != "" && s.Reason != "OOMKilled":
		return said
	case s.Reason == "":
		return ""
	}
	return fmt.Sprintf("%s, exit code %d%s", s.Reason, s.Exit, prefixed(": ", s.Message))
}

func (n *Node) kubeletLog(ctx context.Context) lastwords.Tail { return n.unitLog(ctx, kubeletUnit) }

func (n *Node) unitLog(ctx context.Context, unit string) lastwords.Tail {
	if n.unitJournal == nil {
		return lastwords.Tail{}
	}
	return lastwords.Read("", n.unitJournal(ctx, unit))
}

func unitJournal(ctx context.Context, unit string) []byte {
	log, _ := exec.CommandContext(ctx, "journalctl", "--unit="+unit, "--lines=60", "--output=cat", "--no-pager").Output()
	return log
}

func errorIn(tail lastwords.Tail) string {
	_, why := tail.Why()
	return cmp.Or(tail.Died(), why, tail.About(""))
}
