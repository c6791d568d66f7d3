package distro

import (
	"maps"
	"slices"
)

// Words define the words of command templates, either in general ("logs") or for one first argument
// ("logs etcd"). In a definition, {1} is the first argument, {short} is {1} without "kube-", {comm} is its process
// name, {2} is the other arguments and {bare} is {2} without dashes. Definitions may use values and other words.
// An empty or missing word does not apply.
type Words map[string]string

// Remote begins a definition that works wherever ktriage ran. Any other needs the node, unless it begins with a word.
const Remote = "remote:"

// Portable reports whether a word means the same on any machine that has a shell.
func Portable(word string) bool {
	return slices.Contains([]string{"journalctl", "load", "disk-io", "memory-use"}, word)
}

const (
	inPod       = Remote + "kubectl -n kube-system exec {etcd} -- "
	inContainer = "crictl exec $(crictl ps -q --name '^etcd$') "
)

func without(words ...string) Words {
	d := Words{}
	for _, w := range words {
		d[w] = ""
	}
	return d
}

// over merges definitions; the first wins.
func over(ds ...Words) Words {
	d := Words{}
	for _, x := range slices.Backward(ds) {
		maps.Copy(d, x)
	}
	return d
}

// service defines the words for components that run under one systemd unit.
func service(unit string) Words {
	since, status := "journalctl -u "+unit+" --since -", "systemctl status "+unit+" --no-pager"
	return Words{
		"logs": since + "{2}", "log": since + "10m", "ended": since + "10m", "container-log": since + "10m", "containers": status,
		"kubelet": unit, "kubelet-log": since + "{2}", "kubelet-status": status,
		"journalctl":    "journalctl",
		"start-kubelet": "systemctl start --all " + unit, "load": Vocabulary["load"], "disk-io": Vocabulary["disk-io"],
		"memory-use": Vocabulary["memory-use"],
	}
}

// process defines the words for components that share one process.
func process(name string) Words {
	return Words{"process": "ps -o pid,stat,wchan:20,etime,args -C " + name, "pid": "$(pgrep -xo " + name + ")"}
}

// sections defines the words for flags that are set in sections of one file.
func sections(file, api, etcd string) Words {
	d := Words{}
	for component, section := range map[string]string{"kube-apiserver": api, "kube-controller-manager": "controllerManager", "kube-scheduler": "scheduler", "etcd": etcd} {
		d["flags "+component] = file + section + ".extraArgs: {bare}"
	}
	return d
}

// provider defines the words for logs that only a provider's command shows. Its workers are ordinary machines.
func provider(logs string) Words {
	d := over(without("logs etcd", "log etcd", "ended etcd", "logs kubelet", "log kubelet", "ended kubelet"),
		Words{"logs": logs, "log": logs, "ended": logs})
	for _, w := range []string{"kubelet-log", "kubelet-status", "journalctl", "crictl", "memory-use"} {
		d[w] = Vocabulary[w]
	}
	return d
}

func etcdctlWith(ca, cert, key string) string { return etcdctlAt("2379", KeyPair{ca, cert, key}) }

func etcdctlAt(port string, k KeyPair) string {
	return "etcdctl --endpoints=https://127.0.0.1:" + port + " --cacert=" + k.CA + " --cert=" + k.Cert + " --key=" + k.Key
}
