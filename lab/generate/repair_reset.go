package generate

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// configurationPaths are the files that the lab puts back after a repair. A backup or a recent modification time that one
// trial leaves there would help or mislead doctor in the next.
var configurationPaths = []string{
	"/etc/kubernetes", "/var/lib/kubelet/config.yaml*", "/var/lib/kubelet/kubeadm-flags.env*", "/etc/default/kubelet*", "/etc/cni",
	"/etc/containerd", "/etc/crictl.yaml", "/etc/systemd/system", "/usr/lib/systemd/system", "/etc/hosts", "/etc/resolv.conf", adminConfig,
}

func (b *Bench) saveConfiguration(ctx context.Context) (err error) {
	b.original = map[string]map[string]NodeFile{}
	for _, m := range b.lab.Nodes {
		if b.original[m.Name], err = readFiles(ctx, m, configurationPaths); err != nil {
			return err
		}
	}
	return nil
}

// prepare notes the state of the healthy cluster, for the lab and for the attempts that have a record.
func (b *Bench) prepare(ctx context.Context, attempts []*attempt) (*watch, error) {
	if err := b.prober.ensureBarePod(ctx); err != nil {
		return nil, fmt.Errorf("start the bare pod: %w", err)
	}
	w, err := b.prober.newWatch(ctx)
	if err != nil {
		return nil, err
	}
	for _, a := range attempts {
		if a.mode != WithRecord {
			continue
		}
		if err := b.record(ctx, a); err != nil {
			return nil, err
		}
	}
	return w, nil
}

// reset undoes a change and its repair. After an error, the cluster is not fit for another trial.
func (b *Bench) reset(ctx context.Context, c Change, broken Verdict) error {
	c.repaired, c.Nodes, c.Files, c.Restart = true, slices.Clone(c.Nodes), slices.Clone(c.Files), slices.Clone(c.Restart)
	if c.fault != nil {
		shell := b.shell(c.fault)
		shell.keepGoing = true
		if err := shell.run(ctx, c.fault.Undo); err != nil { // the repair may have done its work
			fmt.Fprintf(b.Log, "  undo: %v\n", err)
		}
		if broken.Failures[stepAddOns] != "" { // new pods have no back-off
			c.Recreate = []string{"tier!=control-plane"}
		}
	}
	lostInstance := broken.Failures[stepRead] != "" || broken.Failures[stepEveryInstance] != ""
	for _, m := range b.lab.Nodes {
		now, err := readFiles(ctx, m, configurationPaths)
		if err != nil {
			return err
		}
		edits := fileDrift(m.Name, b.original[m.Name], now)
		c.Files = append(c.Files, edits...)
		if needsRestart := len(edits) > 0 || c.fault != nil && lostInstance; needsRestart && !slices.Contains(c.Nodes, m.Name) {
			c.Nodes = append(c.Nodes, m.Name)
		}
		if slices.ContainsFunc(edits, func(e FileEdit) bool { return strings.Contains(e.Path, containerd) }) {
			c.Restart = append(c.Restart, containerd)
		}
	}
	if _, err := b.prober.barePodLosses(ctx); err != nil { // the probes must not wait for a pod that the undo script has removed
		return err
	}
	if err := b.undo(ctx, c, Trial{Verdict: broken}); err != nil {
		return err
	}
	now := Inventory{Nodes: b.inventory.Nodes}
	if err := now.readObjects(ctx, b.prober.root); err != nil {
		return err
	}
	if changed := objectDrift(b.inventory, now); len(changed) > 0 {
		return fmt.Errorf("these objects are not as they were: %s", strings.Join(changed, ", "))
	}
	return b.forget(ctx)
}

// fileDrift returns edits whose undoing gives a node its original files.
func fileDrift(node string, original, now map[string]NodeFile) []FileEdit {
	var edits []FileEdit
	for _, file := range slices.Sorted(maps.Keys(now)) {
		if _, existed := original[file]; !existed {
			edits = append(edits, FileEdit{Node: node, Path: file})
		}
	}
	for _, file := range slices.Sorted(maps.Keys(original)) {
		if was := original[file]; was != now[file] {
			edits = append(edits, FileEdit{Node: node, Path: file, Before: &was})
		}
	}
	return edits
}

// objectDrift names the roles, bindings and objects of kube-system that were added, removed or changed.
func objectDrift(original, now Inventory) []string {
	was, is := original.settings(), now.settings()
	all := maps.Clone(was)
	maps.Copy(all, is)
	return slices.DeleteFunc(slices.Sorted(maps.Keys(all)), func(name string) bool { return was[name] == is[name] })
}

// settings has what an administrator sets in each object, as JSON. A rolling restart does not change it.
func (inv Inventory) settings() map[string]string {
	all := map[string]string{}
	add := func(kind string, meta metav1.ObjectMeta, fields ...any) {
		text, _ := json.Marshal(fields) // they were read from JSON
		all[path.Join(kind, meta.Namespace, meta.Name)] = string(text)
	}
	for _, o := range inv.Roles {
		add("role", o.ObjectMeta, o.Rules)
	}
	for _, o := range inv.Bindings {
		add("binding", o.ObjectMeta, o.RoleRef, o.Subjects)
	}
	for _, o := range inv.Deployments {
		add("deployment", o.ObjectMeta, o.Spec.Replicas, o.Spec.Template.Spec)
	}
	for _, o := range inv.DaemonSets {
		add("daemonset", o.ObjectMeta, o.Spec.Template.Spec)
	}
	for _, o := range inv.Services {
		add("service", o.ObjectMeta, o.Spec)
	}
	for _, o := range inv.ConfigMaps {
		add("configmap", o.ObjectMeta, o.Data)
	}
	return all
}

// forget removes what would tell doctor about an earlier trial: ktriage's journal of edits, the systemd journal and Events.
func (b *Bench) forget(ctx context.Context) error {
	var errs []error
	for _, m := range append(slices.Clone(b.lab.Nodes), b.lab.Workstation) {
		errs = append(errs, m.Run(ctx, "rm -rf /var/lib/ktriage; journalctl --rotate; rm -f /var/log/journal/*/*@*"))
	}
	for _, ns := range []string{metav1.NamespaceSystem, metav1.NamespaceDefault, namespace} {
		errs = append(errs, b.prober.root.CoreV1().Events(ns).DeleteCollection(ctx, metav1.DeleteOptions{}, metav1.ListOptions{}))
	}
	return errors.Join(errs...)
}
