package fileedit

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate/txn"
)

// A restartEdit starts or restarts a component's container, the kubelet or the container runtime. It changes no file.
//
// Its one item is the program's manifest or unit file, with the same content before and after. The restart is
// therefore refused if that file changes after the preview.
type restartEdit struct {
	baseEdit
	podName string       // of a static pod
	service *serviceEdit // has the guards of a systemd service; nil for a static pod

	enables  bool  // the service is down, and would not start after a reboot
	hasBegun bool  // the program may have been stopped
	failure  error // of the restart or its verification
}

func (r *restartEdit) target(f *edit.File) string { return "the restart of " + f.Name }

func (r *restartEdit) plan(_ context.Context, f *edit.File) error {
	if len(f.Changes) > 0 {
		return errors.New("a restart changes no file")
	}
	r.Entry.Kind = journal.Revert
	var err error
	if unit := f.Name + ".service"; unitRoles[unit] != "" {
		err = r.planService(unit)
	} else {
		err = r.planPod(f.Name)
	}
	if err != nil {
		return err
	}
	if r.service != nil { // it may start any static pod
		return r.node.checkNoUnfinishedEdit(anyProgram)
	}
	return r.node.checkNoUnfinishedEdit(r.Entry.Program)
}

func (r *restartEdit) planService(unit string) error {
	r.Entry.Program = string(unitRoles[unit])
	r.service = &serviceEdit{baseEdit: r.baseEdit, unit: unit}
	found, err := r.service.readService()
	if err != nil {
		return err
	}
	text, err := r.node.read(found.Fragment)
	if err != nil {
		return err
	}
	if err := r.addUnchanged(found.Fragment, text); err != nil {
		return err
	}
	r.service.resolveKubeletArgs()
	return r.service.checkUnloadedStorage(found)
}

func (r *restartEdit) planPod(name string) error {
	const hint = "correct that first; ktriage doctor on this node shows how"
	r.podName = name
	r.Entry.Program = name
	files, err := r.node.manifestsOf(name)
	switch {
	case err != nil:
		return err
	case len(files) > 1:
		return usererr.Hint(fmt.Errorf("%s and %s define the same pod", files[0].path, files[1].path), hint)
	case files[0].pod == nil:
		return usererr.Hint(fmt.Errorf("%s would not start again: %s cannot be parsed", name, files[0].path), hint)
	case files[0].pod.Role() == "":
		return fmt.Errorf("%s is not a component of the control plane", name)
	}
	return r.addUnchanged(files[0].path, files[0].content)
}

func (r *restartEdit) addUnchanged(file string, text []byte) error {
	r.setMainFile(file)
	return r.add(file, text, text)
}

func (r *restartEdit) hasEffect() bool { return true }

func (r *restartEdit) noteBefore(ctx context.Context) {
	if r.service == nil || r.node.systemctl == nil || r.before[r.service.readers(r.before)[0]].ok() {
		return
	}
	state, _ := r.node.systemctl(ctx, "show", "--property=UnitFileState", r.service.unit) // an unknown state is left alone
	r.enables = strings.TrimSpace(state) == "UnitFileState=disabled"
}

// save leaves the exercises out, because an undo has nothing to verify.
func (r *restartEdit) save(rec *record) {
	rec.Pod = r.podName
	rec.Worked = nil
}

func (r *restartEdit) load(rec record) error {
	r.podName = rec.Pod
	return nil
}

// conclude removes the journal's entry however the restart has ended. It has nothing that an undo could take back, and
// must not hide the edit before it from ktriage fix undo.
func (r *restartEdit) conclude(ctx context.Context, runner txn.Runner, err error) error {
	if !r.hasBegun {
		return err
	}
	removal := os.Remove(runner.Journal.File(r.Entry.ID))
	if err == nil && r.enables {
		if _, err = r.node.systemctl(ctx, "enable", r.service.unit); err != nil {
			err = txn.Failed(fmt.Errorf("%s runs, but will not start after a reboot: %w", r.service.unit, err))
		}
	}
	if err == nil || r.failure == nil {
		return errors.Join(err, removal)
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), guardTimeout)
	defer cancel()
	losses := prefixed("\nLOST: ", strings.Join(r.Losses(ctx), "\nLOST: "))
	failure := fmt.Errorf("%s failed: %w%s", r.Entry.Target, r.failure, losses)
	return txn.Failed(usererr.Hint(errors.Join(failure, removal),
		"no file was changed; ktriage doctor on this node looks for the cause"))
}

func (r *restartEdit) state() (txn.State, error) {
	if r.isUndo {
		return txn.After, nil
	}
	state, err := r.baseEdit.state()
	if state == txn.Before && r.hasBegun {
		return txn.After, err
	}
	return state, err
}

func (r *restartEdit) readers(v view) []string {
	switch {
	case r.service != nil:
		return r.service.readers(v)
	case r.podName != "":
		return []string{r.podName}
	}
	return nil // the entry of a service's restart was opened for an undo
}

func (r *restartEdit) watch(d txn.Direction, w *watchlist) {
	if r.service != nil {
		r.service.watch(d, w)
	}
}

func (r *restartEdit) kubeletSetup() kubeletSetup {
	if r.service != nil {
		return r.service.kubeletSetup()
	}
	return r.baseEdit.kubeletSetup()
}

func (r *restartEdit) preview(txn.Direction) txn.Preview {
	notes := []string{"changes no file, and cannot be undone"}
	if r.service != nil {
		notes = append(notes, r.service.unit+" loads its present files, with all changes since its last start")
	}
	if r.enables {
		notes[0] = "enables " + r.service.unit + " once it works, so that it starts after a reboot; systemctl disable takes that back"
	}
	return txn.Preview{Notes: notes}
}

func (r *restartEdit) write(txn.Direction) error { return nil }

func (r *restartEdit) activate(ctx context.Context, v view, d txn.Direction) error {
	if d == txn.Back {
		return nil
	}
	r.hasBegun = true
	if r.service != nil {
		r.failure = r.service.activate(ctx, v, d)
	} else {
		r.failure = r.node.restart(ctx, r.podName, v[r.podName])
	}
	return r.failure
}

func (r *restartEdit) verify(ctx context.Context, d txn.Direction) error {
	if d == txn.Back {
		return nil
	}
	if r.service != nil {
		r.failure = r.service.verify(ctx, d)
	} else {
		r.failure = r.verifyRestart(ctx, d, expectation{})
	}
	if errors.Is(ctx.Err(), context.Canceled) {
		r.failure = errors.New("it was interrupted before the verification had ended")
	}
	return r.failure
}

func (r *restartEdit) exerciseNeeds(v view, d txn.Direction) exerciseNeeds {
	if r.service != nil {
		return r.service.exerciseNeeds(v, d)
	}
	return exerciseNeeds{isRepair: true, etcdMember: v[r.podName].pod}
}
