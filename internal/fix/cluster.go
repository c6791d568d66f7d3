package fix

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/analysis/clusterid"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/fix/sequence"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate/gate"
	"github.com/ktriage/ktriage/remediate/objectedit"
)

// Each action calls one of the select methods of this file before it changes anything. They refuse another cluster than
// the wanted one, name the cluster for the question, and choose the API server that has the halt switch and the lock.

// HolderFlag tells the far end of --ssh under which name the near end takes the lock.
const HolderFlag = "ssh-holder"

// openCluster connects for a change of API objects.
func (x *Fixer) openCluster(ctx context.Context) (c *objectedit.Cluster, namespace string, _ error) {
	c, namespace, err := OpenCluster(ctx, x.Env, &x.Source.Kube, x.StateDirectory)
	if err != nil {
		return nil, "", err
	}
	x.useKubeconfig(c.Config())
	if x.api.IsNeeded = true; x.Wanted.IsZero() {
		return c, namespace, nil
	}
	found := x.api.Identify(ctx)
	if !found.Is(x.Wanted) {
		return nil, "", x.otherCluster(found)
	}
	if x.Wanted.HasUID() && !found.HasUID() { // the clusters behind one access proxy have the same CA
		err := fmt.Errorf("cannot tell whether %s is cluster %s, so nothing was changed", x.Cluster, x.Wanted.ID())
		return nil, "", usererr.Hint(err, "you need the permission to get the namespace kube-system")
	}
	return c, namespace, nil
}

// SelectCluster is for a command that uses the kubeconfig, but also works while the API server is down.
// It reports whether the kubeconfig has shown which cluster it is for.
func (x *Fixer) SelectCluster(ctx context.Context) (isKnown bool, _ error) {
	x.useKubeconfig(restConfig(&x.Source.Kube))
	found := x.api.Trusted()
	if x.Wanted.HasUID() || (!x.Wanted.IsZero() && !found.Is(x.Wanted)) {
		found = x.api.Identify(ctx)
	}
	if !found.IsZero() && !x.Wanted.IsZero() && !found.Is(x.Wanted) {
		return true, x.otherCluster(found)
	}
	return !found.IsZero(), nil
}

// selectNode is for a change of this machine.
func (x *Fixer) selectNode(ctx context.Context, isFarEnd bool) error {
	node := gate.ReadNode(x.Source.HostRoot)
	x.Cluster, x.api = "that of this node, "+node.Name, nil
	if node.Admin != nil {
		x.api = x.Gate.API(node.Admin)
	} else if conf := restConfig(&x.Source.Kube); conf != nil && x.Gate.API(conf).Trusted().Is(node.Identity) {
		x.api = x.Gate.API(conf)
	}
	if x.nearEnd != nil {
		if x.nearEnd.Cluster = node.Identity.String(); node.IsWorker {
			x.nearEnd.Worker()
		}
	}
	found := node.Identity
	if x.Wanted.HasUID() {
		found = found.With(x.api.Identify(ctx))
	}
	if node.RunsOnlyEtcd && !x.Wanted.IsZero() {
		found = node.StoredCluster(ctx, x.Wanted)
	}
	if isFarEnd && x.DryRun { // the near end has read the halt switch, and a server that hangs would delay each preview
		x.api = nil
	}
	hint := "nothing was changed on it; check where its name leads in ~/.ssh/config, or select its cluster with --context"
	if !isFarEnd {
		hint = "run the command on a node of that cluster"
	}
	switch {
	case x.Wanted.IsZero(), found.Is(x.Wanted), node.RunsOnlyEtcd && found.IsZero() && x.namesEdit:
		return nil
	case node.RunsOnlyEtcd && found.IsZero():
		return x.confirmEtcdHost(ctx, node.Name)
	case found.IsZero():
		return usererr.Hint(fmt.Errorf("%s has no readable CA certificate that shows it to be a node of cluster %s", node.Name, x.Wanted.ID()), hint)
	}
	return usererr.Hint(fmt.Errorf("%s is a node of cluster %s, but the command is for cluster %s", node.Name, found.ID(), x.Wanted.ID()), hint)
}

