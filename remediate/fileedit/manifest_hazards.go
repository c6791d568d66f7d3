package fileedit

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/filesettings"
	"github.com/ktriage/ktriage/internal/analysis/restore"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/live/cri"
	"github.com/ktriage/ktriage/internal/live/unusedpath"
	"github.com/ktriage/ktriage/internal/model/safety"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate/txn"
)

func (m *manifestEdit) hazards(d txn.Direction) hazards {
	from := m.comparedPod(!d)
	to := m.comparedPod(d)
	h := hazards{
		implied:      m.impliedChanges(d),
		lacksLastRun: m.mirror == nil && m.replacesUnloadable(d),
		settings:     m.settings(d),
		checkRestart: func(ctx context.Context) error { return m.checkRestart(ctx, d) },
		guards: guardFuncs{
			setup.SameStore: func(ctx context.Context, _ setup.Change) error {
				return m.checkSameStore(ctx, from, to, d)
			},
			setup.KeepsKeys: func(ctx context.Context, _ setup.Change) error {
				return m.checkKeepsKeys(ctx, from, to)
			},
			setup.TrustsAPIServer: func(context.Context, setup.Change) error {
				return m.checkTrustsAPIServer(d)
			},
			setup.UnusedPath: func(_ context.Context, change setup.Change) error {
				return withPathHint(unusedpath.CheckFile(to, change.Setting, m.node.resolve))
			},
		},
	}
	if from != nil && to != nil {
		h.limits = slices.Concat(m.quotaLimit(from, to), m.memoryLimit(from, to), m.requestLimits(from, to))
	}
	return h
}

// replacesUnloadable reports whether a write replaces a manifest with which nothing can have run.
func (m *manifestEdit) replacesUnloadable(d txn.Direction) bool {
	return d == txn.Forward && !restore.IsLoadable(host.ManifestFile, m.effective(txn.Back))
}

// comparedPod returns the pod that the guards compare. The mirror pod, or else the text without its tabs, stands in for
// a manifest that cannot be loaded.
func (m *manifestEdit) comparedPod(d txn.Direction) *content.Pod {
	if d == txn.Back && m.mirror != nil && m.replacesUnloadable(txn.Forward) {
		return m.mirror.Pod
	}
	return m.untabbedPod(d)
}

// impliedChanges returns the changes that a comparison of the two manifests' settings does not show.
func (m *manifestEdit) impliedChanges(d txn.Direction) []setup.Change {
	implied := m.changesThroughMounts(d)
	if m.mirror == nil || !m.replacesUnloadable(d) {
		return implied
	}
	shown := m.changes(d)
	for _, change := range filesettings.Changes(filesettings.OfPod(m.mirror.Pod), m.settings(d)) {
		if !slices.Contains(shown, change) && !slices.Contains(implied, change) {
			implied = append(implied, change)
		}
	}
	return implied
}

// changesThroughMounts returns the flags that keep their text, but name another file because a mount changes.
func (m *manifestEdit) changesThroughMounts(d txn.Direction) (changes []setup.Change) {
	from := m.pod(!d)
	to := m.pod(d)
	if from == nil || to == nil || m.isPutBack() {
		return nil
	}
	before := filesettings.Flags(from)
	after := filesettings.Flags(to)
	for _, flag := range slices.Sorted(maps.Keys(before)) {
		if value := before[flag]; value == after[flag] && from.OnNode(value) != to.OnNode(value) {
			changes = append(changes, setup.Change{
				Setting: "--" + flag,
				From:    cmp.Or(from.OnNode(value), setup.Empty),
				To:      to.OnNode(value),
			})
		}
	}
	return changes
}

// checkRestart refuses a new pod that loses something whichever setting changes.
func (m *manifestEdit) checkRestart(ctx context.Context, d txn.Direction) error {
	if err := m.checkRoomForQuota(ctx, d); err != nil {
		return err
	}
	in := m.before[m.podName]
	isRepair := d == txn.Forward && (!in.ok() || m.pod(txn.Back) == nil)
	if isRepair && m.before.role(m.podName) == host.APIServer {
		if m.replacesUnloadable(d) {
			if err := m.checkReadsSecrets(ctx, m.pod(d)); err != nil {
				return err
			}
		}
		return m.checkStoreBeforeStart(ctx, m.node.storeOf(m.pod(d)), safety.Data)
	}
	if in.running && !same(m.pod(d), m.pod(!d)) {
		return m.checkLocalData(ctx)
	}
	return nil
}

// checkLocalData refuses to replace a static pod that keeps data in itself. A changed manifest is a new pod with new
// emptyDir volumes.
func (m *manifestEdit) checkLocalData(ctx context.Context) error {
	const hint = "move that data to a hostPath volume first"
	running := m.before[m.podName]
	if keepsDataInContainer(running.pod) && !m.usesData {
		const text = "the data directory of %s is not on a hostPath volume, so a new pod would start without it"
		return usererr.Hint(fmt.Errorf(text, m.podName), hint)
	}
	if running.pod.Role() != "" {
		return nil
	}
	sandboxes, err := m.node.sandboxes(ctx)
	if err != nil {
		return m.cannotTell(safety.Unknown{
			Subject: "the content of the pod's emptyDir volumes", Cause: err, Cost: safety.Data,
			Worst: "a new pod would lose it", Access: runtimeAccess,
		})
	}
	i := slices.IndexFunc(sandboxes, func(s cri.Sandbox) bool { return s.ID == running.sandbox })
	if i < 0 {
		return nil
	}
	if volumes := m.node.usedEmptyDirs(sandboxes[i].UID); len(volumes) > 0 {
		const text = "a new pod of %s would lose the files in the emptyDir volume %s"
		return usererr.Hint(fmt.Errorf(text, m.podName, strings.Join(volumes, ", ")), hint)
	}
	return nil
}
