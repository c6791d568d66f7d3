package restore

import (
	"crypto/sha256"
	"fmt"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/analysis/staticetcd"
	"github.com/ktriage/ktriage/internal/model/unfinished"
)

// A step is finished on all of its nodes before the next begins. Its scripts have @NAME@ for the values of Runbook.script.
type step struct {
	title, why string
	once       bool   // the first member suffices
	script     string // for the restored members
	leftOut    string // for the others
	// apiServers is for the control-plane nodes, if etcd has nodes of its own. With once, it takes the place of script.
	apiServers string
}

var steps = []step{
	{
		title: "Restore into a new directory", script: prepareScript,
		why: "This step stops nothing. It fails on a node whose data is newer than the snapshot. The data disk needs free space of twice the snapshot's size.",
	},
	{
		title: "Stop the control plane", script: stopScript, leftOut: leaveOutScript, apiServers: stopAPIScript,
		why: "Workloads keep running. Every API server must stop, because its cache would outlive the restore. The step checks again that no node has newer data.",
	},
	{title: "Switch to the restored data", why: "The old data is renamed, not deleted. The kubelet restarts, so that it starts etcd without a back-off delay.", script: swapScript},
	{title: "Check etcd", why: "Every member must be healthy before an API server starts.", once: true, script: healthScript},
	{title: "Start the control plane", why: "The static pod manifests are moved back unchanged.", script: startScript, apiServers: startAPIScript},
	{title: "Check the cluster", why: "When this step is done, run `ktriage doctor` and save a new snapshot.", once: true, script: verifyScript, apiServers: verifyScript},
	{
		title: "Rejoin the nodes that were left out", leftOut: rejoinScript,
		why: "Do one node at a time. Each needs ktriage, which compares the node's data with the restored cluster. Skip a node that is gone.",
	},
}

// DiscardVariable, if it is "yes" in the operator's shell, lets the steps replace newer data.
const DiscardVariable = "KTRIAGE_DISCARD_LOCAL_WRITES"

// HasOnlyDamagedData reports whether the node's database is damaged, and its member cannot serve the data either.
func (r *Runbook) HasOnlyDamagedData() bool {
	_, answers := r.ViewOf(r.Node.Peer)
	return r.Files.Damage != "" && !answers
}

// goneVariable lists the addresses of former members that now belong to another cluster.
const goneVariable = "KTRIAGE_REUSED_ADDRESSES"

