package sample

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"hash/fnv"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// A Flip is a field that keeps being set back to an earlier value.
type Flip struct {
	Field string `json:"field"` // ".spec.template.spec.containers[web].image"
	// Sides are the writer that restores a value the most often, and the one whose change that undoes.
	Sides [2]Side `json:"sides"`
}

// A Side is one writer's changes of a field.
type Side struct {
	Manager     string   `json:"manager,omitempty"` // managedFields do not record who removes a field
	Subresource string   `json:"subresource,omitempty"`
	Values      []string `json:"values"` // up to three, as text
	Count       int      `json:"count"`
}

// What stands for a value in a Side.
const (
	Removed  = "(removed)"
	Withheld = "(not shown)"
)

// Expired says that a watch began before the API server's history.
type Expired struct{ Oldest string } // the resourceVersion from which it can; "" if it did not say

func (Expired) Error() string { return "the resourceVersion is too old to watch from" }

var (
	// Source: k8s.io/apiserver, pkg/storage/cacher/watch_cache.go.
	tooOld = lazyregexp.New(`too old resource version: \d+ \((\d+)\)`)
	// harmless matches the fields whose text may be shown. Any other can hold a credential.
	harmless = lazyregexp.New(`^\.metadata\.labels\.|\.resources\.(requests|limits)\.|\.(selector|nodeSelector|matchLabels)\.|` +
		`\.(image|type|effect|schedule|\w+Policy|\w+ClassName|serviceAccountName|schedulerName)$`)
	// free matches the fields in which even a number or one of those names is the user's own data.
	free = lazyregexp.New(`^\.(data|binaryData|stringData)\.|\.annotations\.|(?i:passw|secret|token|credential)`)
)

const (
	maxFlips     = 3
	maxValues    = 3
	maxValueText = 120
	// repeated is how often a value must be restored. Once is a rollback.
	repeated = 2
)

// A value identifies the content of a field. The zero value is an absent field.
type value struct {
	hash uint64
	text string
}

type leaf struct {
	value
	owned string // its path as managedFields have it
}

// A change is one writer's setting of a field.
type change struct {
	value
	manager, subresource string
}

// ReadFlips compares the revisions of one object in a JSON watch stream, apart from their status.
func ReadFlips(r io.Reader) ([]Flip, error) {
	in := json.NewDecoder(io.LimitReader(r, MaxBytes))
	changes := map[string][]change{}
	var before Metadata
	var old map[string]leaf
	for n := range MaxEvents {
		var event struct {
			Type   string
			Object json.RawMessage
		}
		if err := in.Decode(&event); errors.Is(err, io.EOF) || err != nil && n > 0 {
			break
		} else if err != nil {
			return nil, err
		}
		var d document
		var content map[string]any
		if err := errors.Join(json.Unmarshal(event.Object, &d), json.Unmarshal(event.Object, &content)); err != nil {
			return nil, errors.New("a watch event holds no object") // the decoder's error may quote content
		}
		switch event.Type {
		case "ERROR":
			if m := tooOld().FindStringSubmatch(d.Message); m != nil {
				return nil, Expired{m[1]}
			}
			return nil, errors.New(d.Message)
		case "DELETED":
			old = nil
			clear(changes)
		case "ADDED", "MODIFIED":
			now := leavesOf(content)
			if old != nil {
				compare(old, now, before, d.Metadata, changes)
			}
			old, before = now, d.Metadata
		}
	}
	var flips []Flip
	for _, field := range slices.Sorted(maps.Keys(changes)) {
		if sides, ok := sidesOf(changes[field]); ok {
			flips = append(flips, Flip{field, sides})
		}
	}
	// A tool's annotations change along with the field that it applies.
	slices.SortStableFunc(flips, func(a, b Flip) int { return cmp.Compare(rank(a), rank(b)) })
	return flips[:min(len(flips), maxFlips)], nil
}

func rank(f Flip) (n int) {
	if f.Sides[0].Manager == f.Sides[1].Manager {
		n += 2
	}
	if strings.HasPrefix(f.Field, ".metadata.annotations.") {
		n++
	}
	return n
}