// confirmEtcdHost asks about a host whose data shows no cluster, as when it is damaged or has only Events.
// A refusal would leave that very damage without a repair.
func (x *Fixer) confirmEtcdHost(ctx context.Context, host string) error {
	doubt := fmt.Sprintf("%s runs only etcd, and its data does not show that it belongs to cluster %s", host, x.Wanted.ID())
	if x.DryRun {
		x.Note("%s", doubt)
		return nil
	}
	if !x.Yes && x.operator().Decide(ctx, doubt+"; is it the right host?") {
		return nil
	}
	return usererr.Hint(errors.New(doubt), "nothing was changed on it; repeat the command on a terminal and without --yes, or on that host and without --"+command.ClusterIDFlag)
}

// selectHosts is for the near end of --ssh. It returns the flags with which each host checks that it is a node of the cluster.
// Without --cluster-id, that is the kubeconfig's cluster.
func (x *Fixer) selectHosts(ctx context.Context) []string {
	x.useKubeconfig(restConfig(&x.Source.Kube))
	if found := x.api.Identify(ctx); !found.IsZero() && (x.Wanted.IsZero() || found.Is(x.Wanted)) {
		x.Wanted = x.Wanted.With(found)
	} else {
		x.Cluster, x.api = "that of "+strings.Join(x.hosts, ", "), nil
	}
	return x.farEndFlags()
}

func (x *Fixer) farEndFlags() []string {
	flags := []string{"--" + HolderFlag + "=" + x.Gate.Holder}
	if !x.Wanted.IsZero() {
		flags = append(flags, "--"+command.ClusterIDFlag+"="+x.Wanted.String())
	}
	return flags
}

// restConfig returns nil if there is no kubeconfig, or if reading it would use it up.
func restConfig(kube *run.Kubeconfig) *rest.Config {
	if !kube.Rereadable() {
		return nil
	}
	conf, err := kube.ToRESTConfig()
	if err != nil || run.IsFallback(conf) {
		return nil
	}
	return conf
}

func (x *Fixer) useKubeconfig(conf *rest.Config) {
	kube := &x.Source.Kube
	if x.Cluster, x.api = "", nil; conf == nil {
		return
	}
	x.api = x.Gate.API(conf)
	x.Cluster = redact.Text(command.WithoutCredentials(conf.Host))
	if !kube.Rereadable() {
		return
	}
	if name := cmp.Or(kube.Overrides.CurrentContext, run.ReadContexts(cmp.Or(kube.File, kube.NodeFile())).Current); name != "" {
		x.Cluster = name + " (" + x.Cluster + ")"
	}
}

// otherCluster refuses the selected cluster. Its hint names a context that has the CA of the wanted one.
func (x *Fixer) otherCluster(found clusterid.Identity) error {
	kube := &x.Source.Kube
	err := fmt.Errorf("the command is for cluster %s, but %s is cluster %s, so nothing was changed", x.Wanted.ID(), x.Cluster, found.ID())
	if found.IsZero() {
		err = fmt.Errorf("the command is for cluster %s, and nothing shows that it is the selected one, so nothing was changed", x.Wanted.ID())
	}
	if kube.Rereadable() && !found.WithoutUID().Is(x.Wanted) {
		raw, _ := kube.ToRawKubeConfigLoader().RawConfig()
		for _, name := range slices.Sorted(maps.Keys(raw.Contexts)) {
			other := run.Kubeconfig{File: kube.File, Overrides: clientcmd.ConfigOverrides{CurrentContext: name}}
			if conf := restConfig(&other); conf != nil && x.Gate.API(conf).Trusted().Is(x.Wanted) {
				return usererr.Hint(err, "to select that cluster, add --context "+command.Quote(name))
			}
		}
	}
	return usererr.Hint(err, "select that cluster with --context or --kubeconfig")
}

// SelectedCluster returns what the options select now.
func (x *Fixer) SelectedCluster() sequence.Cluster {
	kube := &x.Source.Kube
	c := sequence.Cluster{Context: kube.Overrides.CurrentContext}
	if raw, err := kube.ToRawKubeConfigLoader().RawConfig(); err == nil && c.Context == "" {
		c.Context = raw.CurrentContext
	}
	if conf, err := kube.ToRESTConfig(); err == nil {
		c.Server = redact.Text(command.WithoutCredentials(conf.Host))
	}
	for _, flag := range slices.Concat(x.Connection.Etcd, x.Connection.Own) {
		if flag.Name == "etcd-endpoints" || flag.Name == "etcd-store" || flag.Name == "host-root" {
			c.Flags += " --" + flag.Name + "=" + flag.Value
		}
	}
	return c
}