// script returns a script's commands for one member. Every value is quoted and substituted once.
func (r *Runbook) script(script string, m staticetcd.Peer) string {
	when := func(condition bool, text string) string {
		if condition {
			return text
		}
		return ""
	}
	bound := r.BoundFor(m, r.Snapshot, hasPeer(r.Members, m))
	whyNoCopy := "they are those of a separate cluster"
	if bound.CannotCopy && !bound.Separate {
		whyNoCopy = "a copy of that file would not keep them"
	}
	containers := listContainers
	if r.otherEtcdPods(m) != "" && strings.Contains(script, "@CONTAINERS@") {
		containers, script = "containers", containersFunction+script
	}
	text := strings.NewReplacer(
		"@RUN@", r.Runtime.runFunction(),
		"@DEMAND_TOOL@", when(r.Runtime == CRIO, demandToolScript),
		"@CONTAINERS@", containers,
		"@FETCH@", when(!r.Node.HasURL(m.URLs), fetchScript),
		"@SKIP_HASH@", when(!r.Snapshot.Checksum, "--skip-hash-check "),
		"@FIND_WAL@", when(r.Node.WALDir != "", findWALScript),
		"@SWAP_WAL@", when(r.Node.WALDir != "", swapWALScript),
		"@DISARM@", when(len(r.Snapshot.Alarms) > 0, "retry \"etcd to disarm its alarms\" ctl alarm disarm\n"),
		"@KEEP@", when(!bound.Separate && !bound.CannotCopy, keepScript),
		"@DEMAND_CONSENT@", when(bound.CannotCopy, demandConsentScript),
		"@WHY_NO_COPY@", whyNoCopy,
		"@SAME_CA@", when(len(r.ClusterCA) > 0, sameCAScript),
		"@PROBE@", when(len(r.LeftOut) > 0, probeScript),
		"@DEMAND_API@", when(r.HasAPIServer, demandAPIScript),
	).Replace(script)
	for _, f := range slices.Backward(functions) {
		text = when(strings.Contains(text, f[0]), f[1]+"\n") + text
	}

	peerURLs := strings.Join(m.URLs, ",")
	var peerFlags []string
	for _, p := range slices.Concat(r.Members, r.LeftOut) {
		peerFlags = append(peerFlags, "initial-advertise-peer-urls="+p.URLs[0])
	}
	sameWAL := "! flag 'wal-dir.*'"
	if dir := r.Node.Flags["wal-dir"]; dir != "" {
		sameWAL = "flag " + command.Quote("wal-dir="+regexp.QuoteMeta(dir))
	}
	pairs := []string{
		"@ETCDCTL_FLAGS@", r.etcdctlFlags(m), "@SAME_WAL@", sameWAL,
		"@RECORD_LINES@", quoteAll(r.record().Lines(), " \\\n  "), "@LEFT_OUT@", quoteAll(r.leftOutPorts(), " "),
		"@PEER_PATTERNS@", quoteAll(peerFlags, " \\\n  -e "),
	}
	for name, value := range map[string]string{
		"NAME": m.Name, "LABEL": m.Label(), "PEER_URL": m.URLs[0], "PEER_URLS": peerURLs,
		"PEER_FLAG": "initial-advertise-peer-urls=" + regexp.QuoteMeta(peerURLs),
		"CLUSTER":   staticetcd.InitialCluster(r.Members), "COUNT": strconv.Itoa(len(r.Members)), "ENDPOINT": r.endpoint(r.Members[0]),
		"STAMP": r.Stamp, "TOKEN": "restore-" + r.Stamp, "BUMP": strconv.FormatInt(r.Bump, 10), "IMAGE": r.Node.Image,
		"SNAPSHOT": r.Path, "SNAPSHOT_DIR": path.Dir(r.Path), "SHA256": r.SHA256, "ORIGIN": hostOf(r.Node.Peer) + ":" + r.Path,
		"UP_TO": strconv.FormatInt(bound.UpTo, 10), "ALSO": strconv.FormatInt(bound.Also, 10), "DISCARD": DiscardVariable,
		"DATA_VARIABLE": dataVariable, "WAL_VARIABLE": walVariable,
		"STAGED": "ktriage-restore-" + r.Stamp, "ASIDE": staticetcd.Aside("", r.Stamp),
		"MANIFESTS": staticetcd.ManifestDir, "MANIFEST": staticetcd.Manifest, "STOPPED": staticetcd.StoppedManifest,
		"CA": staticetcd.ConfigDir + "/pki/ca.crt", "CA_SHA256": fmt.Sprintf("%x", sha256.Sum256(r.ClusterCA)),
		"OTHER_PODS": r.otherEtcdPods(m),
		"GONE":       goneVariable, "MEMBERS_FLAG": r.membersFlag(),
		"HELD": unfinished.HoldingDir, "RECORD": unfinished.RecordFile, "SEPARATED": unfinished.SeparatedFile,
	} {
		pairs = append(pairs, "@"+name+"@", command.Quote(value))
	}
	return strings.NewReplacer(pairs...).Replace(text)
}

func quoteAll(values []string, separator string) string {
	quoted := make([]string, len(values))
	for i, v := range values {
		quoted[i] = command.Quote(v)
	}
	return strings.Join(quoted, separator)
}

func (r *Runbook) record() unfinished.Record {
	return unfinished.Record{Stamp: r.Stamp, Snapshot: r.Path, SHA256: r.SHA256, Members: staticetcd.InitialCluster(r.Members), Bump: r.Bump}
}

// leftOutPorts returns HOST/PORT of each member that is left out, as bash's /dev/tcp wants them.
func (r *Runbook) leftOutPorts() (ports []string) {
	for _, m := range r.LeftOut {
		if u, err := url.Parse(m.URLs[0]); err == nil {
			ports = append(ports, u.Hostname()+"/"+u.Port())
		}
	}
	return ports
}

// hostOf returns the host of a valid peer, with the brackets that scp wants around IPv6.
func hostOf(p staticetcd.Peer) string {
	_, address, _ := strings.Cut(p.URLs[0], "://")
	return address[:strings.LastIndex(address, ":")]
}

func (r *Runbook) endpoint(m staticetcd.Peer) string {
	return strings.Join(r.Node.ClientURLsOf(m.URLs), ",")
}

func (r *Runbook) etcdctlFlags(m staticetcd.Peer) string {
	flags := []string{"--endpoints=" + r.endpoint(m)}
	for _, f := range [][2]string{{"--cacert=", "trusted-ca-file"}, {"--cert=", "cert-file"}, {"--key=", "key-file"}} {
		if file := r.Node.Flags[f[1]]; file != "" {
			flags = append(flags, f[0]+file)
		}
	}
	return quoteAll(flags, " \\\n    ")
}
