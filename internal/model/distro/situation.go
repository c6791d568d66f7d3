package distro

// A Situation is what, besides the distribution, decides which commands work.
type Situation struct {
	Hosted       bool // an unknown provider runs the control plane
	SQL          bool // the datastore is not etcd
	ExternalEtcd bool // the control plane has pods, but etcd has none
	SeparateEtcd bool // the command is about an etcd of --etcd-servers-overrides
	OnNode       bool // the API server may be down
}

// Words returns the definitions that apply in a situation, the most specific first.
func (p *Profile) Words(s Situation) []Words {
	out := []Words{p.recoveryWords(s)}
	if s.SeparateEtcd {
		out = append(out, p.StoreCommands, without("etcd-data", "kubeadm-manifest etcd", "etc manifests/etcd.yaml"))
	}
	if s.SQL || p.Etcd.Datastore == SQL || s.SeparateEtcd {
		out = append(out, noEtcd)
	}
	switch {
	case s.Hosted:
		return nil
	case p.Hosting != StaticPods:
		return append(out, p.Commands)
	case s.ExternalEtcd && p.Commands == nil:
		out = append(out, externalEtcd)
	}
	out = append(out, kubeletService)
	if s.OnNode {
		return append(out, p.NodeCommands, p.Commands, onNode, Vocabulary)
	}
	return append(out, p.Commands, Vocabulary)
}

// nodeLogs reads logs without an API server.
var nodeLogs = Words{
	"logs": "{container-log {1} 2000}", "log": "{container-log {1} {2}}", "ended": "{container-log {1} 50}",
}

// onNode applies where the API server may be down.
var onNode = over(nodeLogs, Words{"args": "ps -ww -o args -C {comm}", "etcdctl": inContainer + etcdctl})

// kubeletService covers templates whose component turns out to be the kubelet, which is no container.
var kubeletService = over(Words{
	"logs kubelet": "{kubelet-log}", "log kubelet": "{kubelet-log}", "ended kubelet": "{kubelet-log}",
	"container-log kubelet": "{kubelet-log}", "containers kubelet": "{kubelet-status}",
	"restart kubelet": "systemctl restart {kubelet}",
}, without("of kubelet", "args kubelet", "flags kubelet", "kubeadm-manifest kubelet"))

// externalEtcd applies where etcd is a systemd service, whose files could be anywhere.
var externalEtcd = over(etcdUnit("etcd"), Words{
	"args etcd":  onNode["args"],
	"flags etcd": "systemctl edit --full etcd && systemctl restart etcd # {2}",
}, without("of etcd", "etcdctl", "etcd-metrics", "kubeadm-manifest etcd",
	"etc manifests/etcd.yaml", "etc pki/etcd/peer.crt"))

func etcdUnit(unit string) Words {
	journal := "journalctl -u " + unit
	return Words{
		"logs etcd":          journal + " --since -{2}",
		"log etcd":           journal + " -n {2}",
		"ended etcd":         journal + " -n 50",
		"container-log etcd": journal + " -n {2}",
		"containers etcd":    "systemctl status " + unit + " --no-pager",
		"restart etcd":       "systemctl restart " + unit,
	}
}

// noEtcd removes the words that address the main etcd.
var noEtcd = without("etcdctl", "etcd-metrics", "of etcd", "args etcd", "logs etcd", "log etcd", "ended etcd",
	"containers etcd", "container-log etcd", "restart etcd", "process etcd", "pid etcd", "flags etcd", "restore-etcd")
