// Package nodeunit holds back a systemd service that takes the disk or the CPU from the control plane.
// Each change lasts until the next boot at most, and writes no file below /etc.
//
// Only a job is stopped, paused or limited. Other processes may wait for a daemon, as all do for an on-access scanner.
package nodeunit

import (
	"cmp"
	"context"
	"fmt"
	"os/exec"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/analysis/program"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate/txn"
)

// Systemctl runs systemctl, and returns its output.
type Systemctl func(ctx context.Context, args ...string) (string, error)

// RunSystemctl is the [Systemctl] of this machine.
func RunSystemctl(ctx context.Context, args ...string) (string, error) {
	out, err := exec.CommandContext(ctx, "systemctl", args...).CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("systemctl %s: %s", strings.Join(args, " "), cmp.Or(redact.Quote(strings.TrimSpace(string(out))), err.Error()))
	}
	return string(out), nil
}

var (
	unitName   = lazyregexp.New(`^\w[\w:.@-]*\.service$`)
	percentage = lazyregexp.New(`^[1-9][0-9]{1,3}%$`)
	executable = lazyregexp.New(`path=(\S+)`)
)

// An Action is a [txn.Action] on one service.
type Action struct {
	// Brief is for a step of a plan, whose title says how to take it back.
	Brief bool

	systemctl Systemctl
	unit      string
	change    edit.Change
	// timers are stopped with the service. The preview finds them.
	timers []string
	// weight is the CPUWeight that the preview has found, if one is set.
	weight string
}

// Plan checks an edit of the kind [edit.Unit].
func Plan(systemctl Systemctl, f *edit.File) (*Action, error) {
	switch {
	case !unitName().MatchString(f.Name):
		return nil, usererr.Usagef("%q is not the name of a service, such as backup.service", f.Name)
	case len(f.Changes) != 1:
		return nil, usererr.Usagef("expected one of --%s, --%s, --%s and --%s", edit.LowerCPUWeight, edit.LimitCPU, edit.Pause, edit.Stop)
	case f.Changes[0].Op == edit.LimitCPU && !percentage().MatchString(f.Changes[0].Name):
		return nil, usererr.Usagef("--%s %q is not a percentage of at least 10%%", edit.LimitCPU, f.Changes[0].Name)
	}
	return &Action{systemctl: systemctl, unit: f.Name, change: f.Changes[0]}, nil
}

// properties are those of a unit, as systemctl show prints them.
type properties map[string]string

func (p properties) runs() bool {
	return p["ActiveState"] != "inactive" && p["ActiveState"] != "failed"
}

// hasTimer reports whether a timer starts the service, and nothing else does on behalf of a client.
func (p properties) hasTimer() bool {
	triggers := strings.Fields(p["TriggeredBy"])
	return len(triggers) > 0 && !slices.ContainsFunc(triggers, func(name string) bool { return !strings.HasSuffix(name, ".timer") })
}

// isJob reports whether a timer or systemd-run has started the service.
func (p properties) isJob() bool { return p.hasTimer() || p["Transient"] == "yes" }

// programs returns the names of those that a service starts.
func (p properties) programs() (names []string) {
	for _, match := range executable().FindAllStringSubmatch(p["ExecStart"], -1) {
		names = append(names, path.Base(match[1]))
	}
	return names
}

// stoppedWith are the properties that list the units which systemd stops together with a unit.
var stoppedWith = []string{"RequiredBy", "RequisiteOf", "BoundBy", "ConsistsOf", "PropagatesStopTo"}

func (a *Action) show(ctx context.Context, unit string) (properties, error) {
	names := "Id,LoadState,ActiveState,ExecStart,TriggeredBy,Transient,CPUWeight,CPUQuotaPerSecUSec,TimersMonotonic,TimersCalendar," + strings.Join(stoppedWith, ",")
	out, err := a.systemctl(ctx, "show", "--property="+names, "--", unit)
	found := properties{}
	for line := range strings.Lines(out) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), "=")
		found[name] = strings.TrimSpace(found[name] + " " + value) // ExecStart has a line for each command
	}
	return found, err
}

// Preview implements [txn.Action].
func (a *Action) Preview(ctx context.Context) ([]string, error) {
	lines, err := a.previewChange(ctx)
	if err != nil || a.Brief {
		return lines, err
	}
	return append(lines, a.wayBack()), nil
}

func (a *Action) previewChange(ctx context.Context) ([]string, error) {
	service, err := a.show(ctx, a.unit)
	switch {
	case err != nil:
		return nil, err
	case service["LoadState"] == "not-found":
		return nil, fmt.Errorf("this node has no service %s: %w", a.unit, txn.ErrNoChange)
	case !program.IsOwnService(service["Id"]): // the given name may be an alias
		return nil, fmt.Errorf("%s is a part of Kubernetes or of the system", service["Id"])
	case program.MustKeepRunning(append(service.programs(), service["Id"])...):
		refusal := fmt.Errorf("%s seems to be a database, a storage server, a network service or a package manager", a.unit)
		return nil, usererr.Hint(refusal, "if the cluster does not depend on it, use systemctl on the node")
	case a.change.Op == edit.LowerCPUWeight:
		return a.previewWeight(service)
	case !service.runs() && !service.hasTimer():
		return nil, fmt.Errorf("%s does not run: %w", a.unit, txn.ErrNoChange)
	case !service.isJob():
		refusal := fmt.Errorf("neither a timer nor systemd-run has started %s, so other processes may wait for it", a.unit)
		return nil, usererr.Hint(refusal, "use --"+string(edit.LowerCPUWeight)+", or systemctl on the node")
	case a.change.Op == edit.LimitCPU:
		return a.previewLimit(service)
	case a.change.Op == edit.Pause:
		return a.previewPause(service)
	case service["Transient"] == "yes": // a stop deletes it, and the timer that systemd-run has made for it
		refusal := fmt.Errorf("%s is a transient unit, so it could not be started again", a.unit)
		return nil, usererr.Hint(refusal, "use --"+string(edit.Pause))
	}
	return a.previewStop(ctx, service)
}

