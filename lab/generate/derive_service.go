package generate

import (
	"encoding/json"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"
)

// deadProxy is a port of the node itself on which nothing listens.
const deadProxy = "http://127.0.0.1:3128"

// dropIns are what an operator adds to harden or confine a service.
var dropIns = []string{
	"ProtectSystem=strict", "User=nobody", "PrivateNetwork=yes", "MemoryMax=16M", "TasksMax=3", "LimitNOFILE=12", "CPUQuota=1%",
	"Environment=HTTPS_PROXY=" + deadProxy, "Environment=PATH=/usr/local/bin", "EnvironmentFile=/etc/sysconfig/site", "ExecStartPre=/usr/local/bin/mount-volumes",
	"WorkingDirectory=/srv/kubernetes", "RuntimeMaxSec=3", "RestrictAddressFamilies=AF_UNIX", "InaccessiblePaths=/var/lib",
}

// unitChanges stops each service, masks it, or gives it a drop-in.
func (n Node) unitChanges() []Change {
	var out []Change
	for _, s := range n.Services {
		names := Names{{s.Name, s.Name + ".service"}, {"stopped", "not running", "masked"}}
		out = append(out, n.script(label(Unit, s.Name+"/stop", s.Name+".service is stopped", names...), "timeout 5 systemctl stop "+s.Name+" || systemctl kill --kill-whom=main --signal=KILL "+s.Name, "true"))
		for _, line := range dropIns {
			name, _, _ := strings.Cut(strings.TrimPrefix(line, "Environment="), "=")
			l := label(Unit, s.Name+"/"+name, fmt.Sprintf("%s.service has a drop-in with %s", s.Name, line), []string{name})
			c := n.rewrite(l, "/etc/systemd/system/"+s.Name+".service.d/override.conf", "[Service]\n"+line+"\n", s.Name)
			c.Redeploy = true
			out = append(out, c)
		}
	}
	return out
}

// runtimeSettings are tables for containerd's configuration, below that of its CRI plugin, with a setting each.
var runtimeSettings = [][2]string{
	{".containerd", `snapshotter = "zfs"`}, {".containerd", `default_runtime_name = "nvidia"`},
	{".containerd.runtimes.runc", `runtime_type = "io.containerd.kata.v2"`},
	{".containerd.runtimes.runc.options", "SystemdCgroup = true"}, {".containerd.runtimes.runc.options", `BinaryName = "/usr/local/sbin/crun"`},
	{".cni", `conf_dir = "/etc/cni/conf.d"`}, {"", `stream_server_address = "10.88.0.111"`}, {"", "systemd_cgroup = true"},
	{"", `max_container_log_line_size = "16Ki"`}, {"", "disable_cgroup = yes"},
}

// runtimeChanges edits the configuration of containerd and of the CNI plugins, and takes their binaries away.
func (n Node) runtimeChanges(seed Seed) []Change {
	config, exists := n.Files[runtimeConfig]
	if !exists {
		return nil
	}
	var out []Change
	add := func(id, doc, name, file, content string, programs ...string) {
		c := n.rewrite(label(Runtime, id, doc, []string{name}), file, content, programs...)
		c.Redeploy = true
		out = append(out, c)
	}
	for _, s := range runtimeSettings {
		table, text := `[plugins."io.containerd.grpc.v1.cri"`+s[0]+"]\n", config.Content
		if strings.HasPrefix(s[0], ".containerd.runtimes.runc.") {
			text += `[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]` + "\nruntime_type = \"io.containerd.runc.v2\"\n"
		}
		if !strings.Contains(text, table) {
			text += table
		}
		name, _, _ := strings.Cut(s[1], " ")
		add("containerd/"+name, "containerd with "+s[1], name, runtimeConfig, strings.Replace(text, table, table+s[1]+"\n", 1), containerd)
	}
	for line := range strings.Lines(config.Content) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), " = ")
		if strings.HasPrefix(value, `"`) {
			value = strings.Trim(value, `"`)
			add("containerd/"+name+"/alter", "containerd with a mistyped "+name, name, runtimeConfig, strings.Replace(config.Content, value, typo(value), 1), containerd)
		} else if name == "disabled_plugins" {
			add("containerd/"+name, "containerd with its CRI plugin disabled", name, runtimeConfig,
				strings.Replace(config.Content, line, "disabled_plugins = [\"io.containerd.grpc.v1.cri\"]\n", 1), containerd)
		}
	}
	for _, file := range slices.Sorted(maps.Keys(n.Files)) {
		if path.Dir(file) != cniDir {
			continue
		}
		text := n.Files[file].Content
		for _, s := range settings(text) {
			name, key := s.name(), fmt.Sprint(s.path[len(s.path)-1])
			add("cni/"+name+"/drop", "the CNI configuration without "+name, key, file, toJSON(s.without(text)))
			if values := wrongValues(name, s.text(), noSiblings); len(values) > 0 {
				wrong := pick(seed, name, values)
				add("cni/"+name+"/alter", fmt.Sprintf("the CNI configuration with %s %s, not %s", name, wrong, s.text()), key, file, toJSON(s.with(text, wrong)))
			}
		}
	}
	for _, program := range []string{"/usr/sbin/runc", "/usr/bin/containerd-shim-runc-v2", "/opt/cni/bin/host-local", "/opt/cni/bin/loopback"} {
		name := path.Base(program)
		out = append(out,
			n.script(label(Runtime, name+"/remove", program+" is removed", []string{name}), "mv "+program+" /root/", "mv /root/"+name+" "+program),
			n.script(label(Runtime, name+"/mode", program+" is not executable", []string{name}), "chmod a-x "+program, "chmod a+x "+program))
	}
	return out
}

// toJSON is for documents that were read from JSON.
func toJSON(document string) string {
	var value any
	_ = yaml.Unmarshal([]byte(document), &value) // toYAML has written it
	text, err := json.MarshalIndent(value, "", "  ")
	if err != nil {
		panic(err)
	}
	return string(text) + "\n"
}
