package machine

import (
	"cmp"
	"encoding/json"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors/host"
)

// cniConfigs is the default directory of containerd and CRI-O.
const cniConfigs = "/etc/cni/net.d"

// cniDirectory returns the directory in which a runtime with that configuration looks for CNI configuration.
func cniDirectory(config []host.Assignment) string {
	for _, a := range config {
		if strings.HasSuffix(a.Name, ".cni.conf_dir") || a.Name == "crio.network.network_dir" {
			return a.Value
		}
	}
	return cniConfigs
}

// cniFiles returns the configuration files by name. containerd loads the first, and tries no other if it is invalid
// (github.com/containerd/go-cni, loadFromConfDir).
func (s *Source) cniFiles(dir string) (files []string) {
	entries, _ := os.ReadDir(s.at(dir)) // a distribution may have its own directory
	for _, e := range entries {
		if !e.IsDir() && slices.Contains([]string{".conf", ".conflist", ".json"}, path.Ext(e.Name())) {
			files = append(files, path.Join(dir, e.Name()))
		}
	}
	return files
}

// loadableCNI returns the files from which a runtime takes the first. CRI-O skips those that are invalid or lack a
// plugin's binary (github.com/cri-o/ocicni, loadNetworks). If that leaves none, the first is as faulty as on containerd.
func (s *Source) loadableCNI(runtime host.ProgramSetup) []string {
	files := s.cniFiles(cniDirectory(runtime.Config))
	if runtime.Unit != "crio.service" {
		return files
	}
	lacksBinary := func(p cniPlugin) bool { return s.lacksCNIBinary(p.Type, runtime.Config) }
	loadable := slices.DeleteFunc(slices.Clone(files), func(file string) bool {
		plugins, flaw, _ := s.parseCNI(file)
		return flaw != "" || slices.ContainsFunc(plugins, lacksBinary)
	})
	if len(loadable) == 0 {
		return files
	}
	return loadable
}

// cniKeys are those of the CNI specification and its reference plugins. Other plugins' keys can hold credentials.
var cniKeys = []string{
	"cniVersion", "plugins", "type", "delegate", "bridge", "master", "mtu", "isGateway", "ipMasq", "ipam", "ranges", "subnet", "gateway",
	"rangeStart", "rangeEnd", "routes", "dst", "dataDir", "kubernetes", "kubeconfig",
}

// networkConfig reads the CNI configuration that is in use. It returns nil if there is none that can be parsed.
func (s *Source) networkConfig(runtime host.ProgramSetup) []host.Assignment {
	file := cmp.Or(s.loadableCNI(runtime)...)
	b, err := readSome(s.at(file), smallFile)
	var document map[string]any
	if file == "" || err != nil || json.Unmarshal(b, &document) != nil {
		return nil
	}
	all := map[string]host.Assignment{}
	flatten(all, file, "", document, func(key string) bool { return slices.Contains(cniKeys, key) })
	return sorted(all)
}
