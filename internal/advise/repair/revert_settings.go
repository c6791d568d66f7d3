package repair

import (
	"fmt"
	"net"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	record "github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/kube"
)

// This file turns a changed setting into the edit that restores it. Each function returns nil if it would have to guess.

// isExact reports whether the good value of a change can be written to its file as it is.
func isExact(x drift.Drift) bool {
	isStandIn := x.Theirs || x.Good.State == drift.Unread || record.IsRedacted(x.Setting+" "+x.Good.Text) || record.IsDigest(x.Good.Text)
	return !isStandIn && command.Printable(x.Setting+x.Good.Text) && !strings.Contains(x.Setting+x.Good.Text, "…")
}

// podChanges restores a setting of a static pod other than a flag.
func (p faultyPod) podChanges(x drift.Drift) []edit.Change {
	switch x.Aspect {
	case drift.Container:
		return containerChanges(x)
	case drift.MountPaths, drift.HostPaths:
		return p.mountChanges(x)
	case drift.Probes:
		return probeChanges(x)
	case drift.PodFields:
		return podFieldChanges(x)
	}
	return nil
}

func containerChanges(x drift.Drift) []edit.Change {
	if x.Setting == record.Image {
		// Another minor version may have migrated the data, and a tag such as latest may be any.
		if present := kube.ImageMinor(x.Present.Text); !plain(x.Good.Text) || present == 0 || present != kube.ImageMinor(x.Good.Text) {
			return nil
		}
		return []edit.Change{{Op: edit.SetImage, Name: x.Good.Text}}
	}
	resource := strings.ToLower(strings.TrimSuffix(x.Setting, " limit"))
	if x.Good.IsAbsent() {
		return []edit.Change{{Op: edit.RemoveLimit, Name: resource}}
	}
	return []edit.Change{{Op: edit.SetLimit, Name: resource, Value: x.Good.Text}}
}

func (p faultyPod) mountChanges(x drift.Drift) []edit.Change {
	dir := x.Setting[max(0, strings.Index(x.Setting, "/")):]
	isRead, isWritten := p.usesMount(dir)
	switch {
	case !path.IsAbs(dir) || isWritten:
		return nil
	case x.Aspect == drift.HostPaths && path.IsAbs(x.Good.Text) && !p.healthy: // a working pod has loaded the present files
		return []edit.Change{{Op: edit.Remount, Name: dir, Value: x.Good.Text}}
	case x.Aspect == drift.HostPaths:
		return nil
	case x.Good.IsAbsent() && x.ChangedTogether: // otherwise, an older configuration file may name a socket in it
		return []edit.Change{{Op: edit.Unmount, Name: dir}}
	case !x.Good.IsAbsent() && isRead && strings.HasPrefix(dir, "/etc/"): // such a directory has the same path on the node
		return []edit.Change{{Op: edit.Mount, Name: dir}}
	}
	return nil
}

// usesMount reports whether a flag names an input file in a directory, and whether one names something that the program writes.
func (p faultyPod) usesMount(dir string) (isRead, isWritten bool) {
	for name, value := range p.flags {
		if kube.IsMounted([]string{dir}, value) {
			isInput := host.IsInputFile(name, value)
			isRead, isWritten = isRead || isInput, isWritten || !isInput
		}
	}
	// etcd's data directory can also come from a variable or a configuration file.
	return isRead, isWritten || (p.component == string(condition.Etcd) && !isRead)
}

// probeChanges reads the good value as HOST:PORT/PATH. It restores only an HTTP probe that still is one.
func probeChanges(x drift.Drift) []edit.Change {
	probe := edit.OwnContainer + x.Setting
	address, route, _ := strings.Cut(x.Good.Text, "/")
	colon := strings.LastIndexByte(address, ':')
	if x.Present.IsAbsent() || colon < 0 || strings.Contains(x.Present.Text+x.Good.Text, " ") { // a space precedes the mention of headers
		return nil
	}
	hostChange := edit.Change{Op: edit.Restore, Name: probe + ".httpGet.host", Value: strconv.Quote(address[:colon])}
	if colon == 0 {
		hostChange = edit.Change{Op: edit.Unset, Name: probe + ".httpGet.host"}
	}
	return []edit.Change{
		hostChange,
		{Op: edit.Restore, Name: probe + ".httpGet.port", Value: address[colon+1:]},
		{Op: edit.Restore, Name: probe + ".httpGet.path", Value: strconv.Quote("/" + route)},
	}
}

