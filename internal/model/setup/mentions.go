package setup

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// RefersTo is the attribute for a user, object, setting or value that a finding is about and that no other attribute holds.
// Its values are spelled as in the cluster, flags with their dashes.
const RefersTo c.Key = "refers-to"

// The attributes whose values can be a setting, its value or an object.
var (
	flagKeys = []c.Key{c.FlagName, c.UnknownFlag, c.InvalidFlag}
	nameKeys = []c.Key{
		RefersTo, c.RejectedGate, c.Path, c.MissingFile, "file", c.Address, "url", c.Image,
		c.Resource, c.GroupVersion, c.Webhook, c.Policy, c.Owner, c.Taint,
	}
)

// conditionTerms are the words that identify a condition in an error message. A finding that measured the condition has no message.
var conditionTerms = map[c.Kind]string{c.RBACDenied: "Forbidden", c.CNINotReady: "CNI", c.CNIFailing: "CNI"}

// Mentions are the text in which a finding can refer to a setting or an object: the cluster's own messages, and the values
// of the finding's typed fields. They include none of ktriage's wording.
type Mentions struct{ text string }

// An EditedFile is attached to the error of a service whose file was edited just before it began.
// The finding has that file for its steps, and does not itself mention it.
type EditedFile struct{ Path string }

// MentionsOf returns the mentions of a finding.
func MentionsOf(f checks.Finding) Mentions {
	parts := []string{conditionTerms[f.Observation.Kind], conditionTerms[f.Observation.Blames]}
	if f.Has(c.Denied) || slices.Contains(f.Values(c.Code), "403") {
		parts = append(parts, conditionTerms[c.RBACDenied])
	}
	for _, q := range f.Quotes {
		parts = append(parts, q.Text)
	}
	for _, key := range flagKeys {
		for _, name := range f.Values(key) {
			parts = append(parts, "--"+name)
		}
	}
	for _, key := range nameKeys {
		if key != "file" || !checks.HasAttachment[EditedFile](f) {
			parts = append(parts, f.Values(key)...)
		}
	}
	if kind := f.Subject.Kind; kind != "" && kind != c.RefProcess && kind != c.RefHost {
		parts = append(parts, f.Subject.String())
	}
	if f.Change != nil {
		parts = append(parts, f.Change.Setting, f.Change.Object, f.Change.File, f.Change.New)
	}
	return Mentions{strings.Join(parts, "\n")}
}

// String returns the mentions, one on each line.
func (m Mentions) String() string { return m.text }

// Has reports whether they include a name, path or flag. etcd writes its flags with one dash.
func (m Mentions) Has(name string) bool {
	return HasWord(m.text, name) || (strings.HasPrefix(name, "--") && HasWord(m.text, name[1:]))
}

var flagPattern = lazyregexp.New(`--\w[\w.-]*\w`)

// Include reports whether they refer to a suspect. A flag also stands for its field in the kubelet's configuration,
// as --cluster-dns does for clusterDNS.
func (m Mentions) Include(s Suspect) bool {
	if s.MentionedIn(m.text) {
		return true
	}
	isCamelCase := s.Setting != strings.ToLower(s.Setting)
	return isCamelCase && slices.ContainsFunc(flagPattern().FindAllString(m.text, -1), func(flag string) bool {
		return strings.EqualFold(strings.ReplaceAll(lastField(flag), "-", ""), lastField(s.Setting))
	})
}

func lastField(path string) string { return path[strings.LastIndexByte(path, '.')+1:] }
