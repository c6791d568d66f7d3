package repair

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// securitySetting matches the flags and kubelet settings that may decide who is trusted, or what is allowed or recorded.
var securitySetting = lazyregexp.New(`(?i)encr|kms|auth|admi|account|cert|key|ca-?file|tls|oidc|token|audit|anon|cipher|crl|polic|webhook|` +
	`secur|seccomp|privil|protect|allow|read-?only`)

// WithDecidableIntent lets the diagnosis answer whether the change that r takes back was made on purpose.
// The question stays with the operator if the revert loses something, or replaces the value of a security setting.
func WithDecidableIntent(r checks.Remedy, x drift.Drift) checks.Remedy {
	file, isFile := r.Action.(*edit.File)
	if !isFile || r.Cost.GivesUp != "" || r.When != "" {
		return r
	}
	if (r.Unless == onPurpose && keepsProtections(file, x)) || (r.Unless == hasNewerData && remountsKubeconfig(file, x)) {
		r.When, r.Unless = effect.SettingByMistake, ""
	}
	return r
}

// keepsProtections reports whether the edit that takes back a change replaces no security setting.
func keepsProtections(file *edit.File, x drift.Drift) bool {
	switch x.Aspect {
	case drift.Flags, drift.KubeletConfig:
		isOfSecurity := func(c edit.Change) bool { return securitySetting().MatchString(c.Name) }
		onlyPutsBack := len(file.Changes) == 1 && x.Present.IsAbsent()
		return onlyPutsBack || !slices.ContainsFunc(file.Changes, isOfSecurity)
	case drift.UnitSettings, drift.RuntimeConfig:
		return !slices.ContainsFunc(file.Changes, func(c edit.Change) bool {
			entry, _ := setup.LookupService(x.Aspect.Table(), c.Name)
			return !entry.ProtectsNothing
		})
	}
	return false // a pod may have been confined
}

// remountsKubeconfig reports whether an edit only mounts the kubeconfig of the scheduler or the controller manager.
// No data depends on that file.
func remountsKubeconfig(file *edit.File, x drift.Drift) bool {
	isClient := x.Program() == condition.Scheduler || x.Program() == condition.Controllers
	return isClient && x.Aspect == drift.HostPaths && len(file.Changes) == 1 && strings.HasSuffix(x.Setting, ".conf")
}
