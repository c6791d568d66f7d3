package cli

import (
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/config"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/remediate/remoteedit"
)

// The flags that suggested commands inherit. None holds a credential: --token is left out on purpose.
var (
	inheritedKube = []string{
		"kubeconfig", "context", "cluster", "user", "server", "tls-server-name", "insecure-skip-tls-verify",
		"certificate-authority", "client-certificate", "client-key", "as", "as-group", "as-uid",
	}
	inheritedEtcd = []string{"etcd-endpoints", "etcd-cacert", "etcd-cert", "etcd-key", "etcd-user", "etcd-insecure-skip-tls-verify"}
	inheritedOwn  = []string{"proxy-url", "state-dir", "etcd-via", "etcd-store", "distribution", "host-root"}
)

// connect notes which cluster the command's flags, environment and configuration select.
func (a *app) connect(cmd *cobra.Command) {
	fs := cmd.Flags()
	if fs.Lookup("kubeconfig") == nil || fs.Changed(remoteedit.PeerFlag) { // the far end's paths mean nothing to the operator
		return
	}
	implied, context := map[string]string{}, ""
	if files := cmd.Name() == "doctor" && fs.NArg() > 0; !files && !fs.Changed("from") {
		implied, context = a.impliedFlags(fs), printedContext(fs)
	}
	c := command.Connection{
		Kube: inherit(fs, inheritedKube, implied), Etcd: inherit(fs, inheritedEtcd, implied),
		Own: inherit(fs, inheritedOwn, nil), Plugin: a.Name == "kubectl ktriage",
	}
	if ssh := fs.Lookup("ssh"); ssh != nil && ssh.Annotations[reachesEtcd] != nil && ssh.Value.String() != "" {
		c.Own = append(c.Own, command.Flag{Name: ssh.Name, Value: ssh.Value.String()})
	}
	if !slices.ContainsFunc(c.Kube, func(f command.Flag) bool { return f.Name == "context" }) {
		c.Context = context
	}
	c.Baseline, _ = fs.GetString("baseline")        // most commands lack the flag
	c.Subcommands = sync.OnceValue(subcommandFlags) // even without flags: a finding may add --etcd-store
	a.Connection = c
}

// impliedFlags returns flags for what a live run takes from its surroundings. The variables may have been set for
// this command only, and kubectl does not look for a node's admin kubeconfig.
func (a *app) impliedFlags(fs *pflag.FlagSet) map[string]string {
	out := map[string]string{}
	for _, name := range inheritedEtcd {
		if variable := config.Other(name); variable != "" {
			out[name] = a.Getenv(variable)
		}
	}
	var k run.Kubeconfig
	k.File, _ = fs.GetString("kubeconfig")
	k.Overrides.ClusterInfo.Server, _ = fs.GetString("server")
	switch files := filepath.SplitList(a.Getenv("KUBECONFIG")); {
	case k.File != "":
	case len(files) > 1: // --kubeconfig takes no list
		out["context"] = run.ReadContexts("").Current
	case len(files) == 1:
		out["kubeconfig"] = files[0]
	default:
		out["kubeconfig"] = k.NodeFile()
	}
	return out
}

// printedContext returns the current context of the kubeconfig, or "" if a command could not name it.
func printedContext(fs *pflag.FlagSet) string {
	var k run.Kubeconfig
	if k.File, _ = fs.GetString("kubeconfig"); !k.Rereadable() {
		return ""
	}
	contexts := run.ReadContexts(k.File)
	name := contexts.Current
	isMasked := redact.Custom(name) != name
	if !slices.Contains(contexts.Names, name) || !command.Printable(name) || isMasked {
		return ""
	}
	return name
}

func inherit(fs *pflag.FlagSet, names []string, implied map[string]string) []command.Flag {
	var out []command.Flag
	for _, name := range names {
		f := fs.Lookup(name)
		if f == nil {
			continue
		}
		values := []string{implied[name]}
		if f.Value.String() != f.DefValue {
			values = []string{f.Value.String()}
			if list, ok := f.Value.(pflag.SliceValue); ok {
				values = list.GetSlice()
			}
		}
		if name == "server" || name == "proxy-url" || name == "etcd-endpoints" {
			values = []string{command.WithoutCredentials(strings.Join(values, ","))}
		}
		if name == "etcd-user" {
			values[0], _, _ = strings.Cut(values[0], ":") // the rest is the password
		}
		for _, v := range values {
			if v != "" {
				out = append(out, command.Flag{Name: name, Value: v})
			}
		}
	}
	return out
}

// subcommandFlags lists the flags of every subcommand.
func subcommandFlags() map[string][]string {
	flags := map[string][]string{}
	listFlags(Commands(), flags)
	return flags
}

func listFlags(parent *cobra.Command, into map[string][]string) {
	for _, cmd := range parent.Commands() {
		name := strings.TrimPrefix(cmd.CommandPath(), "ktriage ")
		into[name] = nil
		cmd.Flags().VisitAll(func(f *pflag.Flag) { into[name] = append(into[name], f.Name) })
		listFlags(cmd, into)
	}
}
