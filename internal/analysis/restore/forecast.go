package restore

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/filesettings"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// A Risk is a change that has a hazard in the table of settings.
type Risk struct {
	setup.Change
	setup.Hazard
}

// RisksAgainstDefaults judges the content that replaces an unloadable file, if nothing shows what its program last ran with.
// It leaves out the guards that need an earlier value, and those that every file of kubeadm would fail.
// settings are those of next, and minor is the kubelet's version or 0.
func RisksAgainstDefaults(program condition.Program, minor int, settings filesettings.Values, present, next []byte) (risks []Risk) {
	for _, change := range filesettings.Changes(filesettings.Values{}, settings) {
		change.Minor = minor
		r := Risk{change, setup.HazardOf(program, change)}
		isSetByKubeadm := change.Setting == "cgroupDriver" || change.Setting == "containerRuntimeEndpoint"
		if r.Harm == setup.Harmless || isSetByKubeadm {
			continue
		}
		switch {
		case r.Guard == setup.Drained || r.IsOfFirstUse:
			// The program has probably run with the other lines, and all pods are evicted if a kubelet stays down.
			if !correctsLineOf(change.Setting, present, next) {
				r.Guard = setup.Warn
				r.Effect += ", unless it was in effect before"
			}
			risks = append(risks, r)
		case slices.Contains([]setup.Guard{setup.Refuse, setup.UnusedPath, setup.NodesReady, setup.SameStaticPods, setup.TrustsAPIServer}, r.Guard):
			risks = append(risks, r)
		}
	}
	return risks
}

// correctsLineOf reports whether the present file has a setting, and the next content changes its line.
func correctsLineOf(setting string, present, next []byte) bool {
	key := setting[strings.LastIndexByte(setting, '.')+1:]
	kept := strings.Split(string(next), "\n")
	return slices.ContainsFunc(strings.Split(string(present), "\n"), func(line string) bool {
		return setup.HasWord(line, key) && !slices.Contains(kept, line)
	})
}

// ErrorNames reports whether the kubelet's error names a setting or its present value.
func ErrorNames(message string, change setup.Change) bool {
	field := change.Setting[strings.LastIndexByte(change.Setting, '.')+1:]
	words := []string{field, setup.Phrase(field)}
	if _, isNumber := setup.Magnitude(change.From); !isNumber && change.From != "true" && change.From != "false" {
		words = append(words, strings.TrimPrefix(change.From, "unix://"))
	}
	return slices.ContainsFunc(words, func(word string) bool { return setup.HasWord(strings.ToLower(message), strings.ToLower(word)) })
}

// NeedsDrain reports whether a change is refused while a pod of the node has something to lose. It is not if the kubelet exits
// with an error about that setting, because all pods are evicted without the repair.
func (r Risk) NeedsDrain(kubeletError string) bool {
	return r.Harm != setup.Harmless && r.Guard == setup.Drained && !ErrorNames(kubeletError, r.Change)
}

// Forecast says what the guards of the settings will make of a new content. It passes those that need a running cluster.
func (r Request) Forecast(next []byte) (f host.Forecast) {
	// The edit compares the repair of a manifest with the mirror pod, which has probably run with the lines that stay.
	mayHaveMirror := r.Type == host.ManifestFile && r.Role != host.Etcd && !IsLoadable(r.Type, r.Present)
	for _, risk := range r.risks(next) {
		overwrites := risk.Guard == setup.UnusedPath && r.IsPathInUse != nil && r.IsPathInUse(risk.Change)
		isRefused := risk.IsAlwaysRefused() || overwrites
		switch {
		case !isRefused:
			f.NeedsDrain = f.NeedsDrain || risk.NeedsDrain(r.Error)
		case !mayHaveMirror:
			f.IsRefused = true
		case correctsLineOf(risk.Setting, r.Present, next):
			f.Unproven = strings.TrimSpace(f.Unproven + " " + risk.Setting)
		}
	}
	return f
}

// risks returns those of replacing the present content of a manifest or of the kubelet's configuration.
func (r Request) risks(next []byte) (risks []Risk) {
	program := condition.Program(r.Role)
	present := r.settingsOf(r.Present)
	if len(present) == 0 {
		return RisksAgainstDefaults(program, 0, r.settingsOf(next), r.Present, next)
	}
	for _, change := range filesettings.Changes(present, r.settingsOf(next)) {
		if hazard := setup.HazardOf(program, change); hazard.Harm != setup.Harmless {
			risks = append(risks, Risk{change, hazard})
		}
	}
	return risks
}

// settingsOf returns nil for a text that cannot be loaded, and for a type of file that the table of settings does not describe.
func (r Request) settingsOf(text []byte) filesettings.Values {
	if r.Type == host.KubeletFile {
		return filesettings.OfDocument(text)
	}
	if pod, _ := content.ParsePod(text); r.Type == host.ManifestFile && IsLoadable(r.Type, text) {
		return filesettings.OfPod(pod)
	}
	return nil
}