// compare notes each field that differs between two revisions, with its writer.
func compare(old, now map[string]leaf, before, after Metadata, changes map[string][]change) {
	for field := range old {
		if _, ok := now[field]; !ok {
			changes[field] = append(changes[field], change{})
		}
	}
	owned := make([]map[string]bool, len(after.ManagedFields))
	for field, l := range now {
		if old[field].value == l.value {
			continue
		}
		// Changing a field takes it from every other manager. List items share a path, so several may own it.
		var writer managedEntry
		var wrote bool
		for i, e := range after.ManagedFields {
			if owned[i] == nil {
				owned[i] = e.fields()
			}
			was := before.entry(e)
			changed := !e.Time.Equal(was.Time) || string(e.FieldsV1) != string(was.FieldsV1)
			if covers(owned[i], l.owned) && (writer.Manager == "" || changed && !wrote || changed == wrote && e.Time.After(writer.Time)) {
				writer, wrote = e, changed
			}
		}
		changes[field] = append(changes[field], change{l.value, writer.Manager, writer.Subresource})
	}
}

// covers reports whether a path is owned, by itself or as part of an atomic list or map.
func covers(owned map[string]bool, path string) bool {
	for ; path != ""; path = path[:max(0, strings.LastIndexAny(path, ".["))] {
		if owned[path] {
			return true
		}
	}
	return false
}

// sidesOf finds the change that is made the most often, and what it undoes. The
// other side may vary its value, as an autoscaler does, if it is another writer.
func sidesOf(all []change) (sides [2]Side, ok bool) {
	counts := map[change]int{}
	var restored change
	for _, c := range all {
		if counts[c]++; counts[c] > counts[restored] {
			restored = c
		}
	}
	undone := map[string][]change{}
	var rival string
	for i, c := range all {
		// The change after the last one counts too.
		if c != restored && (i+1 < len(all) && all[i+1] == restored || i == len(all)-1 && i > 0 && all[i-1] == restored) {
			if undone[c.manager] = append(undone[c.manager], c); len(undone[c.manager]) > len(undone[rival]) {
				rival = c.manager
			}
		}
	}
	others := undone[rival]
	recent := slices.Contains(all[max(0, len(all)-2):], restored)
	if counts[restored] < repeated || len(others) < repeated || !recent {
		return sides, false
	}
	sides[0] = Side{restored.manager, restored.subresource, []string{restored.String()}, counts[restored]}
	sides[1] = Side{Manager: rival, Subresource: others[0].subresource, Count: len(others)}
	for _, c := range others {
		if rival == restored.manager && c.value != others[0].value {
			return sides, false // one writer with many values, such as a state machine
		}
		if !slices.Contains(sides[1].Values, c.String()) && len(sides[1].Values) < maxValues {
			sides[1].Values = append(sides[1].Values, c.String())
		}
	}
	return sides, true
}

func (v value) String() string {
	if v == (value{}) {
		return Removed
	}
	return cmp.Or(v.text, Withheld)
}

// leavesOf returns the scalars of an object by path. List items go by their name or key, or else by their index.
func leavesOf(object map[string]any) map[string]leaf {
	delete(object, "status")
	if m, ok := object["metadata"].(map[string]any); ok {
		object["metadata"] = map[string]any{"labels": m["labels"], "annotations": m["annotations"], "ownerReferences": m["ownerReferences"]}
	}
	out := map[string]leaf{}
	var walk func(path, owned string, x any)
	walk = func(path, owned string, x any) {
		switch x := x.(type) {
		case nil:
		case map[string]any:
			for key, child := range x {
				walk(path+"."+key, owned+"."+key, child)
			}
		case []any:
			for i, child := range x {
				item, _ := child.(map[string]any)
				name, _ := item["name"].(string)
				key, _ := item["key"].(string)
				walk(path+"["+cmp.Or(name, key, fmt.Sprint(i))+"]", owned+"[]", child)
			}
		default:
			text, _ := json.Marshal(x)
			h := fnv.New64a()
			h.Write(text)
			l := leaf{value{hash: h.Sum64()}, owned}
			if _, isText := x.(string); (!isText || harmless().MatchString(owned)) && !free().MatchString(owned) && len(text) <= maxValueText {
				l.text = string(text)
			}
			out[path] = l
		}
	}
	walk("", "", object)
	return out
}
