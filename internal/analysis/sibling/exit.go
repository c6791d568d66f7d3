package sibling

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/topology"
	"github.com/ktriage/ktriage/internal/analysis/program"
)

// An exit is the end of an instance's last process.
type exit struct {
	started, at time.Time
	code        int
	oom         bool
	manifest    time.Time // when its manifest was modified
	probe       topology.Probe
	stopped     bool   // systemd was told to stop it
	message     string // the error with which it gave up, if its node was read
}

func (e *exit) fromPod(p cluster.Instance, events []topology.Probe) {
	if code, err := strconv.Atoi(p.LastExitCode); err == nil && p.LastExited.After(e.at) {
		e.at, e.started, e.code, e.oom = p.LastExited, p.LastExited.Add(-p.LastRan), code, strings.HasPrefix(p.LastExit, "OOMKilled")
	}
	for _, x := range events {
		restarts := strings.HasPrefix(x.Message, "Liveness") || strings.HasPrefix(x.Message, "Startup")
		if x.Pod == p.Pod && restarts && x.Last.After(e.probe.Last) {
			e.probe = x
		}
	}
}

// fromNode leaves out the exit code of a unit or a child process, because its log need not mention an OOM kill.
func (e *exit) fromNode(x program.Program) {
	tail, _ := x.Log()
	e.message = tail.Died()
	if last, ok := x.LastExit(); ok && (last.InContainer || last.Ending != program.Exited) {
		e.at, e.started, e.code, e.manifest = last.At, last.Started, last.Code, x.Manifest.Modified
		e.oom, e.stopped = last.Ending == program.OOMKilled, last.Ending == program.Stopped
	}
}

// The exit codes of a process that a signal ended.
const (
	signalled = 128
	sigkill   = signalled + 9
	sigterm   = signalled + 15
)

// grace is how long after its decision the kubelet has ended a container: kubeadm's pods have the default grace period of 30 s.
const grace = 45 * time.Second

// Ender says who ended the instance's last process, and when. It is empty if none ended, or if the process gave up by itself, which its
// log explains.
func (i *Instance) Ender() (who string, at time.Time) {
	e := i.exit
	told := e.code == 0 || e.code == sigkill || e.code == sigterm
	switch {
	case e.stopped:
		who = "was stopped through systemd, as by systemctl stop"
	case e.at.IsZero():
	case e.oom:
		who = "was OOM-killed by the kernel"
	case e.manifest.After(e.started) && !e.manifest.After(e.at) && e.at.Sub(e.manifest) < grace:
		who = "was stopped by the kubelet, because its manifest changed"
	case e.probe.Count > 1 && e.probe.Last.After(e.started) && (told || e.at.Sub(e.probe.Last).Abs() < 2*time.Second) &&
		e.probe.First.Before(e.at) && e.at.Sub(e.probe.Last) < grace:
		who = "was killed by the kubelet: " + e.probe.Message
	case e.code == sigkill:
		who = "was ended by SIGKILL, with no OOM kill or failed probe on record"
	case told:
		who = "was told to stop (SIGTERM), with no failed probe on record"
	case e.code > signalled && e.code < signalled+32:
		who = fmt.Sprintf("was ended by signal %d", e.code-signalled)
	}
	return who, e.at
}

// WasStopped reports whether the instance's unit was stopped through systemd.
func (i *Instance) WasStopped() bool { return i.exit.stopped }
