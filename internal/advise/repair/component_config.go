package repair

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/placement"
	"github.com/ktriage/ktriage/internal/edit"
)

// A stableVersion is the apiVersion of a configuration file, with the removed ones whose fields it has kept.
type stableVersion struct {
	name     string
	since    int // the first minor version of Kubernetes that reads it
	replaces []string
}

// Sources: https://kubernetes.io/docs/reference/scheduling/config/#scheduler-configuration-migrations, and the type Policy
// in k8s.io/apiserver/pkg/apis/audit.
var stableVersions = map[host.Role]stableVersion{
	host.Scheduler: {"kubescheduler.config.k8s.io/v1", 25, []string{"kubescheduler.config.k8s.io/v1beta2", "kubescheduler.config.k8s.io/v1beta3"}},
	host.APIServer: {"audit.k8s.io/v1", 12, []string{"audit.k8s.io/v1alpha1", "audit.k8s.io/v1beta1"}},
}

// ComponentConfig returns the edit of a component's configuration file that repairs a finding, if one is known.
// Unlike the removal of the flag that names the file, it keeps the file's other settings.
func ComponentConfig(s *collectors.Snapshot, f checks.Finding, of Subject) []checks.Remedy {
	if slices.Contains(f.Values(condition.MissingProfile), corev1.DefaultSchedulerName) {
		return addDefaultProfile(s)
	}
	rejected := cmp.Or(f.Values(condition.RejectedAPI)...)
	stable := stableVersions[host.Role(of.Component)]
	if !slices.Contains(stable.replaces, rejected) {
		return nil
	}
	p, found := find(pods(s), of)
	if !found || p.minor() < stable.since {
		return nil
	}
	p.healthy = false // it has logged that it cannot start
	return p.editConfig("change the apiVersion from "+rejected+" to "+stable.name, edit.Change{Op: edit.Set, Name: "apiVersion", Value: stable.name})
}

// addDefaultProfile covers all schedulers that lack the profile, or none. One that was left out would fail once it leads.
func addDefaultProfile(s *collectors.Snapshot) (remedies []checks.Remedy) {
	answers, _ := placement.Profiles.Answers(s)
	all := pods(s)
	for _, a := range answers {
		if _, has := a.Value[corev1.DefaultSchedulerName]; has {
			continue
		}
		p, found := find(all, Subject{Component: string(host.Scheduler), Node: a.Target.Name})
		switch own := p.editConfig(changeForDefaultProfile(slices.Sorted(maps.Keys(a.Value)))); {
		case a.Gap != nil, !found, len(own) == 0:
			return nil
		case len(remedies) == 0:
			remedies = own
		case own[0].Title == remedies[0].Title:
			remedies[0].On += "," + p.node
		default:
			return nil
		}
	}
	for i := range remedies {
		remedies[i].Unless = "another scheduler is meant to serve the name " + corev1.DefaultSchedulerName
	}
	return remedies
}

// changeForDefaultProfile renames a profile only if its name is misspelled. Pods may ask for one such as default-scheduler-2.
func changeForDefaultProfile(present []string) (title string, _ edit.Change) {
	const name = corev1.DefaultSchedulerName
	if len(present) == 1 && typo(present[0], name) && !strings.Contains(present[0], name) && plain(present[0]) {
		path := "profiles[schedulerName=" + present[0] + "].schedulerName"
		return "rename the profile " + present[0] + " to " + name, edit.Change{Op: edit.Set, Name: path, Value: name}
	}
	return "add the profile " + name, edit.Change{Op: edit.Append, Name: "profiles", Value: "schedulerName: " + name}
}

func (p faultyPod) editConfig(title string, change edit.Change) []checks.Remedy {
	file := p.flags[edit.ConfigFlags[host.Role(p.component)]]
	if !plain(file) || p.name != p.component {
		return nil
	}
	r := p.edit(title + " in " + file)
	r.Action = &edit.File{Kind: edit.ComponentConfig, Name: p.name, Changes: []edit.Change{change}}
	return []checks.Remedy{r}
}
