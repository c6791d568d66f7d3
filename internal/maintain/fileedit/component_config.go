package fileedit

import (
	"context"
	"fmt"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/kube/cmdline"
	"github.com/ktriage/ktriage/internal/maintain/txn"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// A componentConfigEdit replaces a file that a flag of a static pod names, such as an audit policy.
type componentConfigEdit struct {
	documentEdit
	flag string // that names the file
}

func (c *componentConfigEdit) target(f *edit.File) string { return f.Changes[0].Name }

func (c *componentConfigEdit) plan(_ context.Context, f *edit.File) error {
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
	c.Entry.Program = f.Name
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
			return c.checkStoreBeforeStart(ctx, c.node.storeOf(reader.pod))
		}
	}
	return h
}
