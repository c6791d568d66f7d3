package fileedit

import (
	"context"
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/kube/cmdline"
	"github.com/ktriage/ktriage/internal/model/safety"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate/txn"
)

// A componentConfigEdit changes or replaces a file that a flag of a static pod names, such as an audit policy.
type componentConfigEdit struct {
	documentEdit
	flag string // that names the file
}

func (c *componentConfigEdit) target(f *edit.File) string {
	if hasOp(f, edit.Replace) {
		return f.Changes[0].Name
	}
	m, _ := c.node.found.Manifest(host.Role(f.Name))
	text, _ := c.node.read(m.Path) // plan reports the lack of a manifest
	if pod, _ := content.ParsePod(text); pod != nil {
		return pod.OnNode(pod.Flag(edit.ConfigFlags[m.Role]))
	}
	return ""
}

func (c *componentConfigEdit) plan(_ context.Context, f *edit.File) error {
	c.Entry.Program = f.Name
	if hasOp(f, edit.Replace) {
		return c.planWholeFile(f)
	}
	switch c.flag = edit.ConfigFlags[host.Role(f.Name)]; {
	case c.flag == "":
		return usererr.Usagef("expected kube-scheduler or kube-apiserver, not %q", f.Name)
	case c.Entry.Target == "":
		return fmt.Errorf("no manifest of %s on this node has --%s with a mounted file", f.Name, c.flag)
	}
	if err := c.planChanges(f); err != nil {
		return err
	}
	if c.addsDefaultProfile(txn.Back) {
		return usererr.Hint(errors.New("the scheduler would lose its default profile, so that ordinary pods would stay Pending"),
			"add --append 'profiles=schedulerName: "+corev1.DefaultSchedulerName+"'")
	}
	return nil
}

// addsDefaultProfile reports whether a scheduler serves ordinary pods only after a write.
func (c *componentConfigEdit) addsDefaultProfile(d txn.Direction) bool {
	return c.Entry.Program == string(host.Scheduler) && !hasDefaultProfile(c.effective(!d)) && hasDefaultProfile(c.effective(d))
}

// hasDefaultProfile reads a KubeSchedulerConfiguration. An empty list of profiles, and a sole one without a name, are the default.
func hasDefaultProfile(text []byte) bool {
	type profile struct{ SchedulerName string }
	var config struct{ Profiles []profile }
	if yaml.Unmarshal(text, &config) != nil {
		return false
	}
	isImplied := len(config.Profiles) == 0 || slices.Equal(config.Profiles, []profile{{}})
	return isImplied || slices.Contains(config.Profiles, profile{corev1.DefaultSchedulerName})
}

func (c *componentConfigEdit) planWholeFile(f *edit.File) error {
	r, err := c.planReplacement(f, host.Role(f.Name))
	if err != nil {
		return err
	}
	if r.fileType != host.ComponentFile {
		return refuseOtherFile(f, r)
	}
	c.flag = c.node.flagNaming(host.Role(f.Name), r.file)
	if c.flag == "" {
		return refuseReplacement(r, fmt.Errorf("no flag of %s names it as a configuration file", f.Name))
	}
	return c.addReplacement(f, r)
}

// flagNaming returns the flag of a component that names a file, or "". It leaves out the files on which data depends.
func (n *Node) flagNaming(component host.Role, file string) string {
	m, _ := n.found.Manifest(component)
	for _, flag := range cmdline.Effective(m.Args) {
		isItsFlag := host.IsInputFile(flag.Name, flag.Value) && m.OnHost(flag.Value) == file
		if isItsFlag && flag.Name != encryption && m.Role != host.Etcd {
			return flag.Name
		}
	}
	return ""
}

func (c *componentConfigEdit) save(r *record) { r.Flag = c.flag }

func (c *componentConfigEdit) load(r record) error {
	c.flag = r.Flag
	return nil
}

func (c *componentConfigEdit) changes(d txn.Direction) []setup.Change {
	return c.changeOfFlag(c.flag, d)
}

func (c *componentConfigEdit) hazards(d txn.Direction) (h hazards) {
	reader := c.before[c.Entry.Program]
	if d == txn.Forward && c.before.role(c.Entry.Program) == host.APIServer && !reader.ok() {
		h.checkRestart = func(ctx context.Context) error {
			return c.checkStoreBeforeStart(ctx, c.node.storeOf(reader.pod), safety.Data)
		}
	}
	return h
}
