package restore

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/filesettings"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// A replacement is the present and the new content of a file.
type replacement struct {
	fileType      host.FileType
	before, after []byte
}

// checkKept refuses a new content that loses a version, a protection, or a setting on which data may depend.
func (r Request) checkKept(text []byte) error {
	change := replacement{fileType: r.Type, before: r.Present, after: text}
	// The last line of a truncated file has only a part of its value.
	last := bytes.LastIndexByte(r.Present, '\n') + 1
	if last < len(r.Present) && bytes.Contains(text, r.Present[last:]) {
		change.before = r.Present[:last]
	}
	switch r.Type {
	case host.KubeletFile:
		return cmp.Or(checkKeptKubeletSettings(change), checkKeptProtection(change))
	case host.RuntimeFile:
		return checkKeptStorage(change)
	case host.ManifestFile:
		if old, _ := content.ParsePod(change.before); IsLoadable(r.Type, change.before) {
			return checkKeptPod(old, text)
		}
		pod, err := content.ParsePod(text)
		if err != nil {
			return err
		}
		return cmp.Or(checkKeptFlags(change.before, pod), checkKeptVersion(change.before, pod))
	}
	return nil
}

// checkKeptPod compares a manifest with the pod that it replaces.
func checkKeptPod(old *content.Pod, text []byte) error {
	pod, err := content.ParsePod(text)
	if err != nil {
		return err
	}
	for _, change := range filesettings.Changes(filesettings.OfPod(old), filesettings.OfPod(pod)) {
		if err := checkRevertible(condition.Program(pod.Role()), change, pod.Flag); err != nil {
			return err
		}
	}
	return checkImage(old.Container().Image, pod.Container().Image)
}

// checkImage refuses a downgrade, and any change of the minor version.
func checkImage(from, to string) error {
	minor := kube.ImageMinor(from)
	if setup.IsDowngrade(from, to) || (minor != 0 && minor != kube.ImageMinor(to)) {
		return fmt.Errorf("it has the image %s, and the new content has %s", from, to)
	}
	return nil
}

var imageLine = lazyregexp.New(`(?m)^[^#\n]*\bimage: *["']?([^\s"']+)`)

// checkKeptVersion finds the image in the text of a broken manifest.
func checkKeptVersion(present []byte, pod *content.Pod) error {
	image := pod.Container().Image
	name, _, _ := strings.Cut(path.Base(image), ":")
	for _, m := range imageLine().FindAllStringSubmatch(string(present), -1) {
		if err := checkImage(m[1], image); err != nil && strings.HasPrefix(path.Base(m[1]), name+":") {
			return err
		}
	}
	return nil
}

var flagWithValue = lazyregexp.New(`(?m)^[^#\n]*?--([\w-]+)=([^\s"']+)`)

// checkKeptFlags compares a copy with the flags in the text of a broken manifest. It refuses a difference on which data or
// credentials may depend, or that would open the cluster.
func checkKeptFlags(broken []byte, copied *content.Pod) error {
	program := condition.Program(copied.Role())
	for _, m := range flagWithValue().FindAllStringSubmatch(string(broken), -1) {
		change := setup.Change{Setting: "--" + m[1], From: m[2], To: copied.Flag(m[1])}
		isRepeated := slices.Contains(copied.Args(), change.Setting+"="+change.From)
		isKept := change.To == change.From || isRepeated || slices.Contains(strings.Split(change.To, ","), change.From)
		if err := checkRevertible(program, change, copied.Flag); err != nil && !isKept {
			return err
		}
	}
	return nil
}

// checkRevertible refuses the change of a flag that another version of a manifest makes. flag returns that version's flags.
func checkRevertible(program condition.Program, change setup.Change, flag func(name string) string) error {
	difference := fmt.Sprintf("it lacks %s=%s", change.Setting, change.From)
	if change.From == "" {
		difference = "it adds " + change.Setting
	}
	switch dependents := setup.DependencyOf(program, change).Dependents; {
	case dependents != "" && change.From != "":
		return fmt.Errorf("%s, and %s may depend on it", difference, dependents)
	case setup.Opens(program, change, flag):
		return fmt.Errorf("%s, which would leave the cluster less protected", difference)
	case setup.ProtectionLost(program, change) != "":
		return fmt.Errorf("%s, so the cluster would lose %s", difference, setup.ProtectionLost(program, change))
	}
	return nil
}

