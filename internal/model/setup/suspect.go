// Package setup describes how a control plane is set up: what each setting refers to and which functions it serves.
package setup

import (
	"cmp"
	"slices"
	"strings"
	"time"
	"unicode"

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
	// Healthy is the time of the last healthy run, if that had another value.
	Healthy time.Time
	// Object is the API object that has it, as "Deployment kube-system/coredns". It is empty for a setting on a node.
	Object string
	// Original is set if it has not changed since the cluster or the node was set up.
	Original bool
	// Recalled is set if only the last healthy run speaks against it. No default gives a repair then.
	Recalled bool
	Edit     Edit
	// Limit is the capacity that it bounds, if any. Raised is set if the change allows no less than before.
	Limit  Limit
	Raised bool
	// Peripheral is set if its functions depend on it only for requests that their checks do not make.
	Peripheral bool
	// Content is how an object differs from its default in this setting. The record of a healthy run keeps it.
	Content string
	// Words identify it in an error message: a message mentions it if it contains every word of one list.
	Words [][]string
}

// An Edit says how a setting differs.
type Edit string

// The edits.
const (
	Altered Edit = ""
	Removed Edit = "removed"
	Added   Edit = "added"
	Touched Edit = "touched" // only the time of the change is known
	Custom  Edit = "custom"  // it is probably older than its file's last change: one of many additions, or a healthy run had it
)

const (
	editKey    c.Key = "setting-edit"
	settingKey c.Key = "setting"
	servesKey  c.Key = "serves"
	wordsKey   c.Key = "mentioned-as"
	objectKey  c.Key = "setting-of"
	healthyKey c.Key = "healthy-at"
	limitKey   c.Key = "setting-limit"
	contentKey c.Key = "setting-content"

	neededFlag     c.Flag = "setting-needed"
	originalFlag   c.Flag = "setting-original"
	recalledFlag   c.Flag = "setting-recalled"
	raisedFlag     c.Flag = "setting-raised"
	peripheralFlag c.Flag = "setting-peripheral"

	wordSeparator = "\x1f"
)

// Mark makes a verdict the report of the suspect.
func (s Suspect) Mark(v *checks.Verdict) *checks.Verdict {
	v.Observes(c.ConfigChanged).With(settingKey, s.Setting).With(editKey, string(s.Edit)).During(s.At, time.Time{})
	if v.With(objectKey, s.Object); !s.Healthy.IsZero() {
		v.With(healthyKey, s.Healthy.UTC().Format(time.RFC3339))
	}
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
	if s.Recalled {
		v.Flag(recalledFlag)
	}
	if s.Raised {
		v.Flag(raisedFlag)
	}
	if s.Peripheral {
		v.Flag(peripheralFlag)
	}
	return v.With(limitKey, string(s.Limit)).With(contentKey, s.Content)
}

// SuspectOf reads what Mark wrote.
func SuspectOf(f checks.Finding) (s Suspect, ok bool) {
	names := f.Values(settingKey)
	if f.Observation.Kind != c.ConfigChanged || len(names) == 0 {
		return s, false
	}
	s = Suspect{Setting: names[0], Needed: f.Has(neededFlag), Original: f.Has(originalFlag), Recalled: f.Has(recalledFlag)}
	s.Limit, s.Raised = Limit(cmp.Or(f.Values(limitKey)...)), f.Has(raisedFlag)
	s.Content, s.Peripheral = cmp.Or(f.Values(contentKey)...), f.Has(peripheralFlag)
	s.At = f.Observation.During.From
	s.Edit, s.Object = Edit(cmp.Or(f.Values(editKey)...)), cmp.Or(f.Values(objectKey)...)
	s.Healthy, _ = time.Parse(time.RFC3339, cmp.Or(f.Values(healthyKey)...)) // most have none
	for _, k := range f.Values(servesKey) {
		s.Serves = append(s.Serves, c.Kind(k))
	}
	for _, words := range f.Values(wordsKey) {
		s.Words = append(s.Words, strings.Split(words, wordSeparator))
	}
	return s, true
}

// MentionedIn reports whether a message refers to the suspect.
func (s Suspect) MentionedIn(message string) bool {
	return slices.ContainsFunc(s.Words, func(words []string) bool {
		return !slices.ContainsFunc(words, func(w string) bool { return !HasWord(message, w) })
	})
}

// HasWord reports whether a text contains a word, name or path other than as part of a longer one.
func HasWord(text, word string) bool {
	joins := func(b byte) bool {
		return b == '-' || b == '_' || unicode.IsLetter(rune(b)) || unicode.IsDigit(rune(b))
	}
	for from := 0; word != ""; from++ {
		i := strings.Index(text[from:], word)
		if i < 0 {
			break
		}
		from += i
		if end := from + len(word); (from == 0 || !joins(text[from-1])) && (end == len(text) || !joins(text[end])) {
			return true
		}
	}
	return false
}

// Phrase returns how an error would call a field of several words: "open files" for maxOpenFiles. It is empty for a single word.
func Phrase(field string) string {
	var b strings.Builder
	for i, r := range field {
		if i > 0 && unicode.IsUpper(r) && unicode.IsLower(rune(field[i-1])) {
			b.WriteByte(' ')
		}
		b.WriteRune(unicode.ToLower(r))
	}
	if phrase := strings.TrimPrefix(b.String(), "max "); strings.Contains(phrase, " ") {
		return phrase
	}
	return ""
}

// ProbePhrases returns how the kubelet calls a probe, given its field.
func ProbePhrases(field string) []string {
	phrase := cmp.Or(Phrase(field), "probe")
	return []string{phrase, strings.ToUpper(phrase[:1]) + phrase[1:]}
}
