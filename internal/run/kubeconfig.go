package run

import (
	"cmp"
	"errors"
	"io/fs"
	"maps"
	"os"
	"slices"
	"strings"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/live/machine"
	"github.com/ktriage/ktriage/internal/config"
	"github.com/ktriage/ktriage/internal/kube/distro"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// A Kubeconfig selects a cluster and credentials as kubectl's flags do.
type Kubeconfig struct {
	File      string
	UserExtra []string // to impersonate, as KEY=VALUE
	Overrides clientcmd.ConfigOverrides
}

// nodeKubeconfigs are the admin kubeconfigs that distributions leave on their control-plane nodes.
var nodeKubeconfigs = func() (files []string) {
	for _, p := range distro.All {
		if p.Node.Kubeconfig != "" {
			files = append(files, distro.Path(p.Node.Home, p.Node.Kubeconfig))
		}
	}
	return files
}()

// NodeFile returns this node's admin kubeconfig, if it is readable and no flag,
// variable, ~/.kube/config or service account selects a cluster.
func (k *Kubeconfig) NodeFile() string {
	if k.File != "" || k.Overrides.ClusterInfo.Server != "" {
		return ""
	}
	for _, name := range [...]string{clientcmd.RecommendedConfigPathEnvVar, "KUBERNETES_SERVICE_HOST", "KUBERNETES_MASTER"} {
		if os.Getenv(name) != "" { // as clientcmd reads them
			return ""
		}
	}
	for _, f := range clientcmd.NewDefaultClientConfigLoadingRules().GetLoadingPrecedence() {
		if _, err := os.Stat(f); !errors.Is(err, fs.ErrNotExist) {
			return ""
		}
	}
	return adminKubeconfig()
}

// adminKubeconfig returns this node's, if it is readable.
func adminKubeconfig() string {
	for _, path := range nodeKubeconfigs {
		if f, err := os.Open(path); err == nil {
			f.Close()
			return path
		}
	}
	return ""
}

// ToRawKubeConfigLoader yields what reads the kubeconfig, in the order in which
// kubectl looks for it.
func (k *Kubeconfig) ToRawKubeConfigLoader() clientcmd.ClientConfig {
	rules := clientcmd.NewDefaultClientConfigLoadingRules()
	rules.DefaultClientConfig = &clientcmd.DefaultClientConfig
	rules.ExplicitPath = cmp.Or(k.File, k.NodeFile())
	overrides := k.Overrides
	overrides.Timeout = "" // with one, client-go prefers localhost:8080 to a pod's service account
	for _, x := range k.UserExtra {
		if key, value, ok := strings.Cut(x, "="); ok {
			if overrides.AuthInfo.ImpersonateUserExtra == nil {
				overrides.AuthInfo.ImpersonateUserExtra = map[string][]string{}
			}
			overrides.AuthInfo.ImpersonateUserExtra[key] = append(overrides.AuthInfo.ImpersonateUserExtra[key], value)
		}
	}
	return clientcmd.NewNonInteractiveDeferredLoadingClientConfig(rules, &overrides)
}

// ToRESTConfig yields the address and the credentials of the API server.
func (k *Kubeconfig) ToRESTConfig() (*rest.Config, error) {
	return k.restConfig(k.ToRawKubeConfigLoader())
}

func (k *Kubeconfig) restConfig(loader clientcmd.ClientConfig) (*rest.Config, error) {
	conf, err := loader.ClientConfig()
	if err != nil {
		return nil, err
	}
	conf.Timeout, err = clientcmd.ParseTimeout(cmp.Or(k.Overrides.Timeout, "0"))
	return conf, err
}

// IsFallback reports whether a connection is the one that client-go makes up when it finds no kubeconfig.
func IsFallback(conf *rest.Config) bool { return conf.Host == clientcmd.ClusterDefaults.Server }

// Load returns the connection and the namespace that the flags select, for a command that needs only the API server.
func (k *Kubeconfig) Load() (conf *rest.Config, namespace string, err error) {
	if err := k.check(false); err != nil {
		return nil, "", err
	}
	loader := k.ToRawKubeConfigLoader()
	if conf, err = k.restConfig(loader); err == nil {
		namespace, _, err = loader.Namespace()
	}
	return conf, namespace, err
}

// check refuses a kubeconfig file or context that was named and does not exist.
// A run with named etcd endpoints works without the file.
func (k *Kubeconfig) check(etcdNamed bool) error {
	if _, err := os.Stat(k.File); k.File != "" && !etcdNamed && errors.Is(err, fs.ErrNotExist) {
		return usererr.Usagef("--kubeconfig %s: no such file", k.File)
	}
	name := k.Overrides.CurrentContext
	if name == "" || !k.Rereadable() {
		return nil
	}
	raw, err := k.ToRawKubeConfigLoader().RawConfig()
	if err != nil || raw.Contexts[name] != nil {
		return nil // an unreadable kubeconfig is reported as a gap
	}
	names := slices.Sorted(maps.Keys(raw.Contexts))
	hint := "the kubeconfig has: " + checks.List(names, 8)
	if near := config.Nearest(name, names); near != "" {
		hint = "did you mean --context " + near + "?"
	} else if len(names) == 0 {
		hint = "no kubeconfig with contexts was found; name one with --kubeconfig, or try: ktriage doctor --from demo"
	}
	return usererr.Hint(usererr.Usagef("context %q does not exist", name), hint)
}

// Rereadable reports whether reading the kubeconfig leaves it for the run. A pipe,
// as from --kubeconfig <(...), can be read once.
func (k *Kubeconfig) Rereadable() bool {
	st, err := os.Stat(cmp.Or(k.File, os.Getenv(clientcmd.RecommendedConfigPathEnvVar)))
	return err != nil || st.Mode().IsRegular()
}

// localNode reports whether this machine is a control-plane node of the selected
// cluster, and its name there.
func (k *Kubeconfig) localNode() (Membership, string) {
	if !k.Rereadable() {
		return Foreign, ""
	}
	if !isControlPlane() {
		return k.localAPIServer(machine.Config{})
	}
	c, err := k.ToRESTConfig()
	if err != nil {
		return Unproven, ""
	}
	return LocalNode("/", c)
}

// Contexts are the context names of a kubeconfig.
type Contexts struct {
	Current string
	Names   []string
}

// ReadContexts reads the given or the default kubeconfig. An unreadable one has no
// contexts; opening the cluster reports the error.
func ReadContexts(path string) Contexts {
	rules := clientcmd.NewDefaultClientConfigLoadingRules()
	rules.ExplicitPath = path
	c, err := rules.Load()
	if err != nil {
		return Contexts{}
	}
	out := Contexts{Current: c.CurrentContext}
	for name := range c.Contexts {
		out.Names = append(out.Names, name)
	}
	slices.Sort(out.Names)
	return out
}
