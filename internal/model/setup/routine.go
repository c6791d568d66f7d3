package setup

import (
	"cmp"
	"path"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"

	c "github.com/ktriage/ktriage/checks/condition"
)

// routineSettings are patterns for the settings of logs, metrics, retention and hardening. A program rejects a wrong value
// at its start, with an error that names the setting or the value.
const routineSettings = `v vmodule log-* logger logging* debug.level metrics metrics.* *profiling enable*Profiling* enable-pprof
	audit-log-* audit-policy-file event-ttl terminated-pod-gc-threshold auto-compaction-* containerLog* image*GC*
	seccompDefault readOnlyPort streamingConnectionIdleTimeout serializeImagePulls event*QPS eventBurst
	service-account-lookup goaway-chance`

// tlsSettings can also make a handshake fail. [ErrorWords] has those errors.
const tlsSettings = "tls-min-version tlsMinVersion *cipher-suites tlsCipherSuites"

// exactNumbers are patterns for the numbers of which a slightly different value is wrong.
const exactNumbers = "*port *Port *version *mask-size*"

// usualTimings bound the timings of elections (heuristics). They must also fit the others of their [Group].
var usualTimings = map[string]struct{ least, most float64 }{
	"leader-elect-lease-duration": {10, 180},
	"leader-elect-renew-deadline": {5, 180},
	"leader-elect-retry-period":   {0.5, 60},
	"heartbeat-interval":          {50, 1000},
	"election-timeout":            {500, 10000},
}

// IsRoutine reports whether a change is everyday tuning, hardening or an upgrade. For example, --request-timeout=2m is, and
// --request-timeout=1ms is not. Such a change is blamed only if an error names it, or if its limit is reached.
func IsRoutine(p c.Program, change Change) bool {
	name := strings.TrimPrefix(change.Setting, "--")
	if usual, isTiming := usualTimings[name]; isTiming {
		size, _ := Magnitude(change.To)
		return change.To == "" || (size >= usual.least && size <= usual.most)
	}
	switch {
	case matchesAny(routineSettings, name), matchesAny(tlsSettings, name), AddsOnlyPlainPlugins(change):
		return true
	case name == "sidecars": // a further container leaves the program as it is
		return change.From == ""
	case name == "image":
		return IsDowngrade(change.To, change.From)
	case name == "auto-tls", name == "peer-auto-tls": // the CIS benchmark sets them to their default
		return change.From == "" && change.To == "false"
	case name == "bind-address":
		return change.To == "0.0.0.0"
	case matchesAny(exactNumbers, name):
		return false
	}
	row := RowOf(p, change)
	if row.limit != "" {
		size, _ := Magnitude(change.To)
		return size > 0
	}
	mayEvict := HazardOf(p, change).Harm == EvictsPods
	return row.IsClassified() && !mayEvict && isModerate(cmp.Or(change.From, row.Unset), change.To)
}

// The bounds of a moderate value (heuristics).
const (
	mostReduction    = 4 // the factor by which it is below the earlier value
	leastCount       = 5
	shortestDuration = 10 * time.Second
	longestDuration  = 15 * time.Minute
)

// isModerate reports whether a new number or duration is of a usual size. The earlier value may be unknown.
func isModerate(from, to string) bool {
	if d, err := time.ParseDuration(to); err == nil {
		return d >= shortestDuration && d <= longestDuration
	}
	size, isNumber := Magnitude(to)
	earlier, _ := Magnitude(from)
	return isNumber && size >= leastCount && size*mostReduction >= earlier
}

// IsRoutine is [IsRoutine] for a setting of one of the programs.
func (s Suspect) IsRoutine(programs []c.Program) bool {
	change := Change{Setting: s.Setting, From: s.Old, To: s.New}
	return s.Object == "" && !s.Conflicts && slices.ContainsFunc(programs, func(p c.Program) bool { return IsRoutine(p, change) })
}

// IsUsuallyDeliberate reports whether the change adds a protection, or reserves a moderate share of a node.
// It can still stop a function, so it is blamed only if nothing else has changed that could.
func (s Suspect) IsUsuallyDeliberate(programs []c.Program) bool {
	back := Change{Setting: s.Setting, From: s.New, To: s.Old}
	protects := slices.ContainsFunc(programs, func(p c.Program) bool { return ProtectionLost(p, back) != "" })
	stops := hasStoppingEdit(Change{Setting: s.Setting, From: s.Old, To: s.New})
	return s.Object == "" && !stops && (protects || reservesModerately(s.Setting, s.New))
}

// reservesModerately reports whether a reservation or an eviction threshold is of a usual size (heuristics).
func reservesModerately(setting, value string) bool {
	const (
		mostCores   = 1
		mostBytes   = 2 << 30
		mostPercent = 20
	)
	if !matchesAny("kubeReserved.* systemReserved.* evictionHard.* evictionSoft.*", setting) {
		return false
	}
	number, isPercent := strings.CutSuffix(value, "%")
	q, err := resource.ParseQuantity(number)
	switch size := q.AsApproximateFloat64(); {
	case err != nil:
		return false
	case isPercent:
		return size <= mostPercent
	case strings.HasSuffix(setting, ".cpu"):
		return size <= mostCores
	default:
		return size <= mostBytes
	}
}

// matchesAny reports whether a name matches one of some patterns, which are separated by spaces.
func matchesAny(patterns, name string) bool {
	return slices.ContainsFunc(strings.Fields(patterns), func(pattern string) bool {
		matches, _ := path.Match(pattern, name) // the patterns are constant
		return matches
	})
}
