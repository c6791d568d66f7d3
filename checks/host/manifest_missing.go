package host

import (
	"cmp"
	_ "embed"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/program"
	"github.com/ktriage/ktriage/internal/kube/distro"
	"github.com/ktriage/ktriage/internal/model/unfinished"
)

//go:embed manifest_missing.md
var manifestMissingDoc string

// ManifestMissing checks that every control-plane component has a static pod manifest.
var ManifestMissing = &checks.Check{
	ID:        "host-manifest-missing",
	Component: collectors.Host,
	Title:     "every control-plane component has a static pod manifest",
	Doc:       manifestMissingDoc,
	Observes:  condition.ManifestInvalid,
	Needs:     []collectors.Any{host.Nodes},
	Remedies:  slices.Concat(findManifest, []checks.Remedy{regenerateManifest}),
	Run:       manifestMissing,
}

var (
	findManifest = []checks.Remedy{
		{
			Title:   "look for a moved copy or kubeadm's upgrade backup",
			Command: `find /etc /root /home /tmp /var/tmp -xdev -name '*'{name}'*.y*ml*' -ls`,
			Risk:    checks.ReadOnly,
			Where:   effect.Node,
		},
		{
			Title:   "put the latest copy of the manifest back",
			Unless:  "a restore or other maintenance is under way",
			Command: `cp -n {manifest-copy} {etc manifests/{name}.yaml}`,
			Risk:    checks.Disruptive,
			Where:   effect.Node,
			Effect:  effect.EditManifest,
		},
	}
	correctEtcdCopy = checks.Remedy{
		Title: "correct the copy so that etcd starts on its current data, with its last version and settings, and as the same member of its cluster; " +
			"then run ktriage doctor again for the command that puts it back",
		Risk:  checks.Disruptive,
		Where: effect.Node,
	}
	regenerateManifest = checks.Remedy{
		Title:   "regenerate the manifest from the cluster's kubeadm configuration",
		Command: `{kubeadm-manifest {component}} --config {kubeadm-file}`,
		Risk:    checks.Dangerous,
		If:      "there is no copy of the manifest",
	}
)

func manifestMissing(p *checks.Pass) {
	n, ok := controlPlane(p)
	if !ok {
		return
	}
	if g := missedOf(n, "manifest"); g != nil && len(n.Copies) == 0 { // with copies, the whole directory is gone
		p.Unknown(self(p), g)
		return
	}
	recovery := cmp.Or(n.Recovery, &unfinished.State{})
	if len(n.Manifests)+len(n.Copies) == 0 && len(recovery.Held) == 0 {
		p.Nothing(self(p), "no manifests in %s: the components are not static pods", n.Folder)
		return
	}
	for _, r := range host.Components {
		t := roleTarget(p, r)
		x := program.Of(n, r)
		status := checks.Warning
		if r == host.Etcd || r == host.APIServer {
			status = checks.Critical
		}
		switch held := recovery.Holds(string(r) + ".yaml"); {
		case x.Supervisor == host.AsStaticPod:
			p.OK(t, "defined in %s", x.DefinedBy).Saw(host.Nodes, "manifest", x.DefinedBy, "", "")
		case held != "":
			v := p.Judge(t, status, "stopped because an unfinished %s holds its manifest in %s", recovery.Kind, held).
				With(condition.Role, string(r))
			continueRecovery(v, recovery)
		case len(n.CopiesOf(r)) > 0 && !x.Runs():
			reportMissing(p, n, r, status)
		case r == host.Etcd && !n.UsesLocalEtcd():
			p.Nothing(t, "the API server uses an external etcd")
		case r == host.Etcd && distro.Named(string(n.Distribution)).Etcd.Datastore == distro.EtcdOnHost:
			p.Nothing(t, "%s does not run etcd as a static pod", n.Distribution)
		case x.HasOwnUnit():
			p.Nothing(t, "%s runs as a systemd service", r)
		case x.Supervisor == host.AsChildProcess:
			p.Nothing(t, "%s runs %s", x.Unit.Name, r)
		case r == host.Etcd && !n.ExpectsEtcdPod() && x.Runs():
			p.Nothing(t, "the API server uses an external etcd on this node")
		case r == host.Etcd && !n.ExpectsEtcdPod():
			p.Unknown(t, collectors.Gapf(collectors.Absent, "the API server uses an etcd on this node, but no manifest, systemd unit or process of it was found").
				With("start etcd in the way that it was installed"))
		case x.Runs():
			v := p.Warn(t, "running without a manifest in %s", n.Folder).WithEffect("the kubelet will not restart %s", r).
				Saw(host.Nodes, "manifest", "", "", "")
			if repairs := putBackCopies(v, n, r); len(repairs) > 0 {
				v.OnlyRemedy(repairs...)
			}
		default:
			reportMissing(p, n, r, status)
		}
	}
}

func reportMissing(p *checks.Pass, n host.Node, r host.Role, status checks.Status) {
	v := p.Judge(roleTarget(p, r), status, "the %s manifest is missing from %s", r, n.Folder).Saw(host.Nodes, "manifest", "", "", "").
		With(condition.Role, string(r))
	hasDefaultData := n.Recovery != nil && n.Recovery.DefaultData
	switch repairs := putBackCopies(v, n, r); {
	case len(repairs) > 0:
		v.OnlyRemedy(repairs...)
	case r == host.Etcd && len(n.CopiesOf(r)) > 0: // kubeadm's manifest could start on the wrong data as well
		v.OnlyRemedy(correctEtcdCopy)
	case r == host.Etcd && !hasDefaultData: // kubeadm's manifest would start an empty cluster of one
		v.OnlyRemedy(findManifest...)
	case n.CopiesSearched:
		regenerate := regenerateManifest
		regenerate.If = "you have no current copy of the manifest elsewhere"
		edited, wasEdited := editSinceUpgrade(n.ManifestTraces(r))
		if wasEdited {
			v.Note(checks.NoteReason, "the manifest may have had settings that kubeadm's configuration lacks: %s", edited)
		} else if r == host.Scheduler || r == host.Controllers { // they keep no data, and their manifests have no address of the node
			regenerate.Command, regenerate.Risk = `{kubeadm-stored} | {kubeadm-manifest {component}} --config /dev/stdin`, checks.Disruptive
			regenerate.Unless = "a restore or other maintenance is under way"
		}
		v.OnlyRemedy(regenerate)
		if len(n.CopiesOf(r)) == 0 {
			v.Note(checks.NoteDetail, "no copy that belongs to root was found in /etc, /root, /home, /tmp or the other usual places")
		}
	}
}

// editSinceUpgrade returns the last trace of a manifest, unless that is of kubeadm, which discards the earlier edits itself.
func editSinceUpgrade(traces host.Traces) (host.Trace, bool) {
	if len(traces) == 0 {
		return host.Trace{}, false
	}
	last := traces[len(traces)-1]
	return last, last.Kind != host.UpgradeTrace
}
