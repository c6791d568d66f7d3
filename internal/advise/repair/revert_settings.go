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
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/model/command"
	record "github.com/ktriage/ktriage/internal/model/healthy"
	"github.com/ktriage/ktriage/internal/model/sibling"
)

// This file turns a changed setting into the edit that restores it. Each function returns nil if it would have to guess.

// isExact reports whether the good value of a change can be written to its file as it is.
func isExact(x sibling.Change) bool {
	isStandIn := x.Theirs || x.Good == sibling.IsSet || record.IsRedacted(x.Name+" "+x.Good) || record.IsDigest(x.Good)
	return !isStandIn && command.Printable(x.Name+x.Good) && !strings.Contains(x.Name+x.Good, "…")
}

// podChanges restores a setting of a static pod other than a flag.
func (p faultyPod) podChanges(x sibling.Change) []edit.Change {
	switch x.Aspect {
	case sibling.Container:
		return containerChanges(x)
	case sibling.MountPaths, sibling.HostPaths:
		return p.mountChanges(x)
	case sibling.Probes:
		return probeChanges(x)
	case sibling.PodFields:
		return podFieldChanges(x)
	}
	return nil
}

func containerChanges(x sibling.Change) []edit.Change {
	if x.Name == record.Image {
		// Another minor version may have migrated the data, and a tag such as latest may be any.
		if present := kube.ImageMinor(x.Value); !plain(x.Good) || present == 0 || present != kube.ImageMinor(x.Good) {
			return nil
		}
		return []edit.Change{{Op: edit.SetImage, Name: x.Good}}
	}
	resource := strings.ToLower(strings.TrimSuffix(x.Name, " limit"))
	if x.Good == "" {
		return []edit.Change{{Op: edit.RemoveLimit, Name: resource}}
	}
	return []edit.Change{{Op: edit.SetLimit, Name: resource, Value: x.Good}}
}

func (p faultyPod) mountChanges(x sibling.Change) []edit.Change {
	dir := x.Name[max(0, strings.Index(x.Name, "/")):]
	isRead, isWritten := p.usesMount(dir)
	switch {
	case !path.IsAbs(dir) || isWritten:
		return nil
	case x.Aspect == sibling.HostPaths && path.IsAbs(x.Good) && !p.healthy: // a working pod has loaded the present files
		return []edit.Change{{Op: edit.Remount, Name: dir, Value: x.Good}}
	case x.Aspect == sibling.HostPaths:
		return nil
	case x.Good == "" && x.ChangedTogether: // otherwise, an older configuration file may name a socket in it
		return []edit.Change{{Op: edit.Unmount, Name: dir}}
	case x.Good != "" && isRead && strings.HasPrefix(dir, "/etc/"): // such a directory has the same path on the node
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
func probeChanges(x sibling.Change) []edit.Change {
	probe := edit.OwnContainer + x.Name
	address, route, _ := strings.Cut(x.Good, "/")
	colon := strings.LastIndexByte(address, ':')
	if x.Value == "" || colon < 0 || strings.Contains(x.Value+x.Good, " ") { // a space precedes the mention of headers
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

func podFieldChanges(x sibling.Change) []edit.Change {
	if variable, found := strings.CutPrefix(x.Name, "env."); found && x.Good == "" && plain(variable) && !strings.HasPrefix(variable, "ETCD_") {
		return []edit.Change{{Op: edit.Unset, Name: fmt.Sprintf("%senv[name=%s]", edit.OwnContainer, variable)}}
	}
	at, value, ok := fieldOf(x, "spec.nodeSelector", "resources.requests")
	if !ok || host.Abridged(x.Name) {
		return nil
	}
	switch probe, rest, _ := strings.Cut(at, "."); {
	case !slices.Contains(host.ProbeFields, probe):
	case x.Value == "" || (rest == "scheme" && x.Good == ""): // the probe may be gone, or be of another kind
		return nil
	case rest == "scheme":
		at = probe + ".httpGet.scheme"
	}
	if !strings.HasPrefix(at, "spec.") {
		at = edit.OwnContainer + at
	}
	if x.Good == "" {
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

func kubeletChanges(x sibling.Change) []edit.Change {
	switch at, value, ok := fieldOf(x, kubeletMaps...); {
	case !ok:
		return nil
	case x.Good != "" && slices.Contains(numericStrings, at):
		return []edit.Change{{Op: edit.Set, Name: at, Value: strconv.Quote(x.Good)}}
	case x.Good != "":
		return []edit.Change{{Op: edit.Set, Name: at, Value: value}}
	case strings.HasPrefix(at, "evictionHard["): // which must not be left empty
		return []edit.Change{{Op: edit.Unset, Name: at}}
	default:
		return []edit.Change{{Op: edit.Remove, Name: at}}
	}
}

// fieldOf returns the path and the YAML value of a flattened field. Below stringMaps, a key may have dots and a value is a string.
func fieldOf(x sibling.Change, stringMaps ...string) (at, value string, ok bool) {
	if !plain(x.Name) {
		return "", "", false
	}
	for _, name := range stringMaps {
		if key, found := strings.CutPrefix(x.Name, name+"."); found {
			return name + "[" + key + "]", strconv.Quote(x.Good), true
		}
	}
	list, isList := strings.CutPrefix(x.Good, "[")
	items := strings.Fields(strings.TrimSuffix(list, "]"))
	if isList {
		return x.Name, "[" + strings.Join(items, ", ") + "]", plain(items...)
	}
	return x.Name, x.Good, x.Good == "" || plain(x.Good)
}

// kubeconfigEdit restores the server of a component's kubeconfig.
func kubeconfigEdit(x sibling.Change) *edit.File {
	dir, file := path.Split(x.File)
	name, isKubeconfig := strings.CutSuffix(file, ".conf")
	if _, _, err := net.SplitHostPort(x.Good); dir != etc || !isKubeconfig || !x.IsServer() || !plain(name, x.Good) || err != nil {
		return nil
	}
	return &edit.File{Kind: edit.Kubeconfig, Name: name, Changes: []edit.Change{{Op: edit.SetServer, Name: "https://" + x.Good}}}
}
