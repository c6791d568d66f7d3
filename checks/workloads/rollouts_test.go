package workloads

import (
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/rollout"
)

func TestAnOutdatedPodIsDeletedOnlyWhereThatHelps(t *testing.T) {
	const (
		remove = "delete pod --field-selector metadata.name=db-0 -l controller-revision-hash=db-old"
		patch  = "patch statefulset"
	)
	for name, tt := range map[string]struct {
		running, keepsOld bool
		want              []string
	}{
		"it waits for its next restart":         {false, false, []string{remove}},
		"it runs, and may replay its log":       {true, false, nil},
		"it would come back in its old version": {false, true, []string{patch, remove}},
	} {
		var w rollout.Wait
		w.Kind, w.Revision, w.KeepsOldRevision = "StatefulSet", "db-new", tt.keepsOld
		w.Pod = rollout.Pod{Name: "db-0", Revision: "db-old", State: rollout.Crashing, Running: tt.running}
		changes := slices.DeleteFunc(rolloutRemedies(w), func(r checks.Remedy) bool { return r.Risk == checks.ReadOnly })
		if !slices.EqualFunc(changes, tt.want, func(r checks.Remedy, part string) bool { return strings.Contains(r.Command, part) }) {
			t.Errorf("%s: got %+v, want %q", name, changes, tt.want)
		}
	}
}
