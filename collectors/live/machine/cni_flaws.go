package machine

import (
	"bytes"
	"encoding/json"
	"maps"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors/host"
)

// UnusableCNI returns the CNI configuration that the node's runtime would load, if that cannot work.
func UnusableCNI(c Config) *host.CNIConfig { return newSource(c, nil).unusableCNI() }

// unusableCNI inspects the configuration file that the runtime would load.
func (s *Source) unusableCNI() *host.CNIConfig {
	runtime, _ := host.Files{Setups: s.setups(s.node())}.SetupOf(host.Runtime)
	if len(runtime.MayImport) > 0 { // one of them may move the configurations or the plugins
		return nil
	}
	files := s.loadableCNI(runtime)
	if len(files) == 0 {
		return nil
	}
	st, err := os.Stat(s.at(files[0]))
	flaw, _ := s.inspectCNI(files[0], runtime.Config)
	if err != nil || flaw == "" {
		return nil
	}
	unusable := &host.CNIConfig{Path: files[0], Flaw: flaw, Modified: st.ModTime().UTC(), Agents: strings.Join(s.agentsOf(files[0]), " ")}
	isUsable := func(file string) bool {
		flaw, isRead := s.inspectCNI(file, runtime.Config)
		return isRead && flaw == "" && !isPackagedNetwork(file)
	}
	if len(files) > 1 && isUsable(files[1]) {
		unusable.Hides = files[1]
	}
	if len(files) == 1 && strings.Contains(unusable.Agents, "cilium") && s.lacksPodOf("cilium-cni") {
		dir := path.Dir(files[0])
		names := slices.DeleteFunc(s.namesIn(dir, ciliumSuffix), func(name string) bool { return !isUsable(path.Join(dir, name)) })
		if len(names) == 1 {
			unusable.Renamed = path.Join(dir, names[0])
		}
	}
	return unusable
}

// ciliumSuffix is what Cilium appends to the names of the other plugins' files (cilium, cleanupOtherCNI).
const ciliumSuffix = ".cilium_bak"

// isPackagedNetwork reports whether a file comes with a container tool. Pods on such a network cannot reach other nodes.
func isPackagedNetwork(file string) bool {
	return slices.ContainsFunc([]string{"podman", "crio", "containerd", "nerdctl", "docker", "loopback"}, func(tool string) bool {
		return strings.Contains(path.Base(file), tool)
	})
}

// A cniPlugin is an element of a configuration list, or the whole of a file with one plugin.
type cniPlugin struct{ Type string }

// inspectCNI returns what is wrong with a configuration file, as it follows the file's path in a sentence.
func (s *Source) inspectCNI(file string, runtime []host.Assignment) (flaw string, isRead bool) {
	plugins, flaw, isRead := s.parseCNI(file)
	for _, p := range plugins {
		if s.lacksCNIBinary(p.Type, runtime) {
			return "names the plugin " + p.Type + ", which is not installed", true
		}
		if s.lacksPodOf(p.Type) {
			return "is left over from the plugin " + p.Type + ", which has no pod on this node", true
		}
	}
	return flaw, isRead
}

// parseCNI returns the plugins of a configuration file, or the flaw in its form.
func (s *Source) parseCNI(file string) (plugins []cniPlugin, flaw string, isRead bool) {
	st, statErr := os.Stat(s.at(file))
	content, err := readSome(s.at(file), smallFile)
	if statErr != nil || err != nil || st.Size() > smallFile {
		return nil, "", false
	}
	var config struct {
		cniPlugin
		Plugins []cniPlugin
	}
	switch isList := path.Ext(strings.TrimSuffix(file, ciliumSuffix)) == ".conflist"; {
	case len(bytes.TrimSpace(content)) == 0:
		return nil, "is empty", true
	case json.Unmarshal(content, &config) != nil:
		return nil, "is not valid JSON", true
	case isList && len(config.Plugins) == 0:
		return nil, `lists no "plugins"`, true
	case !isList && config.Type == "":
		return nil, `has no "type"; a list of plugins needs the extension .conflist`, true
	case !isList:
		config.Plugins = []cniPlugin{config.cniPlugin}
	}
	return config.Plugins, "", true
}

// cniBinaries is the default directory of containerd and CRI-O.
const cniBinaries = "/opt/cni/bin"

// lacksCNIBinary reports whether the default directory has plugins, but not this one. It is false if the runtime has other directories.
func (s *Source) lacksCNIBinary(plugin string, runtime []host.Assignment) bool {
	isElsewhere := slices.ContainsFunc(runtime, func(a host.Assignment) bool {
		setsDirectory := strings.Contains(a.Name, ".cni.bin_dir") || strings.HasPrefix(a.Name, "crio.network.plugin_dirs")
		return setsDirectory && strings.Trim(a.Value, `[]"/`) != strings.Trim(cniBinaries, "/")
	})
	installed := s.entriesOf(cniBinaries)
	return plugin != "" && !isElsewhere && len(installed) > 0 && !slices.Contains(installed, plugin)
}

// cniAgents has a part of the name of the pod that a plugin cannot work without, by the plugin's type. Canal bundles Calico and Flannel.
var cniAgents = map[string][]string{
	"calico": {"calico", "canal"}, "cilium-cni": {"cilium", "anetd"}, "flannel": {"flannel", "canal"}, "weave-net": {"weave"}, "antrea": {"antrea"},
}

// agentsOf returns the entries of cniAgents for the plugins that a file names, even if it cannot be parsed.
func (s *Source) agentsOf(file string) (names []string) {
	content, _ := readSome(s.at(file), smallFile) // an empty file is known by its name
	for _, plugin := range slices.Sorted(maps.Keys(cniAgents)) {
		if bytes.Contains(content, []byte(`"`+plugin+`"`)) || strings.Contains(path.Base(file), cniAgents[plugin][0]) {
			names = append(names, cniAgents[plugin]...)
		}
	}
	return names
}

// lacksPodOf reports whether the node has pods, but none of a plugin's agent. The kubelet keeps a log directory for each pod, also one that fails.
func (s *Source) lacksPodOf(plugin string) bool {
	pods := s.entriesOf(podLogs)
	isAgent := func(pod string) bool {
		return slices.ContainsFunc(cniAgents[plugin], func(name string) bool { return strings.Contains(pod, name) })
	}
	return len(cniAgents[plugin]) > 0 && len(pods) > 0 && !slices.ContainsFunc(pods, isAgent)
}

func (s *Source) entriesOf(dir string) (names []string) {
	entries, _ := os.ReadDir(s.at(dir)) // an unreadable directory proves nothing, like an empty one
	for _, e := range entries {
		names = append(names, e.Name())
	}
	return names
}
