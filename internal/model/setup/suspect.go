// Package setup describes how a control plane is set up: what each setting refers to and which functions it serves.
package setup

import (
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
)

// A Suspect is a setting that differs from what is known to be good. It is reported as advice, and becomes the cause
// of a problem only if the diagnosis finds it on the path of something that fails.
type Suspect struct {
	// Setting names it in a few words, as "--client-ca-file" or "ClusterRole system:coredns".
	Setting string
	// Serves lists the failures of the functions that are known to depend on it. Any setting of a program can also stop that
	// program, which the finding states with On.
	Serves []c.Kind
	// Needed is set if those functions cannot work without the good value, so that nobody removes or changes it on purpose.
	Needed bool
	// At is when it, or the file or object that holds it, was last changed. It is zero if that is unknown, as for a deletion.
	At time.Time
	// Original is set if it has not changed since the cluster or the node was set up.
	Original bool
	// Words identify it in an error message: a message mentions it if it contains every word of one list.
	Words [][]string
}

const (
	settingKey c.Key = "setting"
	servesKey  c.Key = "serves"
	wordsKey   c.Key = "mentioned-as"

	neededFlag   c.Flag = "setting-needed"
	originalFlag c.Flag = "setting-original"

	wordSeparator = "\x1f"
)

// Mark makes a verdict the report of the suspect.
func (s Suspect) Mark(v *checks.Verdict) *checks.Verdict {
	v.Observes(c.ConfigChanged).With(settingKey, s.Setting).During(s.At, time.Time{})
	for _, k := range s.Serves {
		v.With(servesKey, string(k))
	}
	for _, words := range s.Words {
		v.With(wordsKey, strings.Join(words, wordSeparator))
	}
	if s.Needed {
		v.Flag(neededFlag)
	}
	if s.Original {
		v.Flag(originalFlag)
	}
	return v
}

// SuspectOf reads what Mark wrote.
func SuspectOf(f checks.Finding) (s Suspect, ok bool) {
	names := f.Values(settingKey)
	if f.Observation.Kind != c.ConfigChanged || len(names) == 0 {
		return s, false
	}
	s = Suspect{Setting: names[0], Needed: f.Has(neededFlag), Original: f.Has(originalFlag), At: f.Observation.During.From}
	for _, k := range f.Values(servesKey) {
		s.Serves = append(s.Serves, c.Kind(k))
	}
	for _, words := range f.Values(wordsKey) {
		s.Words = append(s.Words, strings.Split(words, wordSeparator))
	}
	return s, true
}
