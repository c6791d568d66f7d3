package fileedit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/live/machine"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/kube/cmdline"
	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/internal/maintain/txn"
	"github.com/ktriage/ktriage/internal/model/filesettings"
	"github.com/ktriage/ktriage/internal/model/program"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

const (
	kubeletUnit    = program.KubeletUnit
	containerdUnit = "containerd.service"
)

// unitRoles has the services that can be edited. The guards of etcd and the API server need a static pod.
var unitRoles = map[string]host.Role{kubeletUnit: host.Kubelet, containerdUnit: host.Runtime, "crio.service": host.Runtime}

func (e *Edit) editsKubeletService() bool { return e.Unit == kubeletUnit }

func (e *Edit) editsRuntime() bool { return unitRoles[e.Unit] == host.Runtime }

// restartsRuntime is false for an edit of the CNI configuration alone, which the runtime reloads by itself.
func (e *Edit) restartsRuntime() bool {
	return e.editsRuntime() && slices.ContainsFunc(e.Entry.Items, func(it journal.Item) bool { return it.Name != e.Network })
}

// readService finds the files of the edit's unit.
func (e *Edit) readService() (host.ProgramSetup, error) {
	n := e.node
	role, isEditable := unitRoles[e.Unit]
	if !isEditable {
		return host.ProgramSetup{}, usererr.Hint(fmt.Errorf("%s cannot be edited: only the services of the kubelet, containerd and CRI-O can", e.Unit),
			"edit the unit by hand, and restart it on one node at a time")
	}
	setup, dropIns, ok := machine.DescribeService(machine.Config{Root: string(n.root)}, role, e.Unit)
	if !ok {
		return setup, fmt.Errorf("%s is not installed on this node, or one of its files cannot be read", e.Unit)
	}
	for _, it := range e.Entry.Items { // one that the edit has removed
		if path.Base(path.Dir(it.Name)) == e.Unit+".d" && path.Ext(it.Name) == ".conf" && !slices.Contains(dropIns, it.Name) {
			dropIns = append(dropIns, it.Name)
		}
	}
	hostname, _ := n.read("/etc/hostname") // without it, a unit that uses %H is incomplete
	e.files = content.Service{Unit: e.Unit, Hostname: strings.TrimSpace(string(hostname)), Fragment: setup.Fragment, DropIns: dropIns, Read: n.read}
	return setup, nil
}

// contentOf returns what an edited file has after a write in a direction.
func (e *Edit) contentOf(it journal.Item, d txn.Direction) []byte {
	if d == txn.Forward {
		return e.after[it.Name]
	}
	return it.Before
}

// service returns the unit as it is after a write in a direction.
func (e *Edit) service(d txn.Direction) content.Service {
	s := e.files
	s.Edited = map[string][]byte{}
	for _, it := range e.Entry.Items {
		s.Edited[it.Name] = e.contentOf(it, d)
	}
	return s
}

func (e *Edit) planService(_ context.Context, f *edit.File) error {
	e.Entry.Kind, e.Unit = journal.Revert, f.Name+".service"
	e.Entry.Program = string(unitRoles[e.Unit])
	setup, err := e.readService()
	if err != nil {
		return err
	}
	var ofUnit []edit.Change
	edited := map[string][]byte{}
	for _, c := range f.Changes {
		isFlag := c.Op == edit.SetFlag || c.Op == edit.RemoveFlag
		switch {
		case c.Op == edit.SetRuntimeKey || c.Op == edit.SetNetworkKey:
			err = e.changeKey(setup, c, edited)
		case isFlag && kubeletArgsOf(e.files) == nil:
			err = fmt.Errorf("the files of %s do not show the whole command line of a kubelet; edit the unit by hand", e.Unit)
		case c.Op == edit.RemoveFlag && strings.TrimLeft(c.Name, "-") == "kubeconfig" && !e.hasOtherKubeconfig(c):
			err = errors.New("without --kubeconfig the kubelet has no API server, and deletes the node's pods")
		default:
			ofUnit = append(ofUnit, c)
		}
		if err != nil {
			return err
		}
	}
	service, err := e.files.Apply(ofUnit)
	if err != nil {
		return fmt.Errorf("%s: %w", e.Unit, err)
	}
	e.files.DropIns = service.DropIns
	maps.Copy(edited, service.Edited)
	for _, file := range slices.Sorted(maps.Keys(edited)) {
		before, err := e.node.read(file)
		if err == nil && digest(before) != digest(edited[file]) {
			e.Main, err = cmp.Or(e.Main, file), e.add(file, before, edited[file])
		}
		if err != nil {
			return err
		}
	}
	e.Running = e.Main
	e.resolveKubeletArgs()
	return e.checkUnloadedStorage(setup)
}

