package link

import (
	"cmp"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/analysis/pki"
	"github.com/ktriage/ktriage/internal/judge/place"
)

// These tests are about credentials.
// A log line about a certificate does not name its file, so they also use other signs.

// has holds if the credential has one of some problems.
func has(problems ...drift.CredentialProblem) test {
	return func(x *pair) bool { return slices.Contains(problems, x.drift.Fault.Problem) }
}

// isUsedCertificate holds for a faulty certificate that a component needs, unlike admin.conf.
func isUsedCertificate(x *pair) bool {
	issue := x.drift.Fault.Issue
	return issue != nil && !issue.IsDormant
}

func rootIsMissingFile(x *pair) bool { return x.failure.Root.Observation.Kind == condition.FileMissing }

func rootIsRejection(x *pair) bool { return IsRejection(x.failure.Root) }

func rootNamesCredential(x *pair) bool { return NamesCredential(x.failure.Root, x.drift) }

func rootRefusesIdentity(x *pair) bool { return RefusesIdentity(x.failure.Root, x.drift) }

func findingNamesCredential(x *pair) bool {
	return slices.ContainsFunc(x.failure.Findings, func(f checks.Finding) bool {
		return f.Status.Bad() && NamesCredential(f, x.drift)
	})
}

func rejectsTokens(x *pair) bool {
	return slices.ContainsFunc(x.failure.Findings, func(f checks.Finding) bool {
		return f.Status.Bad() && f.Observation.Kind == condition.SigningKeyChanged
	})
}

func readerFails(x *pair) bool {
	return x.failure.Root.Status == checks.Critical && isOfReader(x.failure.Root, x.drift)
}

// isOfReader reports whether a finding is about the component that uses a faulty certificate.
func isOfReader(f checks.Finding, d drift.Drift) bool {
	programs := place.Of(&f).Programs
	return slices.Contains(programs, condition.Program(d.Fault.Issue.Reader))
}

// rejections are the conditions of a certificate that is rejected, whichever file it came from.
var rejections = []condition.Kind{
	condition.CertExpired, condition.CertUntrusted, condition.CertNameMismatch, condition.ClientCertExpired,
	condition.CredentialInvalid, condition.TLSFailing, condition.AuthnFailing,
}

// IsRejection reports whether a finding is about a rejected certificate of the control plane.
// That includes the log line about a certificate that is not yet valid, which blames a clock.
func IsRejection(f checks.Finding) bool {
	if f.Target.Component == collectors.Webhooks || f.Target.Component == collectors.Pods {
		return false
	}
	o := f.Observation
	isNotYetValid := o.Kind == condition.ClockSkew && o.Logged
	return slices.Contains(rejections, o.Kind) || slices.Contains(rejections, o.Blames) || isNotYetValid
}

// NamesCredential reports whether a finding names a file of a credential, and may be from its node.
func NamesCredential(f checks.Finding, d drift.Drift) bool {
	node := place.Of(&f).Node
	if node = cmp.Or(node, f.Viewpoint); node != "" && !d.IsOn(node) {
		return false
	}
	files := slices.Concat(f.Values(condition.Path), f.Values(condition.MissingFile), f.Values(condition.File))
	return slices.ContainsFunc(files, func(file string) bool { return slices.Contains(d.Fault.Files, file) })
}

// RefusesIdentity reports whether a finding is about the refused requests of a component whose certificate has the
// wrong subject. Granting that subject the permissions would hide the fault.
func RefusesIdentity(f checks.Finding, d drift.Drift) bool {
	if issue := d.Fault.Issue; issue == nil || issue.Kind != pki.WrongIdentity {
		return false
	}
	return f.Observation.Kind == condition.RBACDenied && MayBeOnNodeOf(f, d) && isOfReader(f, d)
}
