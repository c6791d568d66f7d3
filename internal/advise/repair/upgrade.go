package repair

import (
	"cmp"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/kube/lifecycle"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/parse/phrase"
)

// AfterUpgrade returns the repair for a node that has not worked since a package was upgraded. on is the node of
// the finding. It returns nil for any other finding, and if the node's files were not read.
func AfterUpgrade(f checks.Finding, on string, views []*collectors.Snapshot) []checks.Remedy {
	for _, view := range views {
		node, _ := host.Nodes.One(view)
		if node.Name != on || on == "" {
			continue
		}
		files, _ := host.Named.One(view)
		if r := afterUpgrade(f, node, files); r.Action != nil {
			r.On, r.Risk, r.Effect = on, checks.Disruptive, effect.StartPods
			r.Cost.Undo = effect.Journal
			return []checks.Remedy{r}
		}
	}
	return nil
}

func afterUpgrade(f checks.Finding, node host.Node, files host.Files) checks.Remedy {
	kubelet, _ := files.SetupOf(host.Kubelet)
	runtime, _ := files.SetupOf(host.Runtime)
	switch {
	case Quotes(f, "kubelet-flag") && kubelet.Unit == "kubelet.service":
		if mayRunOnDocker(kubelet.Flags, files.Configs) {
			return checks.Remedy{}
		}
		return removeKubeletFlags(cmp.Or(f.Values(condition.UnknownFlag)...), kubelet.Flags)
	case Quotes(f, "cri-disabled") && runtime.Unit == "containerd.service":
		if kubeletCgroupDriver(files) == "" { // the plugin could come up with another driver than the kubelet's
			return checks.Remedy{}
		}
		return withCgroupDriver(enableCRI(runtime.Config), files)
	case Quotes(f, "kubelet-refuses-cgroup-v1"):
		return checks.Remedy{
			Title:  "let the kubelet run on cgroup v1, by setting failCgroupV1 to false; a later release will need cgroup v2",
			Action: &edit.File{Kind: edit.KubeletConfig, Changes: []edit.Change{{Op: edit.Set, Name: "failCgroupV1", Value: "false"}}},
		}
	case f.Observation.Kind == condition.ProcessRestarting, Quotes(f, "container-stopped"):
		return matchCgroupDriver(node, runtime)
	}
	return checks.Remedy{}
}

// dockershimFlags were removed before the oldest release of package lifecycle. Source: the changelogs of Kubernetes 1.24 and 1.27.
var dockershimFlags = strings.Fields(`cni-bin-dir cni-cache-dir cni-conf-dir container-runtime docker-endpoint
	experimental-dockershim-root-directory image-pull-progress-deadline network-plugin network-plugin-mtu`)

// mayRunOnDocker reports whether a kubelet has a flag of dockershim, and names no other runtime. Without that flag it would
// use containerd, and start every pod a second time beside Docker's containers.
func mayRunOnDocker(flags []host.Assignment, configs []host.ServiceFile) bool {
	var endpoint string
	for _, c := range configs {
		endpoint = cmp.Or(c.Settings["containerRuntimeEndpoint"], endpoint)
	}
	hasDockershimFlag := false
	for _, x := range flags {
		hasDockershimFlag = hasDockershimFlag || slices.Contains(dockershimFlags, strings.TrimPrefix(x.Name, "--"))
		if x.Name == "--container-runtime-endpoint" {
			endpoint = x.Value
		}
	}
	return hasDockershimFlag && (endpoint == "" || strings.Contains(endpoint, "dockershim"))
}

// removeKubeletFlags removes a rejected flag, and those that were removed no later. The kubelet names only the first.
// A flag that no release has had is left alone, because it may be mistyped.
func removeKubeletFlags(rejected string, flags []host.Assignment) checks.Remedy {
	removal, _ := lifecycle.LookupFlag(lifecycle.Kubelet, rejected)
	var names []string
	for _, x := range flags {
		name := strings.TrimPrefix(x.Name, "--")
		flag, _ := lifecycle.LookupFlag(lifecycle.Kubelet, name)
		hasSuccessor := flag.RenamedTo != "" || flag.Gate != ""
		if slices.Contains(dockershimFlags, name) || (flag.RemovedBy(removal.Removed) && !hasSuccessor) {
			names = append(names, name)
		}
	}
	if !slices.Contains(names, rejected) {
		return checks.Remedy{}
	}
	file := &edit.File{Kind: edit.Service, Name: string(host.Kubelet)}
	var listed []string
	for _, name := range names {
		file.Changes, listed = append(file.Changes, removeFlag(name)), append(listed, "--"+name)
	}
	r := checks.Remedy{Title: "remove " + phrase.And(listed) + ", which this kubelet does not have", Action: file, Cost: effect.Cost{Confined: true}}
	mayNeedSuccessor := func(name string) bool { return weighty().MatchString(name) && !slices.Contains(dockershimFlags, name) }
	if slices.ContainsFunc(names, mayNeedSuccessor) {
		r.If = "no other setting has to be made in place of the removed ones"
	}
	return r
}

const disabledPlugins = "disabled_plugins"

// onlyCRI matches a list that has only the CRI plugin, under its name in any version of containerd's configuration.
var onlyCRI = lazyregexp.New(`^\W*(?:io\.containerd\.grpc\.v1\.)?cri\W*$`)

// enableCRI takes out the line with which Docker's package of containerd disables the CRI.
func enableCRI(config []host.Assignment) checks.Remedy {
	i := slices.IndexFunc(config, func(a host.Assignment) bool { return a.Name == disabledPlugins && onlyCRI().MatchString(a.Value) })
	if i < 0 {
		return checks.Remedy{}
	}
	return checks.Remedy{
		Title:  "turn containerd's CRI plugin back on by removing " + disabledPlugins + " from its configuration",
		Action: &edit.File{Kind: edit.Service, Name: "containerd", Changes: []edit.Change{{Op: edit.SetRuntimeKey, Name: disabledPlugins}}},
		Cost:   effect.Cost{Confined: true},
	}
}