var (
	yamlScalar = lazyregexp.New(`(?m)^[ \t]*(\w+)[:= ]+["'\[]?([^\s"'#:]\S*?)["']?(?: +#.*)?[ \r]*$`)
	tomlScalar = lazyregexp.New(`(?m)^[ \t]*(\w+) *= *["']?([^\s"'#]+)`)
)

// lostSettings compares the two contents line by line, because the guards cannot parse an invalid file. It returns the
// keys whose value in that file the new content lacks.
func lostSettings(r replacement, scalars func(text string, n int) [][]string) (lost []setup.Change) {
	if content.IsValid(r.fileType, r.before) {
		return nil
	}
	kept := scalars(string(r.after), -1)
	for _, m := range scalars(string(r.before), -1) {
		change := setup.Change{Setting: m[1], From: m[2]}
		for _, k := range kept {
			if k[1] == change.Setting && change.To != change.From {
				change.To = k[2]
			}
		}
		if change.To != change.From {
			lost = append(lost, change)
		}
	}
	return lost
}

// checkKeptStorage refuses to cut the runtime off from the directories or the snapshotter that an invalid file names.
func checkKeptStorage(r replacement) error {
	for _, change := range lostSettings(r, tomlScalar().FindAllStringSubmatch) {
		isDefault := change.To == "" && change.From == StorageValue(change.Setting, nil)
		if content.IsStorageKey(change.Setting) && !isDefault && !(change.To == "" && change.From == defaultSnapshotter) {
			return fmt.Errorf("the new content lacks %s = %q, on which the data of existing containers may depend", change.Setting, change.From)
		}
	}
	return nil
}

const defaultSnapshotter = "overlayfs"

// checkKeptKubeletSettings refuses to lose a setting of an invalid file if that could harm the node's pods.
func checkKeptKubeletSettings(r replacement) error {
	for _, change := range lostSettings(r, yamlScalar().FindAllStringSubmatch) {
		hazard := setup.HazardOf(condition.Kubelet, change)
		if hazard.Harm != setup.Harmless && hazard.Guard != setup.Warn && hazard.Guard != setup.FitsUse { // the node measures its use
			return fmt.Errorf("the new content lacks %s: %s, and that change can harm the node's pods", change.Setting, change.From)
		}
	}
	return nil
}

// WeakensKubelet reports whether a change opens the kubelet, or gives up one of its protections.
func WeakensKubelet(change setup.Change) bool {
	return setup.Opens(condition.Kubelet, change, func(string) string { return "" }) || setup.ProtectionLost(condition.Kubelet, change) != ""
}

// checkKeptProtection refuses a configuration that opens the kubelet further than the present one. If that cannot be parsed,
// its text is searched for the field and the value without their spaces, as in anonymous:enabled:true.
func checkKeptProtection(r replacement) error {
	present, next := filesettings.OfDocument(r.before), filesettings.OfDocument(r.after)
	lost := lostSettings(r, yamlScalar().FindAllStringSubmatch)
	if present != nil {
		lost = filesettings.Changes(present, next)
	}
	for _, change := range lost {
		if protection := setup.ProtectionLost(condition.Kubelet, change); protection != "" && change.From != "" {
			return fmt.Errorf("the new content lacks %s: %s, so the node would lose %s", change.Setting, change.From, protection)
		}
	}
	text := strings.NewReplacer(`"`, "", "'", "").Replace(strings.Join(strings.Fields(string(r.before)), ""))
	for _, name := range slices.Sorted(maps.Keys(next)) {
		keys := strings.Split(name, ".")
		isInText := strings.Contains(text, strings.Join(keys[max(len(keys)-2, 0):], ":")+":"+next[name])
		isKept := text == "" || present[name] == next[name] || (present == nil && isInText)
		if !isKept && WeakensKubelet(setup.Change{Setting: name, From: present[name], To: next[name]}) {
			return fmt.Errorf("the new content has %s: %s, which would leave the kubelet less protected", name, next[name])
		}
	}
	return nil
}

// StorageValue returns the value that containerd uses for a storage key. value is nil if the key is absent.
func StorageValue(key string, value any) string {
	if value != nil {
		return fmt.Sprint(value)
	}
	return map[string]string{"root": "/var/lib/containerd", "state": "/run/containerd"}[key]
}
