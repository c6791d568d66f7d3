package content

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/internal/edit"
)

const (
	unitFile     = "/usr/lib/systemd/system/kubelet.service"
	vendorDropIn = unitFile + ".d/10-kubeadm.conf"
	override     = "/etc/systemd/system/kubelet.service.d/override.conf"
	ownDropIn    = "/etc/systemd/system/kubelet.service.d/90-ktriage.conf"
	defaults     = "/etc/default/kubelet"
	kubeadmFlags = "/var/lib/kubelet/kubeadm-flags.env"
	removed      = "(removed)"
)

func kubeletService(file, text string) Service {
	files := map[string]string{
		unitFile: "[Service]\nExecStart=/usr/bin/kubelet\nLimitNOFILE=65536\n",
		vendorDropIn: "[Service]\nEnvironment=\"CONFIG=--config=/c.yaml\"\nEnvironmentFile=-" + kubeadmFlags + "\nEnvironmentFile=-" + defaults +
			"\nExecStart=\nExecStart=/usr/bin/kubelet $CONFIG $KUBEADM $EXTRA\n",
		kubeadmFlags: "KUBEADM=\"--node-ip=10.0.0.1\"\n",
	}
	files[file] = text
	return Service{Unit: "kubelet.service", Fragment: unitFile, DropIns: []string{vendorDropIn, override}, Read: func(file string) ([]byte, error) {
		if text, exists := files[file]; exists {
			return []byte(text), nil
		}
		return nil, nil
	}}
}

func changesOf(command string) (changes []edit.Change) {
	for part := range strings.SplitSeq(command, "; ") {
		op, arg, _ := strings.Cut(part, " ")
		name, value, _ := strings.Cut(arg, "=")
		changes = append(changes, edit.Change{Op: edit.Op(op), Name: name, Value: value})
	}
	return changes
}

func TestServices(t *testing.T) {
	const s = "[Service]\n"
	for _, c := range []struct{ file, text, command, wantFile, want string }{
		{override, "# hardening\n" + s + "ProtectSystem=strict\n", "set-directive ProtectSystem=", override, removed},
		{override, "[Unit]\nAfter=a.service\n" + s + "User=x\n", "set-directive User=", override, "[Unit]\nAfter=a.service\n" + s},
		{override, s + "LimitNOFILE=9\nNice=1\n", "set-directive LimitNOFILE=65536", override, s + "Nice=1\n"},
		{override, s + "LimitNOFILE=\n", "set-directive LimitNOFILE=65536", override, removed},
		{override, s + "  CPUQuota = 1%\r\n", "set-directive CPUQuota=200%", override, s + "  CPUQuota=200%\r\n"},
		{override, s + "ReadOnlyPaths=/a /b\nReadOnlyPaths=/var\n", "set-directive ReadOnlyPaths=/a /b", override, s + "ReadOnlyPaths=/a /b\n"},
		{override, s, "set-directive TasksMax=infinity; set-variable NO_PROXY=10.0.0.0/8", ownDropIn, s + "TasksMax=infinity\nEnvironment=\"NO_PROXY=10.0.0.0/8\"\n"},
		{override, s + "Environment=\"HTTP_PROXY=http://p\" \"A=b c\"\n", "set-variable HTTP_PROXY=", override, s + "Environment=\"A=b c\"\n"},
		{override, s + "Environment=HTTP_PROXY=http://p HTTPS_PROXY=http://p\n", "set-variable HTTP_PROXY=; set-variable HTTPS_PROXY=", override, removed},
		{override, s + "Environment=A=b NO_PROXY=x\n", "set-variable NO_PROXY=x,y", override, s + "Environment=A=b \"NO_PROXY=x,y\"\n"},
		{defaults, "# mine\nGOMAXPROCS=1\nA=b\n", "set-variable GOMAXPROCS=", defaults, "# mine\nA=b\n"},
		{defaults, "EXTRA=--max-pods=3\n", "remove-flag max-pods", defaults, "EXTRA=\n"},
		{defaults, "EXTRA='--max-pods 3 --v=2'\n", "remove-flag max-pods", defaults, "EXTRA='--v=2'\n"},
		{defaults, "EXTRA=\"--v=2 --fail-swap-on --v=3\"\n", "remove-flag v", defaults, "EXTRA=\"--fail-swap-on\"\n"},
		{defaults, "EXTRA=--node-ip=10.9.9.9\n", "set-flag node-ip=10.0.0.1", defaults, "EXTRA=\n"},
		{defaults, "UNUSED=--v=9\nEXTRA=--v=9\nOLD=--v=9\n", "set-flag v=2", defaults, "UNUSED=--v=9\nEXTRA=--v=2\nOLD=--v=9\n"},
		{kubeadmFlags, "KUBEADM=\"--bogus=1\"\n", "remove-flag bogus", kubeadmFlags, "KUBEADM=\"\"\n"},
		{kubeadmFlags, "KUBEADM=\"--v=2\"\n", "set-flag eviction-hard=nodefs.available<5%", kubeadmFlags, "KUBEADM=\"--v=2 --eviction-hard=nodefs.available<5%\"\n"},
		{override, s + "Environment=\"CONFIG=--config=/c.yaml --port=1\"\n", "remove-flag port", override, s + "Environment=\"CONFIG=--config=/c.yaml\"\n"},
		{override, s + "Environment=\"CONFIG=--port=1\"\n", "set-flag config=/c.yaml; remove-flag port", override, removed},
		{
			override, s + "ExecStart=\nExecStart=/usr/bin/kubelet \\\n  --a=1 \\\n  --b=x \\\n  --c\n", "remove-flag c; remove-flag a; set-flag b=5%",
			override, s + "ExecStart=\nExecStart=/usr/bin/kubelet \\\n  --b=5%%\n",
		},
	} {
		t.Run(c.command, func(t *testing.T) {
			edited, err := kubeletService(c.file, c.text).Apply(changesOf(c.command))
			got := map[string]string{}
			for file, text := range edited.Edited {
				if got[file] = string(text); text == nil {
					got[file] = removed
				}
			}
			if diff := cmp.Diff(map[string]string{c.wantFile: c.want}, got); err != nil || diff != "" {
				t.Errorf("%v (-want +got):\n%s", err, diff)
			}
		})
	}
}

