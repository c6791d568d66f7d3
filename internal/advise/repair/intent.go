package repair

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// securitySetting matches the flags and kubelet settings that may decide who is trusted, or what is allowed or recorded.
var securitySetting = lazyregexp.New(`(?i)encr|kms|auth|admi|account|cert|key|ca-?file|tls|oidc|token|audit|anon|cipher|crl|polic|webhook|` +
	`secur|seccomp|privil|protect|allow|read-?only`)

// WithDecidableIntent lets the diagnosis answer whether the change that r takes back was made on purpose.
// The question stays with the operator if the revert loses something, or replaces the value of a security setting.
func WithDecidableIntent(r checks.Remedy, x drift.Drift) checks.Remedy {
	file, isFile := r.Action.(*edit.File)
	isOfProgram := x.Aspect == drift.Flags || x.Aspect == drift.KubeletConfig // a unit or a pod may have been confined
	if !isFile || !isOfProgram || r.Unless != onPurpose || r.Cost.GivesUp != "" {
		return r
	}
	isOfSecurity := func(c edit.Change) bool { return securitySetting().MatchString(c.Name) }
	onlyPutsBack := len(file.Changes) == 1 && x.Present.IsAbsent()
	if slices.ContainsFunc(file.Changes, isOfSecurity) && !onlyPutsBack {
		return r
	}
	r.When, r.Unless = effect.SettingByMistake, ""
	return r
}
