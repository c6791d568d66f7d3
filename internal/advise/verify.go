package advise

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/inventory"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/analysis/identity"
	"github.com/ktriage/ktriage/internal/analysis/impact"
)

// Verification is the last step of a repair, before it is fitted to a run.
var Verification = checks.Remedy{
	Title:   "verify: wait until the problem is gone",
	Command: "ktriage doctor --wait 5m",
	Risk:    checks.ReadOnly,
	Role:    checks.Verify,
}

// An Awaited is the finding whose repair a run waits for: the value of --wait-for.
type Awaited struct {
	Check checks.ID
	// Namespace, if set, is the only one in which the finding was repaired.
	Namespace string
	// Problem is an ID, in the place of a check. Identity is that problem's, once a run has found it.
	Problem  string
	Identity identity.Identity
}

func (a Awaited) String() string {
	if a.Check == "" || a.Namespace == "" {
		return string(a.Check) + a.Namespace
	}
	return string(a.Check) + "@" + a.Namespace
}

// IsValid reports whether its namespace, if it has one, could exist.
func (a Awaited) IsValid() bool {
	return a.Namespace == "" || len(validation.IsDNS1123Label(a.Namespace)) == 0
}

// Excludes reports whether a problem is confined to another namespace than the awaited one.
func (a Awaited) Excludes(affected impact.Affected) bool {
	return a.Namespace != "" && affected.Namespace != "" && affected.Namespace != a.Namespace
}

// verifyStep returns the run of ktriage doctor that would find the problem again.
func (c Case) verifyStep() advice.Step {
	at := c.subject.At
	verify := Verification
	if awaited, isNeeded := c.awaited(); isNeeded {
		verify.Command += " --wait-for " + awaited.String()
	}
	isOfNode := c.subject.Finding.Target.Component == collectors.Host
	if check := c.check; check != nil {
		if check.Deep {
			verify.Command += " --deep"
		}
		if check.Logged && !at.Kind.Managed() && !at.Kind.Podless() {
			verify.Command += " --logs"
		}
		isOfNode = isOfNode || slices.Contains(check.Needs, collectors.Any(inventory.Files))
	}
	switch {
	case c.run.Views != nil:
		verify.Command += " " + c.run.sshFlag()
	case !c.run.IsLive && isOfNode:
		// A live run is repeated where it ran. What a capture saw on a node needs a run on that node.
		verify.On = at.Value("node")
	}
	step, _ := advice.Build(at, verify)
	return step
}

// awaited returns what the verification waits for if the run has warnings that the repair leaves as they are.
// Without such warnings, the verification has to find no problem at all.
func (c Case) awaited() (awaited Awaited, isNeeded bool) {
	repaired := c.subject.Finding.Check
	inNamespace := Awaited{Check: repaired, Namespace: c.problem.Impact.Namespace}
	for _, other := range c.run.Diagnosis.Problems {
		if other.Status() != checks.Warning {
			continue
		}
		if other.Root.Check == repaired && inNamespace.Excludes(other.Impact.Affected) && inNamespace.IsValid() {
			return inNamespace, true
		}
		isOfSameCheck := func(f checks.Finding) bool { return f.Check == other.Root.Check }
		if !slices.ContainsFunc(c.problem.Findings(), isOfSameCheck) {
			isNeeded = true
		}
	}
	return Awaited{Check: repaired}, isNeeded
}

// sshFlag returns the flag that repeats a run with several viewpoints.
func (r Run) sshFlag() string {
	if len(r.SSHHosts) == 0 {
		return "--ssh"
	}
	return "--ssh=" + command.Quote(strings.Join(r.SSHHosts, ","))
}
