package machine

import (
	"bytes"
	"encoding/json"
	"os"
	"path"
	"slices"

	"github.com/ktriage/ktriage/collectors/host"
)

// cniConfigs is the default directory of containerd and CRI-O.
const cniConfigs = "/etc/cni/net.d"

// unusableCNI inspects the first configuration file by name. containerd loads that one, and tries no other if it is invalid
// (github.com/containerd/go-cni, loadFromConfDir).
func (s *Source) unusableCNI() *host.CNIConfig {
	entries, _ := os.ReadDir(s.at(cniConfigs)) // a distribution may have its own directory
	i := slices.IndexFunc(entries, func(e os.DirEntry) bool {
		return !e.IsDir() && slices.Contains([]string{".conf", ".conflist", ".json"}, path.Ext(e.Name()))
	})
	if i < 0 {
		return nil
	}
	file := path.Join(cniConfigs, entries[i].Name())
	st, err := os.Stat(s.at(file))
	if err != nil || st.Size() > smallFile {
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
