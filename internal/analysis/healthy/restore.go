package healthy

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// restore returns a change for each field in which the value at a path differs from an old one. Each takes back only that
// field, and is meant to be made alone.
func restore(path string, old, now any) (out []edit.Change) {
	if encode(old) == encode(now) {
		return nil
	}
	oldFields, _ := old.(document)
	nowFields, _ := now.(document)
	if oldFields != nil && nowFields != nil {
		keys := maps.Clone(oldFields)
		maps.Copy(keys, nowFields)
		for _, key := range slices.Sorted(maps.Keys(keys)) {
			out = append(out, restore(child(path, key), oldFields[key], nowFields[key])...)
		}
		return out
	}
	oldNames, oldItems := byName(old)
	nowNames, nowItems := byName(now)
	if len(oldNames) == 0 || len(nowNames) == 0 {
		return []edit.Change{setOrRemove(path, old)}
	}
	for i, name := range oldNames {
		if nowItems[name] == nil { // only the whole list brings back an item's position
			items := now.([]any)
			out = append(out, setOrRemove(path, slices.Insert(slices.Clone(items), min(i, len(items)), oldItems[name])))
		}
	}
	for _, name := range nowNames {
		out = append(out, restore(path+"[name="+name+"]", oldItems[name], nowItems[name])...)
	}
	return out
}

// byName returns nothing unless the value is a list whose items each have a name of their own.
func byName(v any) (names []string, items document) {
	list, _ := v.([]any)
	items = document{}
	for _, item := range list {
		fields, _ := item.(document)
		name, _ := fields["name"].(string)
		if name == "" || items[name] != nil || strings.ContainsAny(name, `]"`) {
			return nil, nil
		}
		names, items[name] = append(names, name), item
	}
	return names, items
}

var plainKey = lazyregexp.New(`^[A-Za-z][\w-]*$`)

// child returns the path of a key in the map at a path.
func child(path, key string) string {
	if plainKey().MatchString(key) {
		return strings.TrimPrefix(path+"."+key, ".")
	}
	return fmt.Sprintf("%s[%q]", path, key)
}

// setOrRemove removes the field if the value is nil.
func setOrRemove(path string, value any) edit.Change {
	if value == nil {
		return edit.Change{Op: edit.Remove, Name: path}
	}
	return edit.Change{Op: edit.Set, Name: path, Value: encode(value)}
}

func nonEmpty(s string) any {
	if s == "" {
		return nil
	}
	return s
}

// withOldValues works out what an object was from a record that has only strings. It modifies the present object, whose
// values give the types. It returns nil unless it can take back every change.
func withOldValues(now document, changes []Change) document {
	pending := map[string]Change{}
	for _, c := range changes {
		pending[c.Setting] = c
	}
	var walk func(path string, fields document)
	walk = func(path string, fields document) { // the paths are those of [Part.set]
		for key, value := range fields {
			at := strings.TrimPrefix(path+"."+key, ".")
			if inner, ok := value.(document); ok {
				walk(at, inner)
			}
			_, items := byName(value)
			for name, item := range items {
				walk(at+"["+name+"]", item.(document))
			}
			if c, isChanged := pending[at]; isChanged {
				if old, ok := oldValue(c, value); ok {
					fields[key] = old
					delete(pending, at)
				}
			}
		}
	}
	if walk("", now); len(pending) > 0 {
		return nil
	}
	return now
}

// oldValue gives the old value of a setting the type of the present one.
func oldValue(c Change, now any) (old any, ok bool) {
	if c.Old == "" { // any other new value may be part of something new, such as a webhook
		return nil, now == true
	}
	switch now.(type) {
	case string:
		return c.Old, true
	case json.Number:
		return json.Number(c.Old), json.Valid([]byte(c.Old))
	case []any:
		list, isList := decode(`{"list":` + c.Old + `}`)["list"].([]any)
		return list, isList && c.Setting != "spec.ports" // a Service's ports were recorded without their appProtocol
	}
	return nil, false
}
