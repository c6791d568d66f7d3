package upgrade

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/kube/lifecycle"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// A loss is a manual edit without which a component does not serve its data, or rejects issued credentials.
type loss struct {
	program          lifecycle.Program
	setting, outcome string
	change           string // to kubeadm's stored configuration; empty if only a patch can keep the edit
}

const (
	cannotSeePatches = "ktriage cannot see patches, so it reports this until you add a suppression to its configuration"
	patched          = "you use kubeadm upgrade --patches instead, which ktriage cannot see"
)

// patchEachNode is for a setting that kubeadm's configuration cannot hold, because all nodes share that.
var patchEachNode = checks.Remedy{
	Title: "keep each node's own value with kubeadm upgrade --patches, because the nodes differ; " + cannotSeePatches, Risk: checks.Safe,
}

// contradicts reports whether two losses need different values for one setting of the stored configuration.
func (x loss) contradicts(other loss) bool {
	return x.program == other.program && x.setting == other.setting && x.outcome != other.outcome
}

func (x loss) remedy() checks.Remedy {
	if x.change == "" {
		return checks.Remedy{Title: "keep the setting with kubeadm upgrade --patches; " + cannotSeePatches, Risk: checks.Safe}
	}
	r := editStored(x.program, x.change)
	r.Unless = patched
	return r
}

func (p *pass) lossOf(i instance, d drift.Drift, r rewrite) (loss, bool) {
	if x, lost := p.statefulLoss(i, d, r); lost {
		return x, true
	}
	x := loss{i.program, d.Setting, "on stale or empty data: " + describe(d),
		"store the present value of " + d.Setting + " in apiServer.extraArgs"}
	if d.Setting == "--etcd-servers" {
		x.change = "store the present --etcd-servers and their TLS files under etcd.external"
	}
	if i.program == lifecycle.Etcd {
		x.change = "set etcd.local.dataDir to the data's directory on the host; use a patch for a WAL directory, or if the path differs between nodes"
	}
	if d.Setting != "--quota-backend-bytes" {
		return x, p.locatesData(i, d)
	}
	x.outcome, x.change = "with a database near or above its quota: "+describe(d), "store the present quota in etcd.local.extraArgs"
	quota, _ := strconv.ParseInt(d.Good.Text, 10, 64) // 0, the default, if it is not set
	sizes, gap := each(p, etcd.DB)
	for _, a := range sizes {
		if a.Target.Is(i.Target) {
			return x, quota >= 0 && float64(a.Value.Size) >= nearQuota*float64(cmp.Or(quota, etcd.DefaultQuota))
		}
	}
	p.unseen(now, "etcd/"+i.node+"/size", "whether the database on "+i.node+" fits kubeadm's quota", cmp.Or(gap, lack("", "its size was not seen")))
	return x, false
}

// nearQuota is the share of its quota from which a database may fill it soon after the upgrade (heuristic).
const nearQuota = 0.8

// locatesData reports whether a difference would lead to other data, as after a restore to another directory.
func (p *pass) locatesData(i instance, d drift.Drift) bool {
	switch d.Setting {
	case "--etcd-servers":
		kept := func(server string) bool { return strings.Contains(d.Present.Text, server) }
		stacked := p.Stored.Config.Etcd.External == nil && slices.ContainsFunc(p.of(lifecycle.Etcd), func(member instance) bool {
			return slices.ContainsFunc(strings.FieldsFunc(member.flags["advertise-client-urls"], func(r rune) bool { return r == ',' }), kept)
		})
		return !stacked && !kept("//localhost:") && !slices.ContainsFunc(strings.Split(d.Good.Text, ","), kept)
	case "--etcd-prefix", "--etcd-servers-overrides", "--wal-dir":
		return setup.HazardOf(condition.Program(i.program), setup.Change{Setting: d.Setting, From: d.Present.Text, To: d.Good.Text}).Harm == setup.RedirectsData
	}
	want := cmp.Or(p.Stored.Config.Etcd.Local.DataDir, "/var/lib/etcd")
	return i.program == lifecycle.Etcd && d.Good.Text == want && !p.keepsDataDir(i)
}

// keepsDataDir reports whether etcd's data is where kubeadm expects it on the host, whatever its path in the container.
func (p *pass) keepsDataDir(i instance) bool {
	return i.Manifest != nil && i.Manifest.OnHost(i.flags["data-dir"]) == cmp.Or(p.Stored.Config.Etcd.Local.DataDir, "/var/lib/etcd")
}

// unmounted reports the files in kubeadm's extraArgs that its extraVolumes do not mount.
func (p *pass) unmounted() {
	for _, program := range controlPlane {
		flags := p.Stored.Config.ExtraArgs(string(program))
		for _, name := range slices.Sorted(maps.Keys(flags)) {
			if file := flags[name]; host.IsInputFile(name, file) && p.lacksMount(program, file) {
				mount := editStored(program, "mount the file through extraVolumes, or remove the flag if no manifest has it")
				mount.Unless = patched
				p.add(checks.Critical, now, string(program)+"/"+name,
					"kubeadm would start %s with --%s=%s from its extraArgs, but no extraVolumes entry mounts that file", program, name, file).first(mount)
			}
		}
	}
}