func TestAServiceIsEditedExactlyOrNotAtAll(t *testing.T) {
	for _, c := range []struct{ text, command, want string }{
		{"", "set-flag v=2 --port=1", "safely"},
		{"", "set-directive Nice=1\nExecStartPre=/bin/true", "safely"},
		{"", "set-directive ExecStart=/bin/true", "safely"},
		{"ExecStart=\nExecStart=/usr/bin/kubelet \"--v=9\"\n", "remove-flag v", "would also change"},
		{"LimitNOFILE=65536\n", "set-directive LimitNOFILE=", "cannot be changed safely"},
	} {
		if _, err := kubeletService(override, "[Service]\n"+c.text).Apply(changesOf(c.command)); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want %q", c.command, err, c.want)
		}
	}
}

func TestADropInThatHidesAnotherStays(t *testing.T) {
	s := kubeletService(override, "[Service]\nNice=1\n")
	s.DropIns = append([]string{unitFile + ".d/override.conf"}, s.DropIns...)
	if edited, err := s.Apply(changesOf("set-directive Nice=")); err != nil || string(edited.Edited[override]) != "[Service]\n" {
		t.Errorf("got %q, %v", edited.Edited, err)
	}
}

func TestRuntimeAndNetworkKeys(t *testing.T) {
	const cri, table = `plugins."io.containerd.grpc.v1.cri".`, "[plugins.'io.containerd.grpc.v1.cri']\n"
	const network = "{\n\t\"cniVersion\": \"9\",\n\t\"plugins\": [\n\t\t{\"type\": \"ptpp\", \"mtu\": 90, \"routes\": [{\"dst\": \"a\"}, {\"dst\": \"b\"}]}\n\t]\n}\n"
	for _, c := range []struct {
		set                    func([]byte, string, string) ([]byte, error)
		text, key, value, want string
	}{
		{SetTOML, table + "  sandbox_image = 'x' # why\n", cri + "sandbox_image", "r/pause:3", table + "  sandbox_image = \"r/pause:3\" # why\n"},
		{SetTOML, table + "  a = 1\n", cri + "b", "true", table + "  b = true\n  a = 1\n"},
		{SetTOML, table + "cni.bin_dir = \"1\"\n", cri + "cni.bin_dir", "2", table + "cni.bin_dir = \"2\"\n"},
		{SetTOML, "version = 2", cri + "n", "3", "version = 2\n\n[" + strings.TrimSuffix(cri, ".") + "]\nn = 3\n"},
		{SetTOML, "# top\n" + table, "root", "/r", "# top\nroot = \"/r\"\n" + table},
		{SetTOML, "disabled_plugins = [\n  \"cri\",\n]\nversion = 2\n", "disabled_plugins", "", "version = 2\n"},
		{SetTOML, "disabled_plugins = [\"cri\", \"a\"]\n", "disabled_plugins", "[a b]", "disabled_plugins = [\"a\",\"b\"]\n"},
		{SetTOML, "version = 2\n[a.runc]\nruntime_type = \"x\"\n[b]\nc = 1\n", "a.runc.runtime_type", "", "version = 2\n[b]\nc = 1\n"},
		{SetTOML, "a = {b = 1, c = 2}\n", "a.b", "3", ""},
		{SetTOML, "a = {b = 1, c = 2}\n", "a.b", "", ""},
		{SetTOML, "not toml\n", "a", "1", ""},
		{SetJSON, network, "plugins[0].type", "ptp", strings.Replace(network, "ptpp", "ptp", 1)},
		{SetJSON, network, "plugins[0].mtu", "1500", strings.Replace(network, "90", "1500", 1)},
		{SetJSON, network, "cniVersion", "1.0.0", strings.Replace(network, "\"9\"", "\"1.0.0\"", 1)},
		{SetJSON, network, "plugins[0].mtu", "", strings.Replace(network, "\"mtu\": 90, ", "", 1)},
		{SetJSON, network, "plugins[0].bridge", "cni0", strings.Replace(network, "}]}", "}], \"bridge\": \"cni0\"}", 1)},
		{SetJSON, network, "plugins[0].routes[1].dst", "", strings.Replace(network, ", {\"dst\": \"b\"}", "", 1)},
		{SetJSON, network, "plugins[0].routes[0].dst", "", ""},
	} {
		got, err := c.set([]byte(c.text), c.key, c.value)
		if err != nil {
			got = nil
		}
		if string(got) != c.want {
			t.Errorf("%s=%s: got %q, %v, want %q", c.key, c.value, got, err, c.want)
		}
	}
}
