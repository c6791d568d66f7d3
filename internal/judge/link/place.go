package link

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/analysis/impact"
	"github.com/ktriage/ktriage/internal/judge/place"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// These tests are about the node and the program that have the change.

func rootHasNoNode(x *pair) bool { return x.root.Node == "" }

func isOnNodeOfRoot(x *pair) bool { return x.root.Node != "" && x.drift.IsOn(x.root.Node) }

// rootIsOnItsNode also holds for a root that names no node.
func rootIsOnItsNode(x *pair) bool { return MayBeOnNodeOf(x.failure.Root, x.drift) }

// MayBeOnNodeOf reports whether a finding is on a node of a drift, or names no node.
func MayBeOnNodeOf(f checks.Finding, d drift.Drift) bool {
	node := place.Of(&f).Node
	return node == "" || d.IsOn(node)
}

// isOfRootProgram reports whether the root is about one program, and that has the change.
func isOfRootProgram(x *pair) bool {
	failing := x.root.Programs
	return len(failing) == 1 && slices.Contains(x.drift.Programs, failing[0])
}

// canActOnRoot reports whether the change can act on the root's node. An API server and an API object serve every node.
func canActOnRoot(x *pair) bool {
	failing := x.root.Programs
	isOfAPIServer := slices.Contains(x.drift.Programs, condition.APIServer)
	servesRoot := isOfAPIServer && !slices.Contains(failing, condition.APIServer)
	return servesRoot || isOfObject(x) || rootIsOnItsNode(x)
}

func stopsReader(x *pair) bool { return StopsReader(x.drift, x.failure) }

// StopsReader reports whether a problem is what the loss of a whole file leads to: its program fails on that node.
// The runtime keeps running without a CNI configuration, but pods do not start.
func StopsReader(file drift.Drift, p *Failure) bool {
	if !MayBeOnNodeOf(p.Root, file) {
		return false
	}
	if file.Version.Type == host.NetworkFile {
		return p.Condition == condition.CNINotReady || p.Condition == condition.CNIFailing
	}
	reader := file.Version.Role
	programs := place.Of(&p.Root).Programs
	isOfReader := slices.Contains(programs, condition.Program(reader)) ||
		slices.Contains(p.Root.Values(condition.Role), string(reader))
	return isOfReader && p.Status == checks.Critical
}

// isEditOfFailingService reports whether a file was edited that belongs to the systemd service which the root is about.
func isEditOfFailingService(x *pair) bool {
	failing := x.root.Programs
	isOfService := x.drift.Edit == setup.Touched && len(x.drift.Finding.Values(impact.Unit)) > 0
	return isOfService && slices.Equal(x.drift.Programs, failing) && isOnNodeOfRoot(x)
}

// rootNamesAnotherFile reports whether the root names a file, or another unit than the drift's.
func rootNamesAnotherFile(x *pair) bool {
	root := x.failure.Root
	units := x.drift.Finding.Values(impact.Unit)
	isAnotherUnit := func(unit string) bool { return !slices.Contains(units, unit) }
	return len(root.Values(condition.File)) > 0 || slices.ContainsFunc(root.Values(impact.Unit), isAnotherUnit)
}
