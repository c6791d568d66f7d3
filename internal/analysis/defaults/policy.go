// Package defaults has the roles and bindings that Kubernetes and kubeadm create, and the facts that read a cluster's own
// and its add-ons.
package defaults

import (
	_ "embed"
	"fmt"
	"slices"
	"strings"

	rbacv1 "k8s.io/api/rbac/v1"

	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/kube/lifecycle"
)

// A table has a line "KIND [NAMESPACE/]NAME [ROLE]" for each object. Indented below it are a binding's subjects, or a role's
// rules as "VERBS GROUPS RESOURCES [NAMES]" or "VERBS URLS". "@29-33" limits a line to those minor versions.
// "gated" before a rule or a controller's role says that it depends on a feature gate which is on by default.
var (
	//go:embed upstream.txt
	upstreamTable string
	//go:embed kubeadm.txt
	kubeadmTable string
)

// The label of the roles and bindings that the API server creates.
const (
	bootstrapLabel = "kubernetes.io/bootstrapping"
	bootstrapValue = "rbac-defaults"
)

// The minor versions in upstream.txt.
const oldest, newest = lifecycle.Oldest, lifecycle.Newest

// A Default is a role or a binding as it is created.
type Default struct {
	objects.Ref
	Kubeadm  bool
	Rules    []rbacv1.PolicyRule
	Gated    []rbacv1.PolicyRule // more rules, unless a feature gate is turned off
	Role     objects.Ref         // of a binding; of a role, itself
	Subjects []objects.Ref

	isGated  bool // the whole role depends on a feature gate
	presumed bool // the version is older than the table, and may not have it
}

// Binding reports whether it is one.
func (d Default) Binding() bool { return d.Role != d.Ref }

// Upstream returns the bootstrap policy of a minor version, without the roles that depend on a feature gate. Beyond the table it is
// what the two nearest versions have in common.
func Upstream(minor int) []Default {
	return slices.DeleteFunc(withGated(minor), func(d Default) bool { return d.isGated })
}

// GatedRoles returns the roles of the controllers that a feature gate can turn off.
func GatedRoles(minor int) []Default {
	return slices.DeleteFunc(withGated(minor), func(d Default) bool { return !d.isGated || d.presumed })
}

func withGated(minor int) []Default {
	switch {
	case minor < oldest:
		policy := parse(upstreamTable, oldest, oldest+1)
		for i := range policy {
			policy[i].presumed = true
		}
		return policy
	case minor > newest:
		return parse(upstreamTable, newest-1, newest)
	}
	return parse(upstreamTable, minor, minor)
}

// kubeletClientSince are patch releases whose kubeadm binds the API server's kubelet client by name. From 1.37 all do.
var kubeletClientSince = map[int]int{33: 12, 34: 8, 35: 5, 36: 1}

// Kubeadm returns what kubeadm adds. An add-on counts as installed if it has its ServiceAccount.
func Kubeadm(v cluster.Release, hasAccount func(name string) bool) (out []Default) {
	since, backported := kubeletClientSince[v.Minor]
	applies := map[string]bool{
		"system:coredns":                   hasAccount("coredns"),
		"kubeadm:node-proxier":             hasAccount("kube-proxy"),
		"kubeadm:cluster-admins":           v.Minor >= 29,
		"kubeadm:apiserver-kubelet-client": v.Minor >= 37 || backported && v.Patch >= since,
	}
	for _, d := range parse(kubeadmTable, newest, newest) {
		if ok, conditional := applies[d.Name]; ok || !conditional {
			d.Kubeadm = true
			out = append(out, d)
		}
	}
	return out
}

// parse returns what holds in all versions from one to another.
func parse(table string, from, to int) (out []Default) {
	for line := range strings.Lines(table) {
		line, versions, _ := strings.Cut(line, " @")
		first, last := oldest, newest
		_, _ = fmt.Sscanf(versions, "%d-%d", &first, &last) // most lines have none
		words := strings.Fields(line)
		switch {
		case line[0] == '#' || from < first || to > last:
		case line[0] != '\t':
			isGated := words[0] == "gated"
			if isGated {
				words = words[1:]
			}
			d := Default{Ref: ref(words), isGated: isGated}
			d.Role = objects.Ref{Kind: strings.TrimSuffix(d.Kind, "Binding"), Namespace: d.Namespace, Name: d.Name}
			if len(words) > 2 {
				d.Role.Name = words[2]
			}
			out = append(out, d)
		case out[len(out)-1].Binding():
			out[len(out)-1].Subjects = append(out[len(out)-1].Subjects, ref(words))
		case words[0] == "gated":
			out[len(out)-1].Gated = append(out[len(out)-1].Gated, rule(words[1:]))
		default:
			out[len(out)-1].Rules = append(out[len(out)-1].Rules, rule(words))
		}
	}
	return out
}

func ref(words []string) objects.Ref {
	if namespace, name, ok := strings.Cut(words[1], "/"); ok {
		return objects.Ref{Kind: words[0], Namespace: namespace, Name: name}
	}
	return objects.Ref{Kind: words[0], Name: words[1]}
}

func rule(words []string) rbacv1.PolicyRule {
	var l [4][]string
	for i, w := range words {
		l[i] = strings.Split(w, ",")
	}
	if len(words) == 2 {
		return rbacv1.PolicyRule{Verbs: l[0], NonResourceURLs: l[1]}
	}
	if i := slices.Index(l[1], "core"); i >= 0 {
		l[1][i] = ""
	}
	return rbacv1.PolicyRule{Verbs: l[0], APIGroups: l[1], Resources: l[2], ResourceNames: l[3]}
}
