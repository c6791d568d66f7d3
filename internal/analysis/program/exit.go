package program

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/parse/systemd"
)

// An Ending is the way in which a run ended.
type Ending int

// The endings.
const (
	Exited    Ending = iota // by itself or by a signal, as the exit code shows
	OOMKilled               // by the kernel
	Stopped                 // by systemctl stop
)

// An Exit is the end of a run.
type Exit struct {
	Ending Ending
	Code   int       // for a signal, 128 plus its number
	At     time.Time // outside a container, that of the log's last line

	// InContainer says that the container runtime reported the exit. Only then are the other fields set.
	InContainer     bool
	Started         time.Time
	Starts          int // in the same pod
	Reason, Message string
	// Stale says that the runtime has missed a later exit: it lists a running container that has no process.
	Stale bool
	// Replaced says that a new pod runs in its place, as after an edit of the manifest.
	Replaced bool
}

// LastExit returns how the program last ended. A unit or a child process has an exit only while it is down, because its log
// does not date an earlier one.
func (p Program) LastExit() (Exit, bool) {
	switch {
	case p.Unit.Name == "":
		return p.containerExit()
	case p.Runs():
		return Exit{}, false
	case p.Supervisor == host.AsUnit, p.IsEmbedded():
		return p.unitExit()
	}
	return p.childExit()
}

func (p Program) containerExit() (Exit, bool) {
	c, ended := p.facts.Runtime.Ended(p.Role)
	if !ended {
		return Exit{}, false
	}
	e := Exit{
		Code: c.Exit, At: c.Finished, InContainer: true, Started: c.Started, Starts: c.Attempt + 1, Reason: c.Reason, Message: c.Message,
		Stale: !p.Runs() && p.facts.Runtime.Runs(p.Role),
	}
	newest := p.facts.Runtime.Of(p.Role)[0]
	e.Replaced = newest.State == host.Running && newest.Attempt == 0 && newest.Created.After(c.Finished)
	if c.Reason == "OOMKilled" {
		e.Ending = OOMKilled
	}
	return e, true
}

func (p Program) unitExit() (Exit, bool) {
	tail, _ := p.Log()
	run := p.UnitRun()
	e := Exit{Code: run.ExitCode(), At: tail.Last}
	switch {
	case run.OOMKilled:
		e.Ending = OOMKilled
	case run.Requested:
		e.Ending = Stopped
	case e.Code == 0 && run.Outcome != systemd.Stopped: // it never started, or the journal has no status
		return Exit{}, false
	}
	return e, true
}

// childExited matches the line in which k0s's supervisor logs the exit of a child.
var childExited = lazyregexp.New(`msg="Failed to wait for process" .*error="(?:exit status (\d+)|signal: killed)"`)

func (p Program) childExit() (Exit, bool) {
	const sigkill = 128 + 9
	tail, _ := p.Log()
	for _, line := range slices.Backward(tail.Lines) {
		if strings.HasPrefix(line, "Restarted (") {
			break
		}
		if m := childExited().FindStringSubmatch(line); m != nil {
			code, err := strconv.Atoi(m[1])
			if err != nil {
				code = sigkill
			}
			return Exit{Code: code, At: tail.Last}, true
		}
	}
	return Exit{}, false
}

// Log returns the end of the program's log, whose Path says where it is. That of an embedded program is its host's.
func (p Program) Log() (host.Tail, bool) {
	tail, ok := p.facts.Logs.Of(p.RunsIn)
	if p.Role == host.Runtime && (tail.Unit == nil || tail.Unit.Name != p.Unit.Name) { // the kubelet does not use that runtime
		return host.Tail{}, false
	}
	return tail, ok
}

// UnitRun returns the latest run in the journal of the program's unit.
func (p Program) UnitRun() systemd.Run {
	tail, _ := p.Log()
	return systemd.LastAttempt(p.Unit.Name, tail.Lines)
}
