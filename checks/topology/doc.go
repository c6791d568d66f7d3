// Package topology holds the checks on how a control plane is laid out. Most of
// what they say is advice: nothing is wrong now, and one failure would be too
// many. Each check is one file, with its page beside it and its cases below
// testdata.
package topology

import (
	"github.com/ktriage/ktriage/checks"
)

// All lists the checks of this package.
var All = []*checks.Check{
	SingleControlPlane,
	ComponentReplicas,
	ColocatedZone,
	FlagDrift,
	FlagPair,
	EndpointsMismatch,
	VersionSkew,
	VersionKnownBad,
	ExternalEndpoint,
	OpenControlPlane,
	BackupUnseen,
	StaticPodMissing,
	StaticPodQoS,
	ProbeFailing,
	RouteFailing,
	KubeProxy,
}
