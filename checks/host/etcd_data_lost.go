package host

import (
	_ "embed"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/analysis/staticetcd"
	"github.com/ktriage/ktriage/internal/model/provenance"
	"github.com/ktriage/ktriage/internal/model/unfinished"
)

//go:embed etcd_data_lost.md
var etcdDataLostDoc string

// EtcdDataLost checks that etcd still has the cluster's data.
var EtcdDataLost = &checks.Check{
	ID:        "host-etcd-data-lost",
	Component: collectors.Host,
	Title:     "etcd still has the cluster's data",
	Doc:       etcdDataLostDoc,
	Observes:  condition.DataLost,
	Needs:     []collectors.Any{host.Nodes, host.Storage, host.Peers, host.Named, healthy.Given},
	Remedies: []checks.Remedy{
		findData,
		{
			Title:   "check the age of the namespaces to confirm the loss; admin.conf has lost its RBAC binding",
			Command: `kubectl --kubeconfig {etc super-admin.conf} get namespaces`,
			Risk:    checks.ReadOnly,
		},
		{Title: "read how to recover", Command: `ktriage explain host-etcd-data-lost`, Risk: checks.ReadOnly},
		{
			Title:   "verify a snapshot and print its restore runbook",
			Command: "{restore-runbook}",
			Risk:    checks.Safe,
		},
	},
	Run: etcdDataLost,
}

var (
	findData = checks.Remedy{
		Title:   "look for an unmounted data disk, the old directory or a backup",
		Command: `lsblk -f; find /var/lib /etc /root -maxdepth 6 -path '*/member/snap/db' -ls`,
		Risk:    checks.ReadOnly,
		Where:   effect.Node,
	}
	holdEtcd = checks.Remedy{
		Title:   "keep etcd from starting",
		Command: "mv --backup=numbered {manifest} " + unfinished.StoppedManifest,
		Risk:    checks.Safe, Where: effect.Node, Effect: effect.EditManifest,
		Cost: effect.Cost{Confined: true, Undo: "move the manifest back"},
	}
	// RebuildFromPeers replaces the data of the node's etcd member.
	RebuildFromPeers = checks.Remedy{
		Title:  "rebuild the etcd member from the other members",
		Action: command.ReplaceMember(), When: effect.QuorumHolds,
		Risk: checks.Disruptive, Where: effect.Node,
	}
	bringData = checks.Remedy{
		Title:   "read how to bring the data back from its disk, from the other members or from a snapshot",
		Command: "ktriage explain host-etcd-data-lost",
		Risk:    checks.ReadOnly, Role: checks.Repair,
	}
)

