package fileedit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/live/machine"
	"github.com/ktriage/ktriage/internal/analysis/filesettings"
	"github.com/ktriage/ktriage/internal/analysis/program"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/kube/cmdline"
	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate/txn"
)

const (
	kubeletUnit      = program.KubeletUnit
	containerdUnit   = "containerd.service"
	containerdConfig = "/etc/containerd/config.toml"
)

// unitRoles has the services that can be edited. The guards of etcd and the API server need a static pod.
var unitRoles = map[string]host.Role{
	kubeletUnit:    host.Kubelet,
	containerdUnit: host.Runtime,
	"crio.service": host.Runtime,
}

// A serviceEdit changes the files of the kubelet's or the container runtime's systemd service.
type serviceEdit struct {
	baseEdit
	unit    string
	configs []string // those of the files that are the runtime's TOML configuration
	network string   // the one that is the CNI configuration

	files content.Service            // as they are on the node
	args  map[txn.Direction][]string // of the kubelet, if its service is edited and its files show them
}

func (s *serviceEdit) target(f *edit.File) string {
	if f.Kind == edit.CNI {
		return "the CNI configuration"
	}
	return "the configuration of " + f.Name + ".service"
}

func (s *serviceEdit) noteBefore(ctx context.Context) {
	if s.unit == kubeletUnit && !s.before[kubelet].ok() {
		s.noteRejectedFlag(errorIn(s.node.kubeletLog(ctx)))
	}
}

func (s *serviceEdit) save(r *record) {
	r.Unit = s.unit
	r.Configs = s.configs
	r.Network = s.network
}

func (s *serviceEdit) load(r record) error {
	s.unit = r.Unit
	s.configs = r.Configs
	s.network = r.Network
	if _, err := s.readService(); err != nil {
		return err
	}
	s.resolveKubeletArgs()
	return nil
}

func (s *serviceEdit) isRuntime() bool { return unitRoles[s.unit] == host.Runtime }

// editsOnlyNetwork reports whether the edit is of the CNI configuration alone, which the runtime reloads by itself.
func (s *serviceEdit) editsOnlyNetwork() bool {
	isOtherFile := func(it journal.Item) bool { return it.Name != s.network && s.kindName != edit.CNI }
	return s.isRuntime() && s.network != "" && !slices.ContainsFunc(s.Entry.Items, isOtherFile)
}

// readService finds the files of the edit's unit.
func (s *serviceEdit) readService() (host.ProgramSetup, error) {
	n := s.node
	role, isEditable := unitRoles[s.unit]
	if !isEditable {
		err := fmt.Errorf("%s cannot be edited: only the services of the kubelet, containerd and CRI-O can", s.unit)
		return host.ProgramSetup{}, usererr.Hint(err, "edit the unit by hand, and restart it on one node at a time")
	}
	found, dropIns, ok := machine.DescribeService(machine.Config{Root: string(n.root)}, role, s.unit)
	if !ok {
		return found, fmt.Errorf("%s is not installed on this node, or one of its files cannot be read", s.unit)
	}
	for _, it := range s.Entry.Items { // the edit may have removed a drop-in
		isDropIn := path.Base(path.Dir(it.Name)) == s.unit+".d" && path.Ext(it.Name) == ".conf"
		if isDropIn && !slices.Contains(dropIns, it.Name) {
			dropIns = append(dropIns, it.Name)
		}
	}
	hostname, _ := n.read("/etc/hostname") // without it, a unit that uses %H is incomplete
	s.files = content.Service{
		Unit:     s.unit,
		Hostname: strings.TrimSpace(string(hostname)),
		Fragment: found.Fragment,
		DropIns:  dropIns,
		Read:     n.read,
	}
	return found, nil
}

// service returns the unit as it is after a write in a direction.
func (s *serviceEdit) service(d txn.Direction) content.Service {
	service := s.files
	service.Edited = map[string][]byte{}
	for _, it := range s.Entry.Items {
		service.Edited[it.Name] = s.contentOf(it, d)
	}
	return service
}

// kubeletArgsOf returns nil if a script starts the kubelet, or if the files may not show all of its flags.
func kubeletArgsOf(s content.Service) []string {
	service := s.Resolve()
	if args := service.Args(); len(args) > 0 && host.RoleOf(args[0]) == host.Kubelet && !service.Incomplete {
		return args
	}
	return nil
}

func (s *serviceEdit) resolveKubeletArgs() {
	before := kubeletArgsOf(s.service(txn.Back))
	after := kubeletArgsOf(s.service(txn.Forward))
	if s.unit == kubeletUnit && before != nil && after != nil {
		s.args = map[txn.Direction][]string{txn.Back: before, txn.Forward: after}
	}
}

func (s *serviceEdit) readers(view) []string {
	if s.isRuntime() {
		return []string{runtime}
	}
	return []string{kubelet}
}

func (s *serviceEdit) restarts(v view) []string {
	if s.editsOnlyNetwork() {
		return nil
	}
	return s.readers(v)
}

func (s *serviceEdit) watch(_ txn.Direction, w *watchlist) {
	if s.isRuntime() {
		w.runtimeUnit = s.unit
	}
	for d := range s.args {
		w.kubeconfigs[s.kubeletSetup().kubeconfig(d)] = true
	}
}

