package host

import (
	"fmt"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/analysis/staticetcd"
	"github.com/ktriage/ktriage/internal/edit"
)

// remountData returns the repairs of a --data-dir that no volume covers. Only the operator knows which of two directories has the
// right data, so each gets a command.
func remountData(m host.Manifest, dir string, isOnlyMember bool) []checks.Remedy {
	volume, found := staticetcd.UnusedVolume(m)
	if !found || !isOnlyMember || staticetcd.IsTemporary(volume.Host) {
		return []checks.Remedy{{
			Title: "make --data-dir match the mountPath of the data volume", Command: "vi {manifest}",
			Risk: checks.Dangerous, Where: effect.Node, Effect: effect.EditManifest,
		}}
	}
	use := func(data, change string, does effect.Kind) checks.Remedy {
		r := checks.Remedy{
			Title:  fmt.Sprintf("start etcd on the data in %s: %s", data, change),
			Action: &edit.File{Kind: edit.Manifest, Name: m.Pod, Changes: []edit.Change{{Op: edit.UseData, Name: data}}, SingleMember: true},
			Risk:   checks.Dangerous, Where: effect.Node, Effect: does,
			Cost: effect.Cost{GivesUp: "what was written to the empty database"},
		}
		if dir != volume.Host {
			r.If = data + " has the data that the cluster is to use"
		}
		return r
	}
	remedies := []checks.Remedy{use(volume.Host, "set --data-dir="+volume.Inside, effect.EditManifest)}
	switch {
	case dir == volume.Host:
	case staticetcd.IsTemporary(dir):
		remedies = append(remedies, checks.Remedy{
			Title: "move " + dir + " to a permanent place, such as /var/lib/etcd-restored, and give that to ktriage fix manifest etcd --use-data",
			If:    dir + " has the data that the cluster is to use",
			Risk:  checks.Dangerous, Where: effect.Node, Effect: effect.BootstrapEtcd,
		})
	default:
		remedies = append(remedies, use(dir, "mount it, and set --data-dir="+volume.Inside, effect.BootstrapEtcd))
	}
	return remedies
}

// isOnlyMember reports whether nothing on the node or in the record points to other members.
func isOnlyMember(p *checks.Pass, n host.Node) bool {
	peers, gap := checks.One(p, host.Peers)
	files, _ := checks.One(p, host.Named) // without them, the endpoint is not known to be local
	record, _ := checks.One(p, healthy.Given)
	if len(record.ControlPlane()) > 1 {
		return false
	}
	return gap == nil && !staticetcd.NamesOtherMembers(n, peers) && staticetcd.IsOwnEndpoint(n, files)
}
