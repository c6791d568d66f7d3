package cli

import (
	"net/url"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/ktriage/ktriage/internal/config/ownrules"
	"github.com/ktriage/ktriage/internal/kube/distro"
	"github.com/ktriage/ktriage/internal/model/workload"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/run/query"
)

// mostNames limits the names that completion requests from a cluster.
const mostNames = "250"

// completes gives the commands below root what a shell can propose.
func (a *app) completes(root *cobra.Command) {
	for _, cmd := range root.Commands() {
		a.completes(cmd)
	}
	words := func(ws ...string) cobra.CompletionFunc {
		return func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
			return ws, cobra.ShellCompDirectiveNoFileComp
		}
	}
	for name, f := range map[string]cobra.CompletionFunc{
		"context":      a.completeContexts,
		"namespace":    a.completeNamespaces,
		"namespaces":   a.completeNamespaces,
		"only":         a.completeChecks,
		"distribution": words(distro.Names()...),
		"fail-on":      words("warning", "unknown", "critical", "never"),
		"color":        words("auto", "always", "never"),
	} {
		if root.Flags().Lookup(name) != nil {
			_ = root.RegisterFlagCompletionFunc(name, f) // it fails only where there is one already
		}
	}
	if f := root.Flags().Lookup("output"); f != nil {
		if _, forms, ok := strings.Cut(f.Usage, ": "); ok {
			_ = root.RegisterFlagCompletionFunc("output", words(strings.Split(forms, ", ")...))
		}
	}
	switch root.Name() {
	case "explain":
		root.ValidArgsFunction = first(func(cmd *cobra.Command, _ string) []string {
			_ = a.configure(cmd) // without it, those that there are anyway
			var out []string
			for _, c := range a.Config.Checks() {
				out = append(out, string(c.ID)+"\t"+c.Title)
			}
			return out
		})
	case "facts":
		root.ValidArgsFunction = first(func(*cobra.Command, string) []string {
			var out []string
			for _, f := range ownrules.KnownFacts().Facts {
				out = append(out, f.Name()+"\t"+f.Describe())
			}
			return out
		})
	case "doctor":
		root.ValidArgsFunction = a.completeObjects
	case "pending":
		root.ValidArgsFunction = first(a.pendingPods)
	case "plan", "permissions", "checks", "version", "view", "watch": // the other commands take files
		root.ValidArgsFunction = cobra.NoFileCompletions
	}
}

// first completes the first argument alone.
func first(names func(*cobra.Command, string) []string) cobra.CompletionFunc {
	return func(cmd *cobra.Command, args []string, word string) ([]string, cobra.ShellCompDirective) {
		if len(args) > 0 {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		return beginning(names(cmd, word), word), cobra.ShellCompDirectiveNoFileComp
	}
}

// beginning keeps the words that begin as what was typed does. Shells that cobra
// knows do so themselves; who calls a plugin's completion otherwise may not.
func beginning(words []string, typed string) []string {
	return slices.DeleteFunc(words, func(w string) bool { return !strings.HasPrefix(w, typed) })
}

func (a *app) completeChecks(cmd *cobra.Command, _ []string, word string) ([]string, cobra.ShellCompDirective) {
	_ = a.configure(cmd) // without it, those that there are anyway
	var out, components []string
	for _, c := range a.Config.Checks() {
		out = append(out, string(c.ID)+"\t"+c.Title)
		if x := string(c.Component) + "\tall its checks"; !slices.Contains(components, x) {
			components = append(components, x)
		}
	}
	// Of a list, what stands behind its last comma is being typed.
	before := word[:strings.LastIndex(word, ",")+1]
	all := append(components, out...)
	for i := range all {
		all[i] = before + all[i]
	}
	return beginning(all, word), cobra.ShellCompDirectiveNoFileComp
}

// completeContexts asks nobody: the kubeconfig names them.
func (a *app) completeContexts(cmd *cobra.Command, _ []string, _ string) ([]string, cobra.ShellCompDirective) {
	path := ""
	if f := cmd.Flags().Lookup("kubeconfig"); f != nil {
		path = f.Value.String()
	}
	return run.ReadContexts(path).Names, cobra.ShellCompDirectiveNoFileComp
}

func (a *app) completeNamespaces(cmd *cobra.Command, _ []string, _ string) ([]string, cobra.ShellCompDirective) {
	var out []string
	for _, m := range a.ask(cmd, "kube:/api/v1/namespaces?limit="+mostNames) {
		out = append(out, m.Name)
	}
	return out, cobra.ShellCompDirectiveNoFileComp
}

// completeObjects completes the name in KIND/NAME, and leaves any other argument to the shell's files.
func (a *app) completeObjects(cmd *cobra.Command, _ []string, word string) ([]string, cobra.ShellCompDirective) {
	kind, _, hasKind := strings.Cut(word, "/")
	ref, isObject := workload.Parse(kind + "/any")
	if !hasKind || !isObject || isInput(kind) {
		return nil, cobra.ShellCompDirectiveDefault
	}
	api := ref.Kind.API()
	path := api.Path()
	if namespace := cmd.Flags().Lookup("namespace").Value.String(); namespace != "" && ref.Kind != workload.Node {
		path = strings.TrimSuffix(path, api.Resource) + "namespaces/" + url.PathEscape(namespace) + "/" + api.Resource
	}
	var out []string
	for _, m := range a.ask(cmd, "kube:"+path+"?limit="+mostNames) {
		out = append(out, kind+"/"+m.Name)
	}
	slices.Sort(out)
	return beginning(slices.Compact(out), word), cobra.ShellCompDirectiveNoFileComp
}

// pendingPods are the pods that pending is about: NAME with -n, else NAMESPACE/NAME.
func (a *app) pendingPods(cmd *cobra.Command, word string) []string {
	namespace := cmd.Flags().Lookup("namespace").Value.String()
	ns, _, qualified := strings.Cut(word, "/")
	path := "kube:/api/v1/pods"
	switch {
	case namespace != "":
		path = "kube:/api/v1/namespaces/" + url.PathEscape(namespace) + "/pods"
	case qualified:
		path = "kube:/api/v1/namespaces/" + url.PathEscape(ns) + "/pods"
	}
	var out []string
	for _, m := range a.ask(cmd, path+"?fieldSelector=status.phase%3DPending&limit="+mostNames) {
		name := m.Name
		if namespace == "" {
			name = m.Namespace + "/" + m.Name
		}
		out = append(out, name)
	}
	return out
}

// ask makes one request to the cluster that the command line is about. Where there
// is no answer in time, there is nothing to propose.
func (a *app) ask(cmd *cobra.Command, path string) []query.Name {
	if from := cmd.Flags().Lookup("from"); from != nil && from.Changed {
		return nil // a recording is read by who asks for it
	}
	if err := a.configure(cmd); err != nil {
		return nil
	}
	var f sourceFlags
	own := pflag.NewFlagSet("", pflag.ContinueOnError)
	f.add(own, false)
	own.VisitAll(func(x *pflag.Flag) {
		if said := cmd.Flags().Lookup(x.Name); said != nil && said.Value.String() != x.DefValue && said.Value.Type() == "string" {
			_ = x.Value.Set(said.Value.String())
		}
	})
	return query.Names(cmd.Context(), a.Env, f.options(), path)
}