func etcdDataLost(p *checks.Pass) {
	n, ok := controlPlane(p)
	if !ok {
		return
	}
	t := roleTarget(p, host.Etcd)
	m, _ := n.Manifest(host.Etcd)
	if dir, _ := m.Flag("data-dir"); path.IsAbs(dir) && len(m.MountPaths) > 0 && m.Unmounted(dir) && n.EtcdHoldsCluster() {
		v := p.Critical(t, "etcd starts with an empty database, because no volumeMount in %s covers --data-dir=%s", m.Path, dir).
			With(condition.FlagName, "data-dir").With(condition.Path, dir).
			Saw(host.Nodes, "mounts", checks.List(m.MountPaths, 5), "", "").
			With(condition.Role, string(host.Etcd)).With(condition.Manifest, m.Path).
			OnlyRemedy(remountData(m, dir, isOnlyMember(p, n))...)
		if len(n.Of(host.Etcd)) == 0 {
			v.Flag(condition.StartsEmpty)
		}
		return
	}
	disks, gap := checks.One(p, host.Storage)
	if gap != nil {
		p.Unknown(t, gap)
		return
	}
	if wouldStartEmpty(n, disks) {
		switch n.EtcdDataDir().Kind() {
		case provenance.Observed:
			if n.EtcdHoldsCluster() {
				reportMissingData(p, m, disks.Emptied)
			} else {
				p.Unknown(t, unprovenStore(disks.Emptied.Path+" has no data")).
					With(condition.Role, string(host.Etcd)).With(condition.Manifest, m.Path).Flag(condition.StartsEmpty)
			}
			return
		case provenance.Assumed: // no cause, but reason enough to withhold the steps that would start etcd
			gap := collectors.Gapf(collectors.Absent, "etcd's data directory is not known, and the default, %s, has no data", disks.Emptied.Path)
			p.Unknown(t, gap.With("find etcd's data before you start it: ktriage explain host-etcd-data-lost")).
				With(condition.Role, string(host.Etcd)).With(condition.Manifest, m.Path).Flag(condition.StartsEmpty)
			return
		}
	}
	if data := withoutWAL(n, disks); isStoppedJoiner(n, m, data, p.Now()) {
		p.Critical(t, "data is missing from %s, so the member cannot rejoin its cluster by itself", data.Path).
			Saw(host.Storage, "WAL files", "none", "", "").With(condition.Role, string(host.Etcd)).With(condition.Path, data.Path).
			Observes(condition.MembershipMismatch).OnlyRemedy(findData, RebuildFromPeers, bringData)
		return
	}
	peers, _ := checks.One(p, host.Peers)
	data := disks.Etcd
	inUse := firstUse(n, data)
	switch {
	case inUse.at.IsZero():
		p.Nothing(t, "needs a readable etcd data directory, and kubeadm's kubelet.conf or an older kube-apiserver process")
	case len(peers) > 0 || n.Flag(host.Etcd, "initial-cluster-state", "") == "existing":
		p.Nothing(t, "this member replicates its data from its peers")
	case !n.EtcdHoldsCluster() && !n.HasAPIServer():
		p.Nothing(t, "no API server on this node uses the etcd in %s", data.Path)
	case !n.EtcdHoldsCluster() && data.Initialized.After(inUse.at):
		p.Unknown(t, unprovenStore(data.Path+" was created after the node's setup"))
	case data.Initialized.After(inUse.at) && slices.ContainsFunc(n.Manifests, isDisplacedEtcd):
		p.Unknown(t, collectors.Gapf(collectors.Absent, "--etcd-servers names a new etcd in %s, and not the static pod etcd, which may still have the data", data.Path).
			With("check the API server's --etcd-servers before you restore anything"))
	case data.Initialized.After(inUse.at):
		p.Critical(t, "data loss: etcd started with an empty database in %s %s ago", data.Path, checks.Span(p.Now().Sub(data.Initialized))).
			Note(checks.NoteDetail, "%s %s ago", inUse.event, checks.Span(p.Now().Sub(inUse.at))).With(condition.Path, data.Path).
			Saw(host.Storage, "member directory created", data.Initialized.Format(time.RFC3339), "", "").
			Saw(inUse.fact, inUse.field, inUse.at.Format(time.RFC3339), "", "").
			With(condition.Role, string(host.Etcd))
	case data.Initialized.IsZero():
		p.Nothing(t, "the data was restored or copied, or its origin is no longer on disk")
	default:
		p.OK(t, "%s dates from the node's setup", data.Path)
	}
}

// isDisplacedEtcd reports whether a manifest is that of the usual etcd, while the API server uses another.
func isDisplacedEtcd(m host.Manifest) bool { return m.Separate && m.Pod == string(host.Etcd) }

func unprovenStore(observation string) *collectors.Gap {
	return collectors.Gapf(collectors.Absent, "%s, but no --etcd-servers on this node names that etcd", observation).
		With("if it is the cluster's etcd, read the check's page: ktriage explain host-etcd-data-lost")
}

// A use shows that the cluster had data at some time.
type use struct {
	at           time.Time
	event, field string
	fact         collectors.Any
}

// startWithoutEtcd is well above the time for which a new kube-apiserver waits for etcd before it exits: 20 s
// (k8s.io/apiserver, storagebackend/factory/etcd3.go, dialTimeout).
const startWithoutEtcd = 2 * time.Minute

