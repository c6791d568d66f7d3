package commandtest

import (
	"errors"
	"fmt"
	"regexp"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// signs recognize an effect in a rendered command, or in the title of a remedy without one. They are independent of
// the declarations, which they check. The first match counts, and any of its effects will do.
var signs = []struct {
	effects []effect.Kind
	pattern func() *regexp.Regexp
}{
	{[]effect.Kind{effect.Restore}, lazyregexp.New(
		`restore-runbook|etcd-restore|snapshot restore|restore (a|the|from a) snapshot|k0s restore|cluster-restore|quorum-restore|` +
			`--(cluster-reset|force-new-cluster|recover-from)`)},
	{[]effect.Kind{effect.BootstrapEtcd}, lazyregexp.New(`init phase etcd local`)},
	{[]effect.Kind{effect.RebuildMember}, lazyregexp.New(
		`etcd-member-replace|kubeadm reset|(move|empty|delete) (the|its) data directory|\b(rm|mv) .*(/etcd|/db)\b`)},
	{[]effect.Kind{effect.RemoveMember, effect.RebuildMember}, lazyregexp.New(
		`etcd-member-remove|member remove|remove-member|etcd leave|remove (the|this|that) (\w+ )?member|remove it from etcd`)},
	{[]effect.Kind{effect.ChangeMembership}, lazyregexp.New(`member (add|promote|update) [\w-]*$|stop etcd|set --initial-cluster`)},
	{[]effect.Kind{effect.MaintainStore}, lazyregexp.New(
		`fix etcd-(defrag|compact|nospace)|etcdctl.* (defrag|compact|alarm disarm|downgrade)|defragment etcd`)},
	{[]effect.Kind{effect.RegenerateManifest}, lazyregexp.New(`init phase control-plane|kubeadm upgrade (node|apply)`)},
	{[]effect.Kind{effect.EditManifest, effect.RestartMember}, lazyregexp.New(`\b(vi|mv) .*manifest`)},
	{[]effect.Kind{effect.StopListener}, lazyregexp.New(`\bp?kill (-9|-KILL|-TERM|\d)|fuser -k|stop the process|holds the port`)},
	{[]effect.Kind{effect.StartPods}, lazyregexp.New(`\b(re)?start (the )?(kubelet|containerd|crio|(container )?runtime)\b|(^|and |&& )reboot\b`)},
}

// managedTaint matches the removal of a taint that a controller would put back. No effect makes that acceptable.
var managedTaint = lazyregexp.New(`kubectl .*taint .*node\.(cloudprovider\.)?kubernetes\.io/\S+-( |$)`)

// EffectsOf returns the effects, one of which a command or an instruction must declare. It is empty for most.
func EffectsOf(text string) []effect.Kind {
	for _, s := range signs {
		if s.pattern().MatchString(text) {
			return s.effects
		}
	}
	return nil
}

// lintEffect checks the effect that a remedy declares against its rendered command.
func lintEffect(r checks.Remedy, line string, declared effect.Kind) error {
	if line == "" {
		line = r.Title
	}
	switch want := EffectsOf(line); {
	case managedTaint().MatchString(line):
		return errors.New("removes a taint that a node condition sets")
	case r.Risk == checks.Dangerous && declared == "":
		return errors.New("is dangerous and declares no effect (see checks/effect)")
	case r.Risk != checks.ReadOnly && len(want) > 0 && !slices.Contains(want, declared):
		return fmt.Errorf("declares the effect %q, but looks like %s (see commandtest/effect.go)", declared, want[0])
	}
	return nil
}