func (a *Action) previewPause(service properties) ([]string, error) {
	switch {
	case !service.runs():
		return nil, fmt.Errorf("%s does not run: %w", a.unit, txn.ErrNoChange)
	case program.MustNotPause(service.programs()...):
		refusal := fmt.Errorf("%s may hold something that others need until it ends", a.unit)
		return nil, usererr.Hint(refusal, "let it finish, or use systemctl on the node")
	}
	return []string{"pause the processes of " + a.unit + " with SIGSTOP"}, nil
}

func (a *Action) previewWeight(service properties) ([]string, error) {
	a.weight = ""
	if present, err := strconv.Atoi(service["CPUWeight"]); err == nil { // otherwise it is not set
		if low, _ := strconv.Atoi(program.LowCPUWeight); present <= low {
			return nil, fmt.Errorf("%s has a CPU weight of only %d: %w", a.unit, present, txn.ErrNoChange)
		}
		a.weight = service["CPUWeight"]
	}
	return []string{"lower the CPU weight of " + a.unit + " to " + program.LowCPUWeight + " until the next boot"}, nil
}

func (a *Action) previewLimit(service properties) ([]string, error) {
	quota := service["CPUQuotaPerSecUSec"]
	percent, _ := strconv.Atoi(strings.TrimSuffix(a.change.Name, "%")) // Plan has checked it
	if present, err := time.ParseDuration(quota); err == nil && present == time.Duration(percent)*time.Second/100 {
		return nil, fmt.Errorf("%s has that limit: %w", a.unit, txn.ErrNoChange)
	}
	if quota != "infinity" {
		refusal := fmt.Errorf("%s is limited to %s of CPU time a second already", a.unit, quota)
		return nil, usererr.Hint(refusal, "change that limit with systemctl set-property")
	}
	return []string{"limit " + a.unit + " to " + a.change.Name + " of a core until the next boot", a.wayBack()}, nil
}

func (a *Action) previewStop(ctx context.Context, service properties) ([]string, error) {
	otherTriggers, err := a.findTimers(ctx, service)
	if err != nil {
		return nil, err
	}
	if !service.runs() && len(a.timers) == 0 {
		return nil, fmt.Errorf("%s does not run: %w", a.unit, txn.ErrNoChange)
	}
	if err := a.checkMayStop(ctx, service); err != nil {
		return nil, usererr.Hint(err, "if that is safe, run systemctl stop "+a.unit+" on the node")
	}
	lines := []string{"stop " + a.unit + "; it may lose the work that it has not finished"}
	for _, timer := range a.timers {
		lines = append(lines, "WARNING: also stop "+timer+", which would start it again within the hour; it stays off until you start it, or until the next boot")
	}
	for _, trigger := range otherTriggers {
		lines = append(lines, "WARNING: "+trigger+" will start it again")
	}
	return lines, nil
}

func (a *Action) checkMayStop(ctx context.Context, service properties) error {
	for _, property := range stoppedWith {
		for name := range strings.FieldsSeq(service[property]) {
			dependent, err := a.show(ctx, name)
			switch {
			case err != nil:
				return err
			case !dependent.runs(), slices.Contains(a.timers, name):
				continue
			case strings.HasSuffix(name, ".timer"):
				return fmt.Errorf("systemd would also stop %s, so %s would never run again", name, a.unit)
			default:
				return fmt.Errorf("systemd would stop %s together with %s", name, a.unit)
			}
		}
	}
	return nil
}

// Do implements [txn.Action].
func (a *Action) Do(ctx context.Context) (string, error) {
	switch a.change.Op {
	case edit.LowerCPUWeight:
		_, err := a.systemctl(ctx, "set-property", "--runtime", "--", a.unit, "CPUWeight="+program.LowCPUWeight)
		return a.unit + " has a CPU weight of " + program.LowCPUWeight + "; " + a.wayBack(), err
	case edit.Pause:
		_, err := a.systemctl(ctx, "kill", "--signal=STOP", "--", a.unit)
		return a.unit + " is paused; " + a.wayBack(), err
	case edit.LimitCPU:
		_, err := a.systemctl(ctx, "set-property", "--runtime", "--", a.unit, "CPUQuota="+a.change.Name)
		return a.unit + " is limited to " + a.change.Name + " of a core; " + a.wayBack(), err
	}
	if _, err := a.systemctl(ctx, slices.Concat([]string{"stop", "--"}, a.timers, []string{a.unit})...); err != nil {
		return "", txn.Failed(err)
	}
	return a.unit + " is stopped; " + a.wayBack(), nil
}

// wayBack names the command that takes the change back. No journal records it.
func (a *Action) wayBack() string {
	switch a.change.Op {
	case edit.LowerCPUWeight:
		return "to restore its weight, run on the node: systemctl set-property --runtime " + a.unit + " CPUWeight=" + a.weight
	case edit.Pause:
		return "to let it continue, run on the node: systemctl kill --signal=CONT " + a.unit
	case edit.LimitCPU:
		return "to lift the limit, run on the node: systemctl set-property --runtime " + a.unit + " CPUQuota="
	}
	return "to start it again, run on the node: systemctl start " + strings.Join(append([]string{a.unit}, a.timers...), " ")
}
