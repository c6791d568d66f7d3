package objectedit

import "slices"

// holds reports whether now still has the change that leads from one document to another. Unlike has, it allows what a
// controller has added since, so it does not show that the change can be taken back.
func holds(now, from, to document) bool {
	if now == nil || to == nil {
		return now == nil && to == nil
	}
	return remains(from, to, now)
}

// remains reports whether the values that a change set are in now, and those that it removed have not come back.
func remains(from, to, now any) bool {
	if equal(from, to) || equal(to, now) {
		return true
	}
	switch now := now.(type) {
	case map[string]any:
		from, _ := from.(map[string]any)
		if fields, ok := to.(map[string]any); ok || to == nil {
			return fieldsRemain(from, fields, now, isRefilled(from, fields, now))
		}
	case []any:
		from, _ := from.([]any)
		if items, ok := to.([]any); ok || to == nil {
			return itemsRemain(from, items, now)
		}
	}
	return to == nil && !equal(from, now)
}

// isRefilled reports whether a field that the change removed has a new value. A controller has then filled in the map
// again, and some of its values may equal the old ones: a claimRef gets another uid, but the same kind.
func isRefilled(from, to, now map[string]any) bool {
	for key, old := range from {
		if to[key] == nil && now[key] != nil && remains(old, nil, now[key]) {
			return true
		}
	}
	return false
}

func fieldsRemain(from, to, now map[string]any, mayReturn bool) bool {
	for key, value := range to {
		if !remains(from[key], value, now[key]) {
			return false
		}
	}
	for key, old := range from {
		if to[key] == nil && !mayReturn && !remains(old, nil, now[key]) {
			return false
		}
	}
	return true
}

func itemsRemain(from, to, now []any) bool {
	added, removed := without(to, from), without(from, to)
	if len(added)+len(removed) == 0 { // only the order changed
		return equal(without(now, without(now, to)), to)
	}
	if f, t, n := byName(from), byName(to), byName(now); f != nil && t != nil && n != nil {
		hasReturned := slices.ContainsFunc(removed, func(item any) bool { return t[nameOf(item)] == nil && n[nameOf(item)] != nil })
		return !hasReturned && fieldsRemain(f, t, n, false)
	}
	isMissing := func(item any) bool { return !containsFields(now, item) }
	return !slices.ContainsFunc(added, isMissing) && len(without(removed, now)) == len(removed)
}

// containsFields reports whether a list has an item, possibly with further fields.
func containsFields(list []any, item any) bool {
	return slices.ContainsFunc(list, func(other any) bool { return remains(nil, item, other) })
}
