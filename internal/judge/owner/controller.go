package owner

import (
	"slices"

	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/addon"
	"github.com/ktriage/ktriage/internal/analysis/operator"
)

// A Controller is an examined workload, with what it means for a finding.
type Controller struct {
	operator.Examination
	Role   Role
	Defect Defect
	// Denial is the refused request of the defect LacksPermission.
	Denial operator.Denial
	// IsGuess says that only a name ties the workload to the finding.
	IsGuess bool
	// IsDeadlocked says that its own webhook rejects its pods.
	IsDeadlocked bool
}

// A Role says how a controller bears on a finding.
type Role int

// The roles.
const (
	// Cause means that the workload's fault explains the finding.
	Cause Role = iota
	// FailingBackend is Cause for the backend of a webhook, which can also be bypassed.
	FailingBackend
	// FinalizerOwner means that the workload has a fault, and may be the one that a deletion waits for.
	FinalizerOwner
	// Unexplained means that nothing in the workload explains the finding.
	Unexplained
	// LogsErrors means that the workload renews its Lease, but keeps logging an error.
	LogsErrors
)

// A Defect is a fault of a workload that has a known repair.
type Defect int

// The defects.
const (
	NoDefect        Defect = iota
	SelectsNoNode          // it is a DaemonSet without pods
	ScaledToZero           // it has 0 replicas
	PodsRejected           // the API server rejects its pods
	CannotStart            // a container lacks its image, or an object that it refers to
	NodeOutOfMemory        // a container without a memory limit was OOM-killed
	AtMemoryLimit          // a container was OOM-killed at its limit
	LacksPermission        // RBAC denies one of its requests
	LacksAPI               // it needs an API that the cluster does not serve
	Exits                  // a container exits
	Throttled              // a container is at its CPU limit
	Hangs                  // a pod runs, and neither renews its Lease nor answers
	RejectsKubelets        // it cannot verify the kubelets' serving certificates
)

// as returns the controller in a role, with a fault that may be zero.
func (x examined) as(role Role, f fault) Controller {
	return Controller{
		Examination:  x.Examination,
		Role:         role,
		Defect:       f.defect,
		Denial:       f.denial,
		IsGuess:      x.isGuess(),
		IsDeadlocked: x.finding.Has(c.BlocksOwnBackend),
	}
}

func (x examined) isGuess() bool {
	isNamed := slices.Contains(x.finding.Values(addon.Deployment), x.Workload.Namespace+"/"+x.Workload.Name)
	return (x.Workload.Guessed && !isNamed) || x.duty == finalizing || x.duty == ungating
}

// roleAsCause returns the role of a workload whose fault explains the finding.
func (x examined) roleAsCause() Role {
	switch {
	case x.duty == finalizing:
		return FinalizerOwner
	case x.duty == injecting, x.duty == serving && x.finding.Observation.Kind != c.APIServiceDown:
		return FailingBackend
	}
	return Cause
}
