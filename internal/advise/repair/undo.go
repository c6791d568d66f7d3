package repair

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/advise/edit"
	"github.com/ktriage/ktriage/internal/judge/origin/sibling"
	"github.com/ktriage/ktriage/internal/model/entity"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// Undo returns the remedy that takes a change back on all of its nodes. Where the good value is unknown, it opens an editor.
func Undo(l *entity.List, x sibling.Change) checks.Remedy {
	var r checks.Remedy
	if x.Aspect == sibling.KubeletConfig {
		r = undoKubelet(x)
	} else if p, ok := find(podsOf(l), Subject{Component: string(x.Program), Node: x.Nodes[0]}); ok {
		r = p.undo(x)
	}
	if r.Title == "" {
		r = byHand(x)
	}
	r.On = strings.Join(x.Nodes, ",")
	return r
}

// restoring names a change and the source of its good value.
func restoring(x sibling.Change) string {
	source := "as on " + x.Siblings[0]
	if x.Siblings[0] == sibling.Kubeadm {
		source = "as kubeadm does"
	}
	switch {
	case x.Others == "":
		return "remove " + x.Name
	case x.Others == sibling.IsSet:
		return fmt.Sprintf("set %s, %s", x.Name, source)
	case x.Aspect == sibling.MountPaths:
		return fmt.Sprintf("mount %s, %s", x.Name, source)
	case x.Aspect == sibling.Flags:
		return fmt.Sprintf("set %s=%s, %s", x.Name, x.Others, source)
	}
	return fmt.Sprintf("set %s to %s, %s", x.Name, x.Others, source)
}

func (p patient) undo(x sibling.Change) checks.Remedy {
	name := strings.TrimPrefix(x.Name, "--")
	switch {
	case x.Aspect != sibling.Flags || !plain(name):
		return checks.Remedy{}
	case x.Others == "":
		r := p.edit(restoring(x), removeFlag(name))
		r.Unless = "it was added for a reason that still holds"
		return r
	case !plain(x.Others), ownValue().MatchString(name) && x.Siblings[0] != sibling.Kubeadm, strings.HasSuffix(name, "-dir"):
		return checks.Remedy{}
	}
	r := p.edit(restoring(x), setFlag(name, x.Others))
	switch {
	case x.Edit != setup.Removed && stateful(name):
		r = borrowing(name, r)
	case x.Edit != setup.Removed || x.Siblings[0] == sibling.Kubeadm && defaultFiles(p.component)[name] == "":
		r.Unless = "it was changed for a reason that still holds"
	}
	return r
}

func undoKubelet(x sibling.Change) checks.Remedy {
	change := edit.Change{Op: edit.Set, Name: x.Name, Value: x.Others}
	switch {
	case !plain(x.Name) || strings.Contains(x.Name, "eviction") || x.Others != "" && !plain(strings.Trim(x.Others, "[]")):
		return checks.Remedy{}
	case x.Others == "":
		change = edit.Change{Op: edit.Remove, Name: x.Name}
	}
	return checks.Remedy{
		Title: restoring(x), Action: &edit.File{Kind: edit.KubeletConfig, Changes: []edit.Change{change}},
		Unless: "it was changed for a reason that still holds",
		Risk:   checks.Disruptive, Effect: effect.StartPods, Cost: effect.Cost{Undo: effect.Journal},
	}
}

func byHand(x sibling.Change) checks.Remedy {
	r := checks.Remedy{Title: "undo the change", Command: "vi {file}", Where: effect.Node, Risk: checks.Disruptive, Effect: effect.EditManifest}
	if x.Edit != setup.Touched {
		r.Title = restoring(x)
	}
	if name := strings.TrimPrefix(x.Name, "--"); x.Aspect == sibling.HostPaths || strings.HasSuffix(name, "-dir") || stateful(cmp.Or(x.Flag, name)) {
		r.Unless = "data or credentials that were written since depend on the present value"
	}
	switch {
	case x.Aspect == sibling.Files && x.Flag != "":
		r.Title, r.Command = fmt.Sprintf("restore {file}, and restart %s", x.Program), ""
	case x.Program == condition.Kubelet && x.File == "":
		r.Title, r.Command, r.Effect = r.Title+", and restart the kubelet", "", effect.StartPods
	case x.Program == condition.Kubelet:
		r.Title, r.Command, r.Effect = r.Title+", and restart the kubelet", "vi {file} && systemctl restart kubelet", effect.StartPods
	case x.File == "":
		r.Command = "vi {etc manifests/{component}.yaml}"
	case !strings.Contains(x.File, "/manifests/"):
		r.Title, r.Command = fmt.Sprintf("restore {file}, and restart %s", x.Program), ""
	}
	return r
}
