package cli

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/pflag"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/maintain"
	"github.com/ktriage/ktriage/internal/maintain/gate"
	"github.com/ktriage/ktriage/internal/maintain/objectedit"
	"github.com/ktriage/ktriage/internal/model/clusterid"
	"github.com/ktriage/ktriage/internal/model/command"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// Each command of fix calls one of the select methods of this file before it changes anything. They refuse another cluster
// than that of --cluster-id, name the cluster for the question, and choose the API server that has the halt switch and the lock.

// holderFlag tells the far end of --ssh under which name the near end takes the lock.
const holderFlag = "ssh-holder"

func (a *app) addClusterID(fs *pflag.FlagSet) {
	fs.Var(identityValue{&a.wanted}, command.ClusterIDFlag, "refuse to change any other cluster than the one with this `ID`, as a report prints it")
	fs.Func(holderFlag, "the `name` of the near end of --ssh in the lock", func(name string) error {
		a.sharedGate().Holder, a.gate.IsFarEnd = name, true
		return nil
	})
	_ = fs.MarkHidden(holderFlag)
}

type identityValue struct{ to *clusterid.Identity }

func (v identityValue) String() string { return v.to.String() }
func (identityValue) Type() string     { return "string" }

func (v identityValue) Set(text string) (err error) {
	*v.to, err = clusterid.Parse(text)
	return err
}

// sharedGate returns the gate of this run, which the steps of its plans inherit.
func (a *app) sharedGate() *gate.Gate {
	if a.gate == nil {
		who := maintain.Identity(a.Version)
		a.gate = &gate.Gate{Agent: "ktriage/" + a.Version, Holder: fmt.Sprintf("%s@%s pid %d", who.User, who.Host, who.PID)}
	}
	return a.gate
}

// openCluster connects for a change of API objects.
func (a *app) openCluster(ctx context.Context, f *editFlags) (c *objectedit.Cluster, namespace string, _ error) {
	c, namespace, err := maintain.OpenCluster(ctx, a.Env, &f.source.Kube, f.stateDir)
	if err != nil {
		return nil, "", err
	}
	a.useKubeconfig(&f.source.Kube, c.Config())
	if a.api.IsNeeded = true; a.wanted.IsZero() {
		return c, namespace, nil
	}
	found := a.api.Identify(ctx)
	if !found.Is(a.wanted) {
		return nil, "", a.otherCluster(&f.source.Kube, found)
	}
	if a.wanted.HasUID() && !found.HasUID() { // the clusters behind one access proxy have the same CA
		err := fmt.Errorf("cannot tell whether %s is cluster %s, so nothing was changed", a.Cluster, a.wanted.ID())
		return nil, "", usererr.Hint(err, "you need the permission to get the namespace kube-system")
	}
	return c, namespace, nil
}

// selectCluster is for a command that uses the kubeconfig, but also works while the API server is down.
// It reports whether the kubeconfig has shown which cluster it is for.
func (a *app) selectCluster(ctx context.Context, kube *run.Kubeconfig) (isKnown bool, _ error) {
	a.useKubeconfig(kube, restConfig(kube))
	found := a.api.Trusted()
	if a.wanted.HasUID() || (!a.wanted.IsZero() && !found.Is(a.wanted)) {
		found = a.api.Identify(ctx)
	}
	if !found.IsZero() && !a.wanted.IsZero() && !found.Is(a.wanted) {
		return true, a.otherCluster(kube, found)
	}
	return !found.IsZero(), nil
}

