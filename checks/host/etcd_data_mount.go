package host

import (
	"fmt"
	"net"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/model/staticetcd"
)

// remountData returns the repairs of a --data-dir that no volume covers. Only the operator knows which of two directories has the
// right data, so each gets a command. ktriage fix makes neither edit, because it never moves etcd to other data.
func remountData(m host.Manifest, dir string, isOnlyMember bool) []checks.Remedy {
	edit := checks.Remedy{Risk: checks.Dangerous, Where: effect.Node, Effect: effect.EditManifest}
	volume, found := dataVolume(m)
	if !found || !isOnlyMember || !slices.Contains(m.Args, "--data-dir="+dir) || slices.ContainsFunc([]string{dir, volume.Inside, volume.Host}, needsQuotes) {
		edit.Title, edit.Command = "make --data-dir match the mountPath of the data volume", "vi {manifest}"
		return []checks.Remedy{edit}
	}
	// Nothing is changed unless the directory has data, and the manifest spells both paths as sed expects them.
	use := func(data, change, script string, does effect.Kind) []checks.Remedy {
		choice := edit
		choice.Effect = does
		choice.Title = fmt.Sprintf("start etcd on the data in %s: %s", data, change)
		choice.Command = fmt.Sprintf(`ls %s/member/snap/db && grep ' path: %s$' {manifest} && grep 'data-dir=%s$' {manifest} && `+
			`cp --backup=numbered {manifest} /root/etcd.yaml.before && sed -i '%s' {manifest}`, data, volume.Host, dir, script)
		choice.If = "this is the only control-plane node, and " + data + " has the data that the cluster is to use"
		choice.Cost = effect.Cost{GivesUp: "what was written to the empty database"}
		return []checks.Remedy{choice, {
			Title: "wait for etcd, and restart the programs that have cached the empty database",
			Command: fmt.Sprintf(`timeout 180 sh -c 'until pgrep -f "^etcd .*--data-dir=%s( |$)"; do sleep 2; done' && `, volume.Inside) +
				"{restart kube-apiserver}; {restart kube-controller-manager}; {restart kube-scheduler}", // one may have exited
			Risk: checks.Disruptive, Where: effect.Node, Then: true,
		}}
	}
	setFlag := fmt.Sprintf(`s|--data-dir=%s$|--data-dir=%s|`, dir, volume.Inside)
	remedies := use(volume.Host, "set --data-dir="+volume.Inside, setFlag, effect.EditManifest)
	if dir != volume.Host {
		setVolume := fmt.Sprintf(`s| path: %s$| path: %s|`, volume.Host, dir)
		remedies = append(remedies, use(dir, "mount it, and set --data-dir="+volume.Inside, setFlag+"; "+setVolume, effect.BootstrapEtcd)...)
	}
	return remedies
}

// dataVolume returns the only hostPath of etcd's pod that no flag refers to.
func dataVolume(m host.Manifest) (host.Mount, bool) {
	unused := slices.DeleteFunc(slices.Clone(m.Mounts), func(x host.Mount) bool {
		return slices.ContainsFunc(m.Args, func(arg string) bool {
			_, value, _ := strings.Cut(arg, "=")
			return kube.IsMounted([]string{x.Inside}, value)
		})
	})
	if len(unused) != 1 {
		return host.Mount{}, false
	}
	return unused[0], true
}

// isOnlyMember reports whether nothing on the node points to other members. The first node of a larger cluster lists only itself
// in --initial-cluster, but its kubeconfig usually names a load balancer.
func isOnlyMember(p *checks.Pass, n host.Node) bool {
	peers, gap := checks.One(p, host.Peers)
	files, _ := checks.One(p, host.Named) // without them, the endpoint is not known to be local
	own := net.JoinHostPort(n.Advertised(), n.Port())
	members := staticetcd.ParseInitialCluster(n.Flag(host.Etcd, "initial-cluster", ""))
	return gap == nil && len(peers) == 0 && len(members) <= 1 && files.Endpoint == own
}
