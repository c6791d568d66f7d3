package fileedit

import (
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/internal/analysis/filesettings"
	"github.com/ktriage/ktriage/internal/kube/cmdline"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate/txn"
)

// An override is a value that wins over the edited file.
type override struct{ source, value string }

// kubeletOverride finds what wins over a field of the kubelet's configuration: a flag, or else the last drop-in.
func (n *Node) kubeletOverride(args []string, field string) (o override, found bool) {
	flags := cmdline.Values(args)
	parent, key, _ := strings.Cut(field, ".")
	for _, flag := range slices.Sorted(maps.Keys(flags)) {
		source := "the kubelet's flag --" + flag + "=" + flags[flag]
		if setup.IsKubeletFlagOf(flag, field) {
			return override{source, flags[flag]}, true
		}
		if !setup.IsKubeletFlagOf(flag, parent) {
			continue
		}
		// A flag replaces a whole map, except that feature gates are merged.
		if value := mapFlagValue(flags[flag], key); value != "" || flag != "feature-gates" {
			return override{source, value}, true
		}
	}
	if dir := flags["config-dir"]; dir != "" {
		// The kubelet does not start if it cannot read them.
		_ = fs.WalkDir(os.DirFS(n.resolve(dir)), ".", func(name string, _ fs.DirEntry, err error) error {
			if file := path.Join(dir, name); err == nil && path.Ext(file) == ".conf" {
				text, _ := n.read(file)
				if value, isSet := filesettings.OfDocument(text)[field]; isSet {
					o = override{"the drop-in " + file, value}
					found = true
				}
			}
			return nil
		})
	}
	return o, found
}

// mapFlagValue reads a key of a flag such as cpu=1,memory=1Gi or memory.available<100Mi.
func mapFlagValue(flag, key string) (value string) {
	for pair := range strings.SplitSeq(flag, ",") {
		if k, v, _ := strings.Cut(strings.Replace(pair, "<", "=", 1), "="); strings.TrimSpace(k) == key {
			value = strings.TrimSpace(v)
		}
	}
	return value
}

// checkOverrides refuses a value that would have no effect. Removing one is allowed, and so is any repair of a program
// that is down: it may be unable to parse the value that it would ignore.
func (e *Edit) checkOverrides() error {
	for _, change := range e.kind.changes(txn.Forward) {
		source := e.kind.overriddenBy(change)
		if source != "" && change.To != "" && e.readersAreHealthy(e.before) {
			return usererr.Hint(fmt.Errorf("%s would have no effect: %s overrides it", change.Setting, source),
				"make the change there")
		}
	}
	return nil
}
