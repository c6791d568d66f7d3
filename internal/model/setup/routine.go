package setup

import (
	"cmp"
	"path"
	"slices"
	"strings"
	"time"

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

// exactNumbers are patterns for the numbers of which a slightly different value is wrong. Timings that a program validates
// against each other are among them.
const exactNumbers = "*port *Port *version *mask-size* leader-elect-* heartbeat-interval election-timeout"

// IsRoutine reports whether a change is everyday tuning, hardening or an upgrade. For example, --request-timeout=2m is, and
// --request-timeout=1ms is not. Such a change is blamed only if an error names it, or if its limit is reached.
func IsRoutine(p c.Program, change Change) bool {
	switch name := strings.TrimPrefix(change.Setting, "--"); {
	case matchesAny(routineSettings, name), matchesAny(tlsSettings, name):
		return true
	case name == "image":
		return IsDowngrade(change.To, change.From)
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
	return s.Object == "" && slices.ContainsFunc(programs, func(p c.Program) bool { return IsRoutine(p, change) })
}

// ErrorWords returns the errors that a setting causes and that do not name it. Source: crypto/tls.
func ErrorWords(setting string) [][]string {
	if !matchesAny(tlsSettings, strings.TrimPrefix(setting, "--")) {
		return nil
	}
	return [][]string{{"protocol version not supported"}, {"unsupported versions"}, {"no cipher suite supported"}, {"tls: handshake failure"}}
}

// matchesAny reports whether a name matches one of some patterns, which are separated by spaces.
func matchesAny(patterns, name string) bool {
	return slices.ContainsFunc(strings.Fields(patterns), func(pattern string) bool {
		matches, _ := path.Match(pattern, name) // the patterns are constant
		return matches
	})
}
