package logs

import (
	"cmp"
	"strings"
	"time"

	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/parse/logline"
	"github.com/ktriage/ktriage/internal/parse/needle"
)

// stopTakes is how long a process may take to stop. An API server waits that long for its requests.
const stopTakes = time.Minute

// stopMessages are what the API server (pkg/controlplane/controller/kubernetesservice/controller.go) and
// etcd (pkg/osutil/interrupt_unix.go) log first after a signal. They do not log them when they fail.
var stopMessages = needle.All("Shutting down kubernetes service endpoint reconciler", "received signal; shutting down")

// A stop is the last request to stop that a log shows, until a process starts again.
type stop struct {
	requested bool
	at        time.Duration // from the start of the log
	of        process       // that was asked to stop
	anyWriter bool          // the process logged the request itself, and nothing names it
}

// noteStop records a line that shows a request to stop. systemd logs "Stopping" only for that, and not when a unit fails.
func (r *Reader) noteStop(by interpret.Emitter, l *logline.Line) {
	if l.At.IsZero() || l.Level >= logline.Warning {
		return
	}
	isUnit := l.Emitter == "systemd" && strings.HasPrefix(l.Text, "Stopping ") && interpret.AboutCluster(l.Text) && !strings.Contains(l.Text, "kubepods")
	isOwnWord := l.Level == logline.Info && needle.Any(stopMessages, l.Text)
	if !isUnit && !isOwnWord {
		return
	}
	r.stop = stop{requested: true, at: l.At.Sub(r.log.First), of: process{strings.Clone(hostOf(by, l)), by}}
	if isUnit {
		r.stop.of.program = programOfUnit(l.Text)
	} else {
		r.stop.anyWriter = by == "" && l.Emitter == ""
	}
}

// serverUnits are the descriptions of the units of k3s and RKE2. systemd may log only the description of a unit, and not its name.
var serverUnits = needle.All("Lightweight Kubernetes", "Rancher Kubernetes Engine")

func programOfUnit(text string) interpret.Emitter {
	if needle.Any(serverUnits, text) {
		return interpret.K3s
	}
	return interpret.EmitterNamed(text)
}

// concerns reports whether a line is from the process that was asked to stop, or is systemd's report about it. The errors of
// other processes show what the stop breaks, as those of a kubelet do after its runtime was stopped.
func (s stop) concerns(by interpret.Emitter, p process) bool {
	if s.of.host != p.host {
		return false
	}
	return s.anyWriter || (s.of.program != "" && s.of.program == cmp.Or(p.program, by))
}

// beganWithStop reports whether the error of a line began only after a request to stop.
func (r *Reader) beganWithStop(key hitKey, at time.Time) bool {
	if !r.stop.requested || at.IsZero() || at.Sub(r.log.First)-r.stop.at > stopTakes {
		return false
	}
	earlier := r.byKey[key]
	return earlier == nil || at.Sub(earlier.Last) > stopTakes
}
