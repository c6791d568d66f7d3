package report

import (
	"path"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/entity"
)

// TargetName names a target for a reader, where no finding gives its subject.
func (r *Report) TargetName(t collectors.Target) string {
	for _, c := range r.Components {
		if slices.ContainsFunc(c.Instances, func(i Instance) bool { return i.Target.Is(t) }) {
			return ProcessName(t)
		}
	}
	return targetName(t)
}

// ProcessName names a target that is one instance of a program: "etcd on cp-1", "kube-apiserver 10.0.0.1:6443".
func ProcessName(t collectors.Target) string {
	id := entity.Of(t)
	program := string(id.Program)
	switch {
	case id.Kind != entity.Process:
		return t.String()
	case id.Name == "" || id.Name == program:
		return program
	case strings.ContainsAny(id.Name, ".:") || strings.HasPrefix(id.Name, program): // an address, a file or a pod
		return program + " " + id.Name
	}
	return program + " on " + id.Name
}

// targetName is TargetName without a list of instances. A target of unknown kind keeps its printed form.
func targetName(t collectors.Target) string {
	id := entity.Of(t)
	switch t.Component {
	case collectors.Etcd, collectors.APIServer, collectors.Scheduler:
		return ProcessName(t)
	case collectors.Controllers: // its other targets may be the objects that it reconciles
		if id.Kind == entity.Process && id.Name == string(id.Program) {
			return id.Name
		}
	case collectors.Certificates:
		return certificateName(t)
	case collectors.Pods:
		if id.Scope == "" && id.Name != "" { // as a log's header names it
			return "pod " + id.Name
		}
		fallthrough
	case collectors.Leases, collectors.Webhooks:
		kind := map[collectors.Component]condition.RefKind{collectors.Pods: condition.RefPod, collectors.Leases: condition.RefLease}[t.Component]
		if id.Scope != "" && kind != "" {
			return condition.Ref{Kind: kind, Namespace: id.Scope, Name: id.Name}.String()
		}
		if id.Scope != "" {
			return id.Scope + " " + id.Name
		}
	}
	return t.String()
}

func certificateName(t collectors.Target) string {
	name, node := entity.CutViewpoint(t)
	id := entity.Of(collectors.Target{Component: t.Component, Name: name})
	switch {
	case id.Scope != "" && slices.Contains([]string{".crt", ".conf", ".pem"}, path.Ext(name)):
		return joinNonEmpty(" on ", "/"+name, node+t.Of)
	case id.Program == "":
		return t.String()
	case id.Scope == "":
		return string(id.Program) + " certificates"
	}
	return "the " + id.Scope + " certificate at " + id.Name
}
