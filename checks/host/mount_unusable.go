package host

import (
	_ "embed"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/model/function"
)

//go:embed mount_unusable.md
var mountUnusableDoc string

// MountUnusable checks the mount options of the directories that every pod needs.
var MountUnusable = &checks.Check{
	ID:        "host-mount-unusable",
	Component: collectors.Host,
	Title:     "the kubelet and the container runtime can write their directories and execute the CNI plugins",
	Doc:       mountUnusableDoc,
	Observes:  condition.DiskFailing,
	Needs:     []collectors.Any{host.Nodes, host.Storage},
	Remedies:  remount,
	Run:       mountUnusable,
}

// writtenForPods lists the places that must be writable for a pod to start.
var writtenForPods = []string{host.KubeletPlace, host.RuntimePlace, host.PodLogsPlace, host.AddressesPlace}

// changeMountOption changes an option of one mount, and leaves the file system and its other mounts as they are.
func changeMountOption(option string) checks.Remedy {
	return checks.Remedy{
		Title: "remount {file} with the " + option + " option; also correct /etc/fstab if it has the old option", Command: "mount -o remount,bind," + option + " {file}",
		Risk: checks.Disruptive, Where: effect.Node, Unless: "the present mount option was set on purpose", Cost: effect.Cost{Confined: true},
	}
}

func makeWritable() checks.Remedy {
	r := changeMountOption("rw")
	r.When = effect.DiskSound
	return r
}

func mountUnusable(p *checks.Pass) {
	t := placeNamed(p, "mounts")
	d, gap := checks.One(p, host.Storage)
	if gap != nil {
		p.Unknown(t, gap)
		return
	}
	needed := slices.DeleteFunc(slices.Clone(d.Places), func(x host.Place) bool { return !slices.Contains(writtenForPods, x.What) })
	if len(needed) == 0 {
		p.Nothing(t, "no directory of the kubelet or the container runtime was found")
		return
	}
	data, _ := d.Data()
	reported := map[string]bool{data.Mount: data.ReadOnly} // by host-etcd-fs-type
	usable := true
	fail := func(x host.Place, format string) *checks.Verdict {
		usable = false
		v := p.Critical(placeNamed(p, "mount"+x.Mount), format, x.Mount, x.What).About(onNode(p, condition.RefFile, x.Path)).
			WithEffect("pods cannot start on this node").Flag(condition.Failure).Flag(function.StartPods.Stopped()).With(condition.File, x.Mount)
		if x.ReadOnly && slices.ContainsFunc(needed, func(y host.Place) bool { return y.Mount == x.Mount && y.What == host.RuntimePlace }) {
			v.With(condition.HoldsFilesOf, string(condition.Runtime))
		}
		return v
	}
	for _, x := range needed {
		switch {
		case !x.ReadOnly:
		case reported[x.Mount]:
			usable = false
		case x.OnlyMount:
			fail(x, "%s is mounted read-only, and holds %s").Saw(host.Storage, "options", "ro", "rw", "").OnlyRemedy(makeWritable())
		default:
			fail(x, "the file system at %s is read-only, and holds %s").Saw(host.Storage, "readOnly", "true", "false", "")
		}
		reported[x.Mount] = reported[x.Mount] || x.ReadOnly
	}
	if x := d.Plugins; x != nil && x.NoExec {
		fail(*x, "%s is mounted noexec, and holds %s").Saw(host.Storage, "options", "noexec", "exec", "").
			Observes(condition.CNIFailing).Blames(condition.PermissionDenied).OnlyRemedy(changeMountOption("exec")).Observation.Says = condition.NamesCause
	}
	switch {
	case usable:
		p.OK(t, "no read-only mount holds the files of the kubelet or the container runtime")
	case data.ReadOnly:
		p.Nothing(t, "host-etcd-fs-type reports the read-only file system that holds etcd's data")
	}
}
