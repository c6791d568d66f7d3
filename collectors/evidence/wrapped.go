package evidence

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/internal/parse/logline"
)

// A wrappedObject is the part of an object that identifies it.
type wrappedObject struct {
	APIVersion, Kind string
	Metadata         struct{ Namespace, Name string }
}

func (o wrappedObject) ref() objectRef {
	return objectRef{strings.ToLower(o.Kind), o.Metadata.Namespace, o.Metadata.Name}
}

// readWrapped reads the objects in the members of a tool's result, such as the resources of Ansible's k8s_info or the object of
// a watch event. They may be a selection, so they do not count as a list.
func (e *Evidence) readWrapped(in *input, v map[string]json.RawMessage) (found bool, _ error) {
	for _, name := range slices.Sorted(maps.Keys(v)) {
		var items []json.RawMessage
		if json.Unmarshal(v[name], &items) != nil {
			items = []json.RawMessage{v[name]}
		}
		for _, item := range items {
			var o wrappedObject
			if json.Unmarshal(item, &o) != nil || o.APIVersion == "" || o.Kind == "" || o.Metadata.Name == "" {
				break
			}
			switch event := string(v["type"]); {
			case name != "object":
			case event == `"DELETED"`:
				e.forget(o)
				e.health[o.ref()] = gone
				return true, nil
			case event == `"MODIFIED"`, e.health[o.ref()] == gone:
				e.forget(o)
			}
			ok, err := e.readObject(in, item, "", "")
			if found = found || ok; err != nil {
				return found, err
			}
		}
	}
	return found, nil
}

// forget drops an object and its status, of which a watch has a later event.
func (e *Evidence) forget(o wrappedObject) {
	ref := o.ref()
	e.messages = slices.DeleteFunc(e.messages, func(m message) bool { return m.Format == logline.Status && m.ref == ref })
	delete(e.health, ref)
	h := e.objects[o.APIVersion+"/"+o.Kind]
	if h == nil {
		return
	}
	name := ref.namespace + "/" + ref.name
	if i, ok := h.index[name]; ok {
		last := h.items[len(h.items)-1]
		h.items[i], h.index[last.GetNamespace()+"/"+last.GetName()] = last, i
		h.items = h.items[:len(h.items)-1]
		delete(h.index, name)
	}
}

// withoutWatchEvents removes the first column of kubectl get --output-watch-events, and blanks all but the last row of each
// object that still exists.
func withoutWatchEvents(table string) string {
	rows := strings.Split(table, "\n")
	header := strings.Fields(rows[0])
	if len(header) < 2 || header[0] != "EVENT" {
		return table
	}
	width, names, seen := strings.Index(rows[0], "NAME"), 1+slices.Index(header, "NAME"), map[string]bool{}
	for i, row := range slices.Backward(rows) {
		cells := strings.Fields(row)
		if len(cells) < names || names < 2 {
			continue
		}
		name := strings.Join(cells[1:names], "/")
		switch end := strings.Index(row, cells[0]) + len(cells[0]); {
		case seen[name] || cells[0] == "DELETED":
			rows[i] = ""
		case end < width && strings.TrimSpace(row[end:min(width, len(row))]) == "":
			rows[i] = row[width:]
		default: // its spaces were collapsed
			rows[i] = row[end:]
		}
		seen[name] = true
	}
	return strings.Join(rows, "\n")
}
