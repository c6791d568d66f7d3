package machine

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/collectors/host"
)

func TestAStoppedEtcdUnit(t *testing.T) {
	type files = map[string]string
	const (
		file, link = "usr/lib/systemd/system/etcd.service", "etc/systemd/system/multi-user.target.wants/etcd.service"
		service    = "[Service]\nEnvironment=\"ETCD_LISTEN_CLIENT_URLS=https://[::]:2379\" ETCD_ROOT_PASSWORD=hunter2\n"
		unit       = service + "EnvironmentFile=-/etc/default/%p\nEnvironment=ETCD_DATA_DIR=/unit\nExecStart=/usr/bin/etcd $OPTIONS\n"
	)
	for name, tc := range map[string]struct {
		files             files
		unit, observedDir string
	}{
		"the unit's variable": {files{file: unit, link: ""}, "etcd.service", "/unit"},
		"an environment file": {files{file: unit, link: "", "etc/default/etcd": "ETCD_DATA_DIR='/env'\n#ETCD_DATA_DIR=/old"}, "etcd.service", "/env"},
		"flags in a variable": {files{file: unit, link: "", "etc/default/etcd": "OPTIONS=\"--name a \\\n --data-dir /flag\""}, "etcd.service", "/flag"},
		"a drop-in": {
			files{file: unit, link: "", "etc/systemd/system/etcd.service.d/a.conf": "[Service]\nExecStart=\nExecStart=/opt/etcd \\\n# why\n--data-dir=${ETCD_DATA_DIR}/2"},
			"etcd.service", "/unit/2",
		},
		"a configuration file": {
			files{file: unit + "Environment=ETCD_CONFIG_FILE=/c", link: "", "c": "data-dir: /config\nlisten-client-urls: https://a:2379"}, "etcd.service", "/config",
		},
		"another name":                        {files{"etc/systemd/system/kv.service": unit, "etc/systemd/system/a.target.wants/kv.service": ""}, "kv.service", "/unit"},
		"an unreadable environment file":      {files{file: unit, link: "", "etc/default/etcd/directory": ""}, "etcd.service", ""},
		"an unknown specifier":                {files{file: unit + "Environment=ETCD_DATA_DIR=%S/etcd", link: ""}, "etcd.service", ""},
		"in a container":                      {files{file: service + "ExecStart=/usr/bin/docker run etcd --data-dir=/inside", link: ""}, "etcd.service", ""},
		"disabled":                            {files{file: unit}, "", ""},
		"a package that was never configured": {files{file: "[Service]\nExecStart=/usr/bin/etcd", link: ""}, "", ""},
	} {
		n := newSource(etcdHost(t, tc.files), nil).node()
		u, _ := n.Unit(host.Etcd)
		if dir, _ := n.EtcdDataDir().Evidence(); u.Name != tc.unit || dir != tc.observedDir {
			t.Errorf("%s: got the unit %q with data in %q, want %q and %q", name, u.Name, dir, tc.unit, tc.observedDir)
		}
		if captured, _ := json.Marshal(n); strings.Contains(string(captured), "hunter2") {
			t.Errorf("%s: a password was kept: %s", name, captured)
		}
	}
}