func podFieldChanges(x drift.Drift) []edit.Change {
	if variable, found := strings.CutPrefix(x.Setting, "env."); found && x.Good.IsAbsent() && plain(variable) && !strings.HasPrefix(variable, "ETCD_") {
		return []edit.Change{{Op: edit.Unset, Name: fmt.Sprintf("%senv[name=%s]", edit.OwnContainer, variable)}}
	}
	at, value, ok := fieldOf(x, "spec.nodeSelector", "resources.requests")
	if !ok || host.Abridged(x.Setting) {
		return nil
	}
	switch probe, rest, _ := strings.Cut(at, "."); {
	case !slices.Contains(host.ProbeFields, probe):
	case x.Present.IsAbsent() || (rest == "scheme" && x.Good.IsAbsent()): // the probe may be gone, or be of another kind
		return nil
	case rest == "scheme":
		at = probe + ".httpGet.scheme"
	}
	if !strings.HasPrefix(at, "spec.") {
		at = edit.OwnContainer + at
	}
	if x.Good.IsAbsent() {
		return []edit.Change{{Op: edit.Unset, Name: at}}
	}
	return []edit.Change{{Op: edit.Restore, Name: at, Value: value}}
}

// kubeletMaps are the fields of KubeletConfiguration that map free-form keys to strings.
var kubeletMaps = []string{
	"evictionHard", "evictionSoft", "evictionSoftGracePeriod", "evictionMinimumReclaim", "kubeReserved", "systemReserved", "qosReserved",
	"cpuManagerPolicyOptions", "topologyManagerPolicyOptions",
}

// numericStrings are its string fields whose value can look like a number.
var numericStrings = []string{"reservedSystemCPUs", "containerLogMaxSize", "providerID"}

func kubeletChanges(x drift.Drift) []edit.Change {
	switch at, value, ok := fieldOf(x, kubeletMaps...); {
	case !ok:
		return nil
	case !x.Good.IsAbsent() && slices.Contains(numericStrings, at):
		return []edit.Change{{Op: edit.Set, Name: at, Value: strconv.Quote(x.Good.Text)}}
	case !x.Good.IsAbsent():
		return []edit.Change{{Op: edit.Set, Name: at, Value: value}}
	case strings.HasPrefix(at, "evictionHard["): // which must not be left empty
		return []edit.Change{{Op: edit.Unset, Name: at}}
	default:
		return []edit.Change{{Op: edit.Remove, Name: at}}
	}
}

// fieldOf returns the path and the YAML value of a flattened field. Below stringMaps, a key may have dots and a value is a string.
func fieldOf(x drift.Drift, stringMaps ...string) (at, value string, ok bool) {
	if !plain(x.Setting) {
		return "", "", false
	}
	for _, name := range stringMaps {
		if key, found := strings.CutPrefix(x.Setting, name+"."); found {
			return name + "[" + key + "]", strconv.Quote(x.Good.Text), true
		}
	}
	list, isList := strings.CutPrefix(x.Good.Text, "[")
	items := strings.Fields(strings.TrimSuffix(list, "]"))
	if isList {
		return x.Setting, "[" + strings.Join(items, ", ") + "]", plain(items...)
	}
	return x.Setting, x.Good.Text, x.Good.IsAbsent() || plain(x.Good.Text)
}

// kubeconfigEdit restores the server of a component's kubeconfig.
func kubeconfigEdit(x drift.Drift) *edit.File {
	dir, file := path.Split(x.File)
	name, isKubeconfig := strings.CutSuffix(file, ".conf")
	if _, _, err := net.SplitHostPort(x.Good.Text); dir != etc || !isKubeconfig || !x.IsServer() || !plain(name, x.Good.Text) || err != nil {
		return nil
	}
	return &edit.File{Kind: edit.Kubeconfig, Name: name, Changes: []edit.Change{{Op: edit.SetServer, Name: "https://" + x.Good.Text}}}
}
