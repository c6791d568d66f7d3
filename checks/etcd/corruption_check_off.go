package etcd

import (
	_ "embed"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/util/version"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
)

//go:embed corruption_check_off.md
var corruptionCheckOffDoc string

// CorruptionCheckOff looks for members that do not compare their data with the
// others'.
var CorruptionCheckOff = &checks.Check{
	ID:        "etcd-corruption-check-off",
	Component: collectors.Etcd,
	Title:     "etcd's corruption checks are enabled",
	Doc:       corruptionCheckOffDoc,
	Observes:  condition.Hazard,
	Needs:     []collectors.Any{etcd.CommandLines, etcd.Members, etcd.Versions},
	Remedies:  []checks.Remedy{enableByGates, enableByFlags},
	Run:       corruptionCheckOff,
}

var (
	enableByGates = checks.Remedy{
		Title:   "enable corruption checks",
		Command: "{flags etcd --feature-gates=InitialCorruptCheck=true,CompactHashCheck=true}",
		Risk:    checks.Disruptive,
		Where:   effect.EachEtcdNode,
		If:      "etcd is 3.6 or later",
	}
	enableByFlags = checks.Remedy{
		Title:   "enable corruption checks with the experimental flags",
		Command: "{flags etcd --experimental-initial-corrupt-check=true --experimental-compact-hash-check-enabled=true}",
		Risk:    checks.Disruptive,
		Where:   effect.EachEtcdNode,
		If:      "etcd is 3.5.5 to 3.5.x",
	}
)

// enableFor returns the remedy that all members support, if their versions show that.
func enableFor(members []collectors.Answer[etcd.Running]) (_ checks.Remedy, isKnown bool) {
	withGates, withFlags := 0, 0
	for _, m := range members {
		switch v, err := version.ParseGeneric(m.Value.Version); {
		case err != nil:
		case v.AtLeast(version.MajorMinor(3, 6)):
			withGates++
		case v.AtLeast(version.MajorMinor(3, 5).WithPatch(5)):
			withFlags++
		}
	}
	r := enableByGates
	if withGates == 0 {
		r = enableByFlags
	}
	r.If = ""
	return r, len(members) > 0 && max(withGates, withFlags) == len(members)
}

const corruptionSource = "etcd documentation, data corruption: enable both checks"

func corruptionCheckOff(p *checks.Pass) {
	members, gap := checks.One(p, etcd.Members)
	versions, _ := checks.All(p, etcd.Versions) // without them, each remedy names its versions
	enable, isKnown := enableFor(versions)
	for m, f := range checks.Each(p, etcd.CommandLines) {
		if gap == nil && !members.Loose && len(members.Members) == 1 {
			p.Nothing(m, "there is no other member to compare its data with")
			continue
		}
		start := on(f, "initial-corrupt-check", "InitialCorruptCheck")
		running := on(f, "compact-hash-check-enabled", "CompactHashCheck") || f.Given("corrupt-check-time") != "" && f.Given("corrupt-check-time") != "0s"
		s, words := checks.Info, "startup and periodic corruption checks are disabled"
		switch {
		case start && running:
			s, words = checks.OK, "startup and periodic corruption checks are enabled"
		case start:
			words = "only the startup corruption check is enabled"
		case running:
			words = "only the periodic corruption check is enabled"
		}
		v := p.Judge(m, s, "%s", words).Saw(etcd.CommandLines, "checks", state(start)+" at its start, "+state(running)+" while running", "on", corruptionSource)
		if isKnown && s != checks.OK {
			v.OnlyRemedy(enable)
		}
	}
}

// on reports whether a check is switched on, by its flag or its gate.
func on(f etcd.Flags, flag, gate string) bool {
	set, _ := strconv.ParseBool(f.Given(flag)) // kubespray writes "True"
	return set || strings.Contains(f["feature-gates"], gate+"=true")
}

func state(on bool) string {
	if on {
		return "on"
	}
	return "off"
}