func (s *serviceEdit) changes(d txn.Direction) []setup.Change { return s.kubeletSetup().flagChanges(d) }

func (s *serviceEdit) kubeletSetup() kubeletSetup {
	return kubeletSetup{node: s.node, editedArgs: s.args}
}

func (s *serviceEdit) preview(d txn.Direction) txn.Preview {
	p := s.baseEdit.preview(d)
	for _, it := range s.Entry.Items {
		switch {
		case d == txn.Back || s.after[it.Name] != nil:
		case it.Name == s.network:
			p.Notes = append(p.Notes, "moves "+it.Name+" out; the journal keeps it")
		default:
			p.Notes = append(p.Notes, "moves "+it.Name+" out, because it would set nothing; the journal keeps it")
		}
	}
	return p
}

func (s *serviceEdit) reminder() string {
	if s.network == "" || s.kindName == edit.CNI {
		return ""
	}
	return "a network plugin that generates " + s.network +
		" overwrites this edit, unless its own configuration has it too"
}

func (s *serviceEdit) review(ctx context.Context, d txn.Direction) review {
	r := s.reviewRestarts(ctx, d)
	if s.editsOnlyNetwork() {
		r.notes = append(r.notes,
			"restarts nothing: the container runtime reloads the CNI configuration, and uses it for new pods")
	}
	r.warnings = s.runtimeWarnings(d)
	r.otherRefusal = s.checkLoadable(d)
	return r
}

// checkLoadable refuses to restart a working service whose configuration file has broken since it was loaded.
// A rollback of the edit would not bring that service back.
func (s *serviceEdit) checkLoadable(d txn.Direction) error {
	restartsWorkingContainerd := s.unit == containerdUnit && s.restartsRuntime() && s.before[runtime].ok()
	switch {
	case s.unit == kubeletUnit && s.before[kubelet].ok():
		return s.checkParses(cmdline.Values(s.kubeletSetup().args(d))["config"], isKubeletConfig)
	case restartsWorkingContainerd && !slices.Contains(s.configs, containerdConfig):
		return s.checkParses(containerdConfig, isTOML)
	}
	return nil
}

func isKubeletConfig(text []byte) bool { return len(filesettings.OfDocument(text)) > 0 }

func isTOML(text []byte) bool {
	_, err := content.TOMLKeys(text)
	return err == nil
}

// checkParses refuses a restart with an invalid configuration file. file may be "".
func (s *serviceEdit) checkParses(file string, isValid func([]byte) bool) error {
	if file == "" {
		return nil
	}
	text, err := s.node.read(file)
	if err != nil || isValid(text) {
		return err
	}
	return usererr.Hint(fmt.Errorf("%s would not survive a restart: %s is missing or cannot be parsed", s.unit, file),
		"correct that file first")
}

func (s *serviceEdit) checkStart(v view, d txn.Direction) error {
	var dir string
	if s.args != nil {
		dir = s.kubeletSetup().value(d, "staticPodPath")
	}
	// A service that runs may still fail to start pods, which its edit is meant to repair.
	startsStopped := d == txn.Forward || s.revivesReader(v, d)
	return errors.Join(s.checkStaticPods(v, dir, startsStopped), s.checkRuntime(v, d))
}

// activate makes systemd run the service with the content of a direction.
func (s *serviceEdit) activate(ctx context.Context, v view, d txn.Direction) error {
	if s.editsOnlyNetwork() {
		return nil
	}
	n := s.node
	if args, isKnown := s.args[d]; isKnown {
		n.setKubeletArgs(args)
		n.manifests = path.Clean(cmp.Or(s.kubeletSetup().value(d, "staticPodPath"), n.manifests))
	}
	if _, err := n.systemctl(ctx, "daemon-reload"); err != nil {
		return err
	}
	err := n.restartUnit(ctx, s.unit)
	failedBeforeToo := d == txn.Back && !s.wasHealthy(s.readers(v)[0])
	switch {
	case err == nil, failedBeforeToo:
		return nil
	case s.isRuntime():
		return fmt.Errorf("%w%s", err, prefixed("; last error: ", errorIn(n.unitLog(ctx, s.unit))))
	}
	return err
}

func (s *serviceEdit) verify(ctx context.Context, d txn.Direction) error {
	return s.verifyRestart(ctx, d, expectation{waitsFor: s.kubeletWaitsForRuntime})
}

var runtimeUnreachable = lazyregexp.New(`validate service connection|validate CRI|container runtime`)

// kubeletWaitsForRuntime explains why the edited kubelet cannot be healthy yet, if the runtime was down before the edit
// and still is.
func (s *serviceEdit) kubeletWaitsForRuntime(ctx context.Context, v view) string {
	bothWereDown := !s.before[kubelet].ok() && !s.before[runtime].ok()
	if s.unit != kubeletUnit || !bothWereDown || v[runtime].ok() {
		return ""
	}
	if !runtimeUnreachable().MatchString(errorIn(s.node.kubeletLog(ctx))) {
		return ""
	}
	return "the kubelet has the new settings, " +
		"but cannot run without the container runtime, which was down before the edit"
}

// exerciseNeeds makes the node show that it runs pods, because no table covers a unit's settings.
func (s *serviceEdit) exerciseNeeds(view, txn.Direction) exerciseNeeds {
	return exerciseNeeds{isRepair: true, repaired: host.Kubelet}
}
