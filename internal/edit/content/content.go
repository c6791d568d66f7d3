// Package content makes the changes of an edit in the text of a manifest, a kubeconfig, a kubelet configuration, a systemd
// unit, or the configuration of a container runtime or its network.
package content

import (
	"errors"
	"fmt"
	"net/url"
	"strconv"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/edit/field"
	"github.com/ktriage/ktriage/internal/edit/splice"
)

// Stat reports whether a path of the node is a directory, and fails if it does not exist.
type Stat func(path string) (dir bool, err error)

// Apply returns src with the changes made. Moving copies is the caller's part, and so is Untab, which comes first.
func Apply(kind edit.Kind, src []byte, changes []edit.Change, stat Stat) ([]byte, error) {
	for _, c := range changes {
		if c.Op == edit.RemoveCopy || c.Op == edit.DiscardRunning || c.Op == edit.Untab {
			continue
		}
		root, err := splice.Decode(src)
		if err != nil {
			return nil, err
		}
		d := &document{root: root}
		switch {
		case c.Op == edit.Set || c.Op == edit.Remove || c.Op == edit.Append:
			d.root, d.err = c.Apply(root)
		case kind == edit.Manifest:
			d.changePod(src, c, stat)
		case kind == edit.Kubeconfig && c.Op == edit.SetServer:
			d.setServer(c.Name)
		case kind == edit.KubeletConfig && c.Op == edit.Unset:
			d.restore(c.Name, c)
		case kind == edit.KubeletConfig && c.Op == edit.SetGate:
			d.set(fmt.Sprintf("featureGates[%q]", c.Name), d.gate(c))
		case kind == edit.KubeletConfig && c.Op == edit.RemoveGate:
			d.remove(fmt.Sprintf("featureGates[%q]", c.Name))
		default:
			d.fail("--%s does not apply to a %s", c.Op, kind)
		}
		if d.err != nil {
			return nil, d.err
		}
		if src, err = splice.Rewrite(src, d.root); err != nil {
			return nil, err
		}
	}
	return src, nil
}

// A document keeps its first error, and changes no more after it.
type document struct {
	root any
	err  error
}

func (d *document) fail(format string, args ...any) {
	if d.err == nil {
		d.err = fmt.Errorf(format, args...)
	}
}

func (d *document) at(path string, change func(field.Path) (any, error)) {
	var p field.Path
	if d.err == nil {
		p, d.err = field.Parse(path)
	}
	if d.err == nil {
		d.root, d.err = change(p)
	}
}

func (d *document) get(path string) (v any) {
	if p, err := field.Parse(path); err == nil {
		v, _ = p.Get(d.root) // nil stands for absent
	}
	return v
}

func (d *document) set(path string, v any) {
	d.at(path, func(p field.Path) (any, error) { return p.Set(d.root, v) })
}

func (d *document) add(path string, v any) {
	d.at(path, func(p field.Path) (any, error) { return p.Append(d.root, v) })
}

func (d *document) remove(path string) {
	if d.get(path) != nil {
		d.at(path, func(p field.Path) (any, error) { return p.Remove(d.root) })
	}
}

func (d *document) gate(c edit.Change) bool {
	on, err := strconv.ParseBool(c.Value)
	if err != nil {
		d.fail("the feature gate %s is true or false, not %q", c.Name, c.Value)
	}
	return on
}

func (d *document) setServer(server string) {
	if u, err := url.Parse(server); err != nil || u.Scheme != "https" || u.Hostname() == "" {
		d.fail("the server %q is not of the form https://HOST:PORT", server)
	}
	cluster := d.get(fmt.Sprintf("contexts[name=%v].context.cluster", d.get("current-context")))
	if cluster == nil {
		d.err = errors.Join(d.err, errors.New("it has no current context that names a cluster"))
	}
	d.set(fmt.Sprintf("clusters[name=%v].cluster.server", cluster), server)
}
