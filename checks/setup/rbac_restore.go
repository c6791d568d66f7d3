package setup

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/analysis/defaults"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/ownership"
)

// restoreTogether gives the differences of the default RBAC policy one repair, if there are several. That repair
// covers only what the control plane needs, because any other difference may be deliberate.
func restoreTogether(differences []difference, history healthy.History) {
	var lost []*difference
	for i := range differences {
		d := &differences[i]
		d.identify()
		switch {
		case d.hold != "":
		case d.recordedIn(history) != nil && !d.dangling: // the last healthy run had it too
		case d.Needed, d.dangling, isOfController(d):
			lost = append(lost, d)
		}
	}
	if len(lost) < 2 {
		return
	}
	var names []string
	missing := map[string]int{} // by kind
	for _, d := range lost {
		name := edit.RBACName(d.ref.Kind, d.ref.Name)
		if isOfController(d) && coversControllers(lost, differences, d.ref.Kind) {
			name = edit.RBACName(d.ref.Kind, defaults.ControllerPrefix+"*")
		}
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
		if d.object == nil {
			missing[d.ref.Kind]++
		}
	}
	action := &edit.RBACDefaults{Names: names, Sample: ownedAmong(lost)}
	title := fmt.Sprintf("restore the %d default roles and bindings that are missing or incomplete", len(lost))
	if kind := lost[0].ref.Kind; missing[kind] == len(lost) {
		title = fmt.Sprintf("create the %d missing default %ss again", len(lost), kind)
	}
	for _, d := range lost {
		d.sharedRepair = []checks.Remedy{restoreDefaults(title, action)}
		if count := missing[d.ref.Kind]; d.object == nil && count > 1 {
			d.headline = fmt.Sprintf("is one of %d default %ss that do not exist", count, d.ref.Kind)
		}
	}
}

// ownedAmong returns the change of a role or binding that has an owner, or nil. Helm comes last, because it reverts nothing by itself.
func ownedAmong(lost []*difference) (sample *edit.Object) {
	for _, d := range lost {
		if d.object == nil {
			continue
		}
		field := "rules"
		if strings.HasSuffix(d.ref.Kind, "Binding") {
			field = "subjects"
		}
		if owner := ownership.Of(d.object); owner.Tool != "" && (sample == nil || sample.Owner.Tool == ownership.Helm) {
			sample = edit.NewSample(strings.ToLower(d.ref.Kind), d.ref.Namespace, d.ref.Name, owner, field, "a list that includes the defaults")
		}
	}
	return sample
}

func isOfController(d *difference) bool {
	return strings.HasPrefix(d.ref.Name, defaults.ControllerPrefix)
}

// mostNamedControllers keeps the command short.
const mostNamedControllers = 2

// coversControllers reports whether a pattern can stand for the controllers' objects of one kind: many are lost, and none
// differs on purpose.
func coversControllers(lost []*difference, differences []difference, kind string) bool {
	count := 0
	for i := range differences {
		d := &differences[i]
		if d.ref.Kind != kind || !isOfController(d) {
			continue
		}
		if !slices.Contains(lost, d) {
			return false
		}
		count++
	}
	return count > mostNamedControllers
}

// restoreDefaults needs no decision, because it only grants what a new cluster grants.
func restoreDefaults(title string, action *edit.RBACDefaults) checks.Remedy {
	return checks.Remedy{
		Title:  title,
		Action: action,
		Risk:   checks.Disruptive,
		Cost:   effect.Cost{Confined: true, Undo: effect.Journal},
	}
}
