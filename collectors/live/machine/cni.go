package machine

import (
	"bytes"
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

// cniFile returns the first configuration file by name, or "". containerd loads that one, and tries no other if it is invalid
// (github.com/containerd/go-cni, loadFromConfDir).
func (s *Source) cniFile(dir string) string {
	entries, _ := os.ReadDir(s.at(dir)) // a distribution may have its own directory
	i := slices.IndexFunc(entries, func(e os.DirEntry) bool {
		return !e.IsDir() && slices.Contains([]string{".conf", ".conflist", ".json"}, path.Ext(e.Name()))
	})
	if i < 0 {
		return ""
	}
	return path.Join(dir, entries[i].Name())
}

// cniKeys are those of the CNI specification and its reference plugins. Other plugins' keys can hold credentials.
var cniKeys = []string{
	"cniVersion", "plugins", "type", "delegate", "bridge", "master", "mtu", "isGateway", "ipMasq", "ipam", "ranges", "subnet", "gateway",
	"rangeStart", "rangeEnd", "routes", "dst", "dataDir", "kubernetes", "kubeconfig",
}

// networkConfig reads the CNI configuration that is in use. It returns nil if there is none that can be parsed.
func (s *Source) networkConfig(dir string) []host.Assignment {
	file := s.cniFile(dir)
	b, err := readSome(s.at(file), smallFile)
	var document map[string]any
	if file == "" || err != nil || json.Unmarshal(b, &document) != nil {
		return nil
	}
	all := map[string]host.Assignment{}
	flatten(all, file, "", document, func(key string) bool { return slices.Contains(cniKeys, key) })
	return sorted(all)
}

// unusableCNI inspects the configuration file that the runtime would load.
func (s *Source) unusableCNI() *host.CNIConfig {
	runtime, _ := host.Files{Setups: s.setups(s.node())}.SetupOf(host.Runtime)
	file := s.cniFile(cniDirectory(runtime.Config))
	st, err := os.Stat(s.at(file))
	if file == "" || err != nil || st.Size() > smallFile {
		return nil
	}
	b, err := readSome(s.at(file), smallFile)
	if flaw := cniFlaw(file, b); err == nil && flaw != "" {
		return &host.CNIConfig{Path: file, Flaw: flaw, Modified: st.ModTime().UTC()}
	}
	return nil
}

func cniFlaw(file string, content []byte) string {
	var config struct {
		Type    string
		Plugins []struct{}
	}
	switch isList := path.Ext(file) == ".conflist"; {
	case len(bytes.TrimSpace(content)) == 0:
		return "is empty"
	case json.Unmarshal(content, &config) != nil:
		return "is not valid JSON"
	case isList && len(config.Plugins) == 0:
		return `lists no "plugins"`
	case !isList && config.Type == "":
		return `has no "type"; a list of plugins needs the extension .conflist`
	}
	return ""
}
