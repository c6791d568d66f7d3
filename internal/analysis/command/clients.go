package command

import (
	"slices"
	"strings"
)

// kubeClients have kubectl's flags for the connection, except helm, which has [helmFlags].
var kubeClients = []string{"kubectl", "oc", "flux", "cmctl", "helm"}

func isKubeClient(program string) bool { return slices.Contains(kubeClients, program) }

// helmFlags has Helm's names for kubectl's flags (helm, pkg/cli/environment.go). It has none for the others.
var helmFlags = map[string]string{
	"kubeconfig": "kubeconfig", "context": "kube-context", "server": "kube-apiserver", "as": "kube-as-user", "as-group": "kube-as-group",
	"certificate-authority": "kube-ca-file", "tls-server-name": "kube-tls-server-name", "insecure-skip-tls-verify": "kube-insecure-skip-tls-verify",
}

// kubectlVerbs are the subcommands of kubectl that reach a cluster.
var kubectlVerbs = []string{
	"annotate", "api-resources", "api-versions", "apply", "attach", "auth", "autoscale", "certificate", "cluster-info", "cordon", "cp", "create",
	"debug", "delete", "describe", "diff", "drain", "edit", "events", "exec", "explain", "expose", "get", "label", "logs", "patch",
	"port-forward", "replace", "rollout", "run", "scale", "set", "taint", "top", "uncordon", "version", "wait",
}

// clientFlags returns the flags that select the cluster in a call of one of the [kubeClients].
func (c Connection) clientFlags(args []string) (flags []Flag) {
	flags = slices.Clone(c.Kube)
	// kubectl rejects a flag before the name of a plugin.
	takesFlags := args[0] != "kubectl" || (len(args) > 1 && (strings.HasPrefix(args[1], "-") || slices.Contains(kubectlVerbs, args[1])))
	if c.Context != "" && takesFlags {
		flags = append(flags, Flag{"context", c.Context})
	}
	if args[0] != "helm" {
		return flags
	}
	for i, f := range flags {
		flags[i].Name = helmFlags[f.Name]
	}
	return slices.DeleteFunc(flags, func(f Flag) bool { return f.Name == "" })
}