// selectNode is for a change of this machine.
func (a *app) selectNode(ctx context.Context, f *recipeFlags, isFarEnd bool) error {
	node := gate.ReadNode(f.source.HostRoot)
	a.Cluster, a.api = "that of this node, "+node.Name, nil
	if node.Admin != nil {
		a.api = a.sharedGate().API(node.Admin)
	} else if conf := restConfig(&f.source.Kube); conf != nil && a.sharedGate().API(conf).Trusted().Is(node.Identity) {
		a.api = a.gate.API(conf)
	}
	found := node.Identity
	if a.wanted.HasUID() {
		found = found.With(a.api.Identify(ctx))
	}
	if isFarEnd && f.dryRun { // the near end has read the halt switch, and a server that hangs would delay each preview
		a.api = nil
	}
	hint := "nothing was changed on it; check where its name leads in ~/.ssh/config, or select its cluster with --context"
	if !isFarEnd {
		hint = "run the command on a node of that cluster"
	}
	switch {
	case a.wanted.IsZero(), found.Is(a.wanted), node.RunsOnlyEtcd:
		return nil
	case found.IsZero():
		return usererr.Hint(fmt.Errorf("%s has no readable CA certificate that shows it to be a node of cluster %s", node.Name, a.wanted.ID()), hint)
	}
	return usererr.Hint(fmt.Errorf("%s is a node of cluster %s, but the command is for cluster %s", node.Name, found.ID(), a.wanted.ID()), hint)
}

// selectHosts is for the near end of --ssh. It returns the flags with which each host checks that it is a node of the cluster.
// Without --cluster-id, that is the kubeconfig's cluster.
func (a *app) selectHosts(ctx context.Context, kube *run.Kubeconfig, hosts []string) []string {
	a.useKubeconfig(kube, restConfig(kube))
	if found := a.api.Identify(ctx); !found.IsZero() && (a.wanted.IsZero() || found.Is(a.wanted)) {
		a.wanted = a.wanted.With(found)
	} else {
		a.Cluster, a.api = "that of "+strings.Join(hosts, ", "), nil
	}
	return a.farEndFlags()
}

func (a *app) farEndFlags() []string {
	flags := []string{"--" + holderFlag + "=" + a.sharedGate().Holder}
	if !a.wanted.IsZero() {
		flags = append(flags, "--"+command.ClusterIDFlag+"="+a.wanted.String())
	}
	return flags
}

// restConfig returns nil if there is no kubeconfig, or if reading it would use it up.
func restConfig(kube *run.Kubeconfig) *rest.Config {
	if !kube.Rereadable() {
		return nil
	}
	conf, err := kube.ToRESTConfig()
	if err != nil || conf.Host == clientcmd.ClusterDefaults.Server { // what client-go falls back to
		return nil
	}
	return conf
}

func (a *app) useKubeconfig(kube *run.Kubeconfig, conf *rest.Config) {
	if a.Cluster, a.api = "", nil; conf == nil {
		return
	}
	a.api = a.sharedGate().API(conf)
	a.Cluster = redact.Text(withoutCredentials(conf.Host))
	if !kube.Rereadable() {
		return
	}
	if name := cmp.Or(kube.Overrides.CurrentContext, run.ReadContexts(cmp.Or(kube.File, kube.NodeFile())).Current); name != "" {
		a.Cluster = name + " (" + a.Cluster + ")"
	}
}

// otherCluster refuses the selected cluster. Its hint names a context that has the CA of the wanted one.
func (a *app) otherCluster(kube *run.Kubeconfig, found clusterid.Identity) error {
	err := fmt.Errorf("the command is for cluster %s, but %s is cluster %s, so nothing was changed", a.wanted.ID(), a.Cluster, found.ID())
	if found.IsZero() {
		err = fmt.Errorf("the command is for cluster %s, and nothing shows that it is the selected one, so nothing was changed", a.wanted.ID())
	}
	if kube.Rereadable() && !found.WithoutUID().Is(a.wanted) {
		raw, _ := kube.ToRawKubeConfigLoader().RawConfig()
		for _, name := range slices.Sorted(maps.Keys(raw.Contexts)) {
			other := run.Kubeconfig{File: kube.File, Overrides: clientcmd.ConfigOverrides{CurrentContext: name}}
			if conf := restConfig(&other); conf != nil && a.sharedGate().API(conf).Trusted().Is(a.wanted) {
				return coded{usererr.Hint(err, "to select that cluster, add --context "+command.Quote(name)), ExitRefused}
			}
		}
	}
	return coded{usererr.Hint(err, "select that cluster with --context or --kubeconfig"), ExitRefused}
}