// firstUse returns kubeadm's setup of the kubelet or, without kubeadm, the start of an API server that has only this node's etcd
// and is too old to have waited for the data directory.
func firstUse(n host.Node, data *host.EtcdData) use {
	if data == nil {
		return use{}
	}
	if !data.Bootstrapped.IsZero() {
		return use{data.Bootstrapped, "the node was set up", "kubelet.conf written", host.Storage}
	}
	server := n.Flag(host.APIServer, "etcd-servers", "")
	isOnlyStore := server != "" && slices.Contains(strings.Split(n.Flag(host.Etcd, "listen-client-urls", ""), ","), server)
	for _, process := range n.Of(host.APIServer) {
		// A step of the clock moves the start times of processes, but not the time of a directory.
		etcdIsLater := slices.ContainsFunc(n.Of(host.Etcd), func(etcd host.Process) bool { return etcd.Started.Sub(process.Started) > startWithoutEtcd })
		if isOnlyStore && etcdIsLater && !process.Started.IsZero() && data.Initialized.Sub(process.Started) > startWithoutEtcd {
			return use{process.Started, "kube-apiserver started on the earlier data", "kube-apiserver started", host.Nodes}
		}
	}
	return use{}
}

// wouldStartEmpty reports whether a stopped etcd that once had data may create a new cluster at its next start. One that lists other
// members joins them or exits, and a recovery removes the data on purpose.
func wouldStartEmpty(n host.Node, disks host.Disks) bool {
	return isStopped(n, disks.Emptied) &&
		n.Flag(host.Etcd, "initial-cluster-state", "new") == "new" && len(staticetcd.ParseInitialCluster(n.Flag(host.Etcd, "initial-cluster", ""))) <= 1
}

// joinTime is how long after it has got its manifest a new member may take to start (heuristic).
const joinTime = 5 * time.Minute

// withoutWAL returns etcd's data directory if it has no WAL, or nil. A failed start leaves a new database file in an emptied directory.
func withoutWAL(n host.Node, disks host.Disks) *host.EtcdData {
	if data := disks.Etcd; data != nil && data.LacksWAL && n.Flag(host.Etcd, "wal-dir", "") == "" {
		return data
	}
	return disks.Emptied
}

// isStoppedJoiner reports whether the data is that of a stopped member that joined its cluster some time ago.
// Such a member never starts a new cluster.
func isStoppedJoiner(n host.Node, m host.Manifest, data *host.EtcdData, now time.Time) bool {
	if !isStopped(n, data) || m.Path == "" || m.Broken != "" || n.Flag(host.Etcd, "initial-cluster-state", "") != "existing" {
		return false
	}
	return now.Sub(data.Bootstrapped) > joinTime && now.Sub(m.Modified) > joinTime
}

// isStopped reports whether etcd does not run on a node that kubeadm has set up, and no recovery has stopped it. data may be nil.
func isStopped(n host.Node, data *host.EtcdData) bool {
	return data != nil && !data.Bootstrapped.IsZero() &&
		len(n.Of(host.Etcd)) == 0 && missedOf(n, "processes") == nil && n.InItsNetwork() &&
		(n.Recovery == nil || n.Recovery.Kind == unfinished.None)
}

func reportMissingData(p *checks.Pass, m host.Manifest, data *host.EtcdData) {
	definition := "manifest"
	if m.Path == "" {
		definition = "unit"
	}
	v := p.Critical(roleTarget(p, host.Etcd), "data is missing from %s on a node that was set up %s ago",
		data.Path, checks.Span(p.Now().Sub(data.Bootstrapped))).With(condition.Path, data.Path).
		WithEffect("etcd's %s lists no other member, so starting etcd would create an empty cluster", definition).
		Saw(host.Storage, "kubelet.conf written", data.Bootstrapped.Format(time.RFC3339), "", "").
		With(condition.Role, string(host.Etcd)).With(condition.Manifest, m.Path).Flag(condition.StartsEmpty).OnlyRemedy(findData)
	recovery := bringData
	if recovery.Then = m.Path != ""; recovery.Then {
		v.Remedy(holdEtcd)
	}
	v.Remedy(recovery)
}
