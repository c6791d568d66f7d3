package fileedit

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/edit/content"
)

func TestSystemdCgroupIsSetWhereContainerdReadsIt(t *testing.T) {
	t.Parallel()
	const (
		v1, v2, v3 = "plugins.cri.containerd", `plugins."io.containerd.grpc.v1.cri".containerd`, `plugins."io.containerd.cri.v1.runtime".containerd`
		runc       = ".runtimes.runc]\nruntime_type = 'io.containerd.runc.v2'\n"
		option     = ".options]\nSystemdCgroup = true\n"
	)
	for name, tt := range map[string]struct{ before, want string }{
		"Docker's file": {"disabled_plugins = ['cri']\n", "version = 2\n[" + v2 + runc + "[" + v2 + ".runtimes.runc" + option},
		"version 1":     {"[" + v1 + runc, "[" + v1 + runc + "[" + v1 + ".runtimes.runc" + option},
		"Docker's file with a table of version 2": {
			"disabled_plugins = ['cri']\n[" + v2 + runc, "version = 2\n[" + v2 + runc + "[" + v2 + ".runtimes.runc" + option,
		},
		"version 3": {"version = 3\n", "version = 3\n[" + v3 + runc + "[" + v3 + ".runtimes.runc" + option},
		"another default runtime": {
			"version = 2\n[" + v2 + "]\ndefault_runtime_name = 'crun'\nruntimes.crun.runtime_type = 'own'\n",
			"version = 2\n[" + v2 + "]\ndefault_runtime_name = 'crun'\nruntimes.crun.runtime_type = 'own'\n[" + v2 + ".runtimes.crun" + option,
		},
	} {
		text := []byte(tt.before)
		keys, err := content.TOMLKeys(text)
		var config []host.Assignment
		for key, value := range keys {
			config = append(config, host.Assignment{Name: key, Value: fmt.Sprint(value)})
		}
		changes := []edit.Change{{Op: edit.SetRuntimeKey, Name: "disabled_plugins"}, {Op: edit.SetRuntimeKey, Name: edit.SystemdCgroup, Value: "true"}}
		for _, c := range (&serviceEdit{unit: containerdUnit}).expandSystemdCgroup(changes, config) {
			if err == nil {
				text, err = content.SetTOML(text, c.Name, c.Value)
			}
		}
		got, _ := content.TOMLKeys(text)
		want, _ := content.TOMLKeys([]byte(tt.want))
		if differing := got.Changed(want); err != nil || len(differing) > 0 {
			t.Errorf("%s: got the error %v, and wrong values of %s in\n%s", name, err, strings.Join(differing, ", "), text)
		}
	}
}
