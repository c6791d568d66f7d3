package healthy

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/edit/field"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// fieldDifferences compares the fields that the record has as JSON.
func (c comparison) fieldDifferences() (out []difference) {
	old, now := decode(c.old.Object), decode(c.now.Object)
	if old == nil && !c.changed("spec.type") { // a load balancer's source ranges and annotations are not recorded
		old = withOldValues(decode(c.now.Object), c.changes)
	}
	if old == nil || now == nil {
		return nil
	}
	delete(old, "metadata")
	delete(now, "metadata")
	for _, change := range restore("", old, now) {
		d := fieldDifference(change)
		path, err := field.Parse(change.Name)
		if err != nil || slices.Contains(restorables[c.kind].immutable, change.Name) {
			d.changes = nil
			out = append(out, d)
			continue
		}
		present, _ := path.Get(now) // nil if the field was removed
		last := path[len(path)-1]
		if url := scalarText(present); last.Key == "url" && strings.Contains(url, maskedWord) && !isOtherURL(strings.Trim(change.Value, `"`), url) {
			continue // the record has the URL before it was masked
		}
		switch {
		case last.Key == "caBundle" && change.Op == edit.Set && present != nil:
			d.unsafe = "the serving certificate may have been renewed with the CA bundle; set caBundle to the CA that has signed the present certificate"
		case last.By == field.Match: // a new item
			d.words = [][]string{{last.Value}}
			d.loses = "the item " + last.Value + ", which was added after that run"
		case c.kind == "ResourceQuota":
			d.words = [][]string{{last.Key + "=" + scalarText(present)}, {"must specify", last.Key}, {c.kind + " " + c.name, last.Key}}
		default:
			d.words = distinctiveWords(scalarText(present))
		}
		out = append(out, d)
	}
	return out
}

func fieldDifference(change edit.Change) difference {
	return difference{setting: change.Name, summary: change.Name, changes: []edit.Change{change}}
}

// scalarText returns a decoded string or number as a message would have it.
func scalarText(v any) string { return strings.Trim(encode(v), `"`) }

// distinctive matches a name, path, address or number that a message is unlikely to have by chance. That leaves out
// short numbers, and enumerated values such as Fail.
var distinctive = lazyregexp.New(`^[a-z0-9/][\w./:@=-]{2,}$`)

// distinctiveWords returns [Revert.Words] for some values, any of which identifies a difference.
func distinctiveWords(values ...string) (words [][]string) {
	for _, v := range values {
		if distinctive().MatchString(v) && !slices.Contains([]string{"true", "false", "null"}, v) {
			words = append(words, []string{strings.TrimPrefix(v, "https://")})
		}
	}
	return words
}
