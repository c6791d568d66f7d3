package generate

import (
	"cmp"
	_ "embed"
	"slices"
	"strings"
)

// These tables list the settings that are edited through ktriage fix.
//
// A section starts with "[TARGET...]". A target is a program, or an object as RESOURCE/NAME.
// A row is "SETTING VALUE", and the seed picks one of the values that " | " separates.
// "VALUE & OTHER=VALUE" also changes a setting without which the program would reject the first.
// The value REMOVE removes the setting. The variables are those of [Inventory.variables].
// A setting of a ConfigMap is KEY:FIELD. In a Corefile, the field is the first word of the line that is replaced.
var (
	//go:embed edits/flags.txt
	flagTable string
	//go:embed edits/kubelet.txt
	kubeletTable string
	//go:embed edits/objects.txt
	objectTable string
)

const removeValue = "REMOVE"

// An Edit is one setting with the value that a seed has picked.
type Edit struct{ Target, Setting, Value string }

// ID is the same for every seed.
func (e Edit) ID() string { return e.Target + "/" + e.Setting }

func (e Edit) ofObject() bool { return strings.Contains(e.Target, "/") }

// editGroups take turns in a sample.
var editGroups = []string{"kube-apiserver", "kube-controller-manager", "kube-scheduler", "etcd", kubelet, string(AddOn)}

func (e Edit) group() string {
	if e.ofObject() {
		return string(AddOn)
	}
	return e.Target
}

type assignment struct{ setting, value string }

func (e Edit) assignments() []assignment {
	var all []assignment
	for i, part := range strings.Split(e.Value, " & ") {
		a := assignment{e.Setting, part}
		if i > 0 {
			a.setting, a.value, _ = strings.Cut(part, "=")
		}
		all = append(all, a)
	}
	return all
}

// edits returns one edit of every setting. The groups take turns until they are used up.
func (s Seed) edits() []Edit {
	var edits []Edit
	var targets []string
	for line := range strings.SplitSeq(flagTable+kubeletTable+objectTable, "\n") {
		switch {
		case line == "" || line[0] == '#':
		case line[0] == '[':
			targets = strings.Fields(strings.Trim(line, "[]"))
		default:
			setting, values, _ := strings.Cut(line, " ")
			for _, target := range targets {
				e := Edit{Target: target, Setting: setting}
				e.Value = pick(s, e.ID()+" value", strings.Split(values, " | "))
				edits = append(edits, e)
			}
		}
	}
	slices.SortFunc(edits, func(a, b Edit) int { return cmp.Compare(s.hash(a.ID()), s.hash(b.ID())) })
	position, taken := map[Edit]int{}, map[string]int{}
	for _, e := range edits {
		position[e] = taken[e.group()]*len(editGroups) + slices.Index(editGroups, e.group())
		taken[e.group()]++
	}
	slices.SortFunc(edits, func(a, b Edit) int { return cmp.Compare(position[a], position[b]) })
	return edits
}

// Sample lists the edits of a run through ktriage fix, in their order. It needs no cluster.
func (p *Plan) Sample() []Edit {
	edits := slices.DeleteFunc(p.Seed.edits(), func(e Edit) bool { return !p.Selects(e.ID()) })
	if p.Edits > 0 && p.Edits < len(edits) {
		return edits[:p.Edits]
	}
	return edits
}
