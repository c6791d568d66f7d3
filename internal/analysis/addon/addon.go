// Package addon finds the workload of an add-on from a name that the add-on uses in the API, such as that of a field
// manager or a provisioner.
package addon

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/objects"
)

// The attributes that tie a finding to an add-on.
const (
	// Deployment is the Deployment that should do the work which a finding is about, as NAMESPACE/NAME.
	Deployment condition.Key = "add-on-deployment"
	// Provisioner is the provisioner that a claim waits for.
	Provisioner condition.Key = "provisioner"
	// Scheduler is the schedulerName of pods that wait for another scheduler than kube-scheduler.
	Scheduler condition.Key = "custom-scheduler"
	// Device is the extended resource that pods wait for, and that no node has.
	Device condition.Key = "missing-device"
	// Gate is each scheduling gate that pods wait for.
	Gate condition.Key = "scheduling-gate"
	// NetworkAgent is each part of a name by which the DaemonSet of a CNI configuration's plugin is known.
	NetworkAgent condition.Key = "network-agent"
	// Faulty is the add-on whose fault explains a finding. Findings with the same value are one problem.
	Faulty condition.Key = "faulty-add-on"
)

// A Directory lists workloads as NAMESPACE/NAME.
type Directory []string

// roles are the words in the names of Deployments that do work for others.
var roles = []string{"provisioner", "csi", "inject", "cert", "controller", "operator", "manager", "webhook"}

func isNamedLikeController(name string) bool {
	return slices.ContainsFunc(roles, func(role string) bool { return strings.Contains(name, role) })
}

var everywhere = collectors.Target{Component: collectors.Controllers, Addr: "kube:"}

// Deployments are the Deployments that are named like a controller.
var Deployments = directoryOf("deployments", "the Deployments that are named like a controller, a provisioner or a CA injector",
	func(o objects.Object) bool { return isNamedLikeController(o.GetName()) })

// DaemonSets are the cluster's DaemonSets.
var DaemonSets = directoryOf("daemonsets", "the names of the DaemonSets, such as that of the network plugin",
	func(o objects.Object) bool { return o.GetDeletionTimestamp() == nil })

// directoryOf returns a fact that shares its list with those of package controllers. It keeps every wanted name, because
// its readers conclude from a name that is absent or unique.
func directoryOf(resource, doc string, isWanted func(objects.Object) bool) *collectors.Fact[Directory] {
	return &collectors.Fact[Directory]{
		ID:      "addons." + resource,
		Doc:     doc,
		Needs:   []collectors.Any{cluster.Clock}, // so that it is ready with the other facts about this list
		Targets: collectors.Single(everywhere),
		Ask: func(*collectors.Snapshot, collectors.Target) []collectors.Request {
			return []collectors.Request{{Verb: collectors.List, URL: "kube:/apis/apps/v1/" + resource}}
		},
		Fold: func(*collectors.Snapshot, collectors.Target) collectors.Folder[Directory] {
			var all Directory
			return collectors.Folder[Directory]{
				Add: func(_ int, o objects.Object) {
					if isWanted(o) {
						all = append(all, o.GetNamespace()+"/"+o.GetName())
					}
				},
				Done: func([]collectors.Answered) (Directory, error) { return all, nil },
			}
		},
	}
}

// Containing returns the first workload whose name contains one of some parts, or "".
func (d Directory) Containing(parts []string) string {
	for _, id := range d {
		_, name, _ := strings.Cut(id, "/")
		if slices.ContainsFunc(parts, func(part string) bool { return strings.Contains(name, part) }) {
			return id
		}
	}
	return ""
}

// OfManager returns the Deployment of a field manager, or "". A field manager is named after its program by default.
func (d Directory) OfManager(manager string) string {
	if slices.Contains([]string{"", "manager", "controller", "operator", "webhook"}, manager) {
		return "" // many programs have these names
	}
	return d.only(func(name string) bool { return endsWith(name, manager) })
}

// OfProvisioner returns the Deployment of a provisioner, or "". For example, rancher.io/local-path runs as
// local-path-provisioner, and ebs.csi.aws.com as ebs-csi-controller.
func (d Directory) OfProvisioner(provisioner string) string {
	stem, _, _ := strings.Cut(provisioner, ".")
	if _, path, hasPath := strings.Cut(provisioner, "/"); hasPath {
		stem = path
	}
	if stem == "" {
		return ""
	}
	return d.Named([]string{stem, stem + "-provisioner", stem + "-csi-controller", "csi-" + stem + "-controller"})
}

// Named returns the only workload that has one of some names, perhaps after the name of a Helm release, or "".
func (d Directory) Named(names []string) string {
	return d.only(func(name string) bool {
		return slices.ContainsFunc(names, func(usual string) bool { return endsWith(name, usual) })
	})
}

// endsWith reports whether a name is another one, perhaps after the name of a Helm release.
func endsWith(name, other string) bool { return strings.HasSuffix("-"+name, "-"+other) }

// only returns the Deployment whose name matches, or "" if none or several do.
func (d Directory) only(matches func(name string) bool) (found string) {
	for _, id := range d {
		_, name, _ := strings.Cut(id, "/")
		if !matches(name) {
			continue
		}
		if found != "" {
			return ""
		}
		found = id
	}
	return found
}