const containerdConfig = "/etc/containerd/config.toml"

// checkLoadable refuses to restart a working service whose configuration file has broken since it was loaded. A rollback
// of the edit would not bring that service back.
func (e *Edit) checkLoadable(d txn.Direction) error {
	var file string
	var isValid func([]byte) bool
	switch {
	case e.editsKubeletService() && e.before[kubelet].ok():
		file, isValid = cmdline.Values(e.kubeletArgs(d))["config"], func(text []byte) bool { return len(filesettings.OfDocument(text)) > 0 }
	case e.Unit == containerdUnit && e.restartsRuntime() && e.before[runtime].ok() && !slices.Contains(e.Configs, containerdConfig):
		file, isValid = containerdConfig, func(text []byte) bool { _, err := content.TOMLKeys(text); return err == nil }
	}
	if file == "" {
		return nil
	}
	text, err := e.node.read(file)
	if err == nil && !isValid(text) {
		return usererr.Hint(fmt.Errorf("%s would not survive a restart: %s is missing or cannot be parsed", e.Unit, file), "correct that file first")
	}
	return err
}

// previewService shows a write in a direction.
func (e *Edit) previewService(d txn.Direction) (p txn.Preview) {
	p.Notes = slices.Clone(e.notes)
	for _, it := range e.Entry.Items {
		p.Diff += txn.Diff(it.Name, e.contentOf(it, !d), it.Name, e.contentOf(it, d))
		if d == txn.Forward && e.after[it.Name] == nil {
			p.Notes = append(p.Notes, "moves "+it.Name+" out, because it would set nothing; the journal keeps it")
		}
	}
	return p
}

// restartService makes systemd run the service with the content of a direction.
func (e *Edit) restartService(ctx context.Context, d txn.Direction) error {
	n, reader := e.node, e.readers(e.before)[0]
	if e.editsRuntime() && !e.restartsRuntime() {
		return nil
	}
	if args, isKnown := e.args[d]; isKnown {
		n.setKubeletArgs(args)
		n.manifests = path.Clean(cmp.Or(e.kubeletValue(d, "staticPodPath"), n.manifests))
	}
	if _, err := n.systemctl(ctx, "daemon-reload"); err != nil {
		return err
	}
	err := n.restartUnit(ctx, e.Unit)
	switch {
	case err == nil, d == txn.Back && !slices.Contains(e.Healthy, reader): // it did not run with that content before either
		return nil
	case e.editsRuntime():
		return fmt.Errorf("%w%s", err, prefixed("; last error: ", errorIn(n.unitLog(ctx, e.Unit))))
	}
	return err
}

// unitReaders has a note for each unit of the control plane that reads an edited kubeconfig. Its restart is left to the
// operator, because the guards need a static pod.
func (e *Edit) unitReaders() (notes []string) {
	for _, r := range host.Components {
		x := program.Of(e.node.found, r)
		if e.Kind == edit.Kubeconfig && x.HasOwnUnit() && x.Flags()["--kubeconfig"].Value == e.Main {
			notes = append(notes, fmt.Sprintf("WARNING: %s is not restarted; to make it load the file, run: %s", r, x.Restart().Command))
		}
	}
	return notes
}

func (n *Node) restartUnit(ctx context.Context, unit string) error {
	_, _ = n.systemctl(ctx, "reset-failed", unit) // or a start limit could refuse the restart
	_, err := n.systemctl(ctx, "restart", unit)
	return err
}
