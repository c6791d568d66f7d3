package evidence

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/parse/jsontree"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/parse/yamljson"
)

// configFile matches the configuration of kubeadm or of a component. minikube logs it with broken format verbs.
var configFile = lazyregexp.New(`^apiVersion: \S*(?:config|kubeadm)\.k8s\.io/\S+\nkind: (\w+)`)

// readYAML reads one YAML document.
func (e *Evidence) readYAML(in *input) error {
	in.converted = true
	start, err := io.ReadAll(io.LimitReader(in.in, maxRetained))
	switch {
	case err != nil:
		return err
	case len(start) == maxRetained:
		return e.readDocument(in, func() error { return e.readLongYAML(in, io.MultiReader(bytes.NewReader(start), in.in)) })
	case bytes.HasPrefix(start, []byte("- last")): // conditions without their key
		start = append([]byte("conditions:\n"), start...)
	}
	j, err := yamljson.Append(nil, start)
	if err != nil {
		if m := configFile().FindSubmatch(start); m != nil { // it would not have been read anyway
			return fmt.Errorf("%w %s", errUnreadKind, clip(string(m[1])))
		}
		return invalidYAML(err)
	}
	return e.readDocument(in, func() error { return e.readValue(in, jsontree.NewStream(bytes.NewReader(j), maxValue)) })
}

// readLongYAML reads a document in parts. Only tools write that much, so its indentation can be relied on.
func (e *Evidence) readLongYAML(in *input, r io.Reader) error {
	v := envelope{rest: map[string]json.RawMessage{}}
	err := yamljson.Split(r, maxValue, func(p yamljson.Part) error {
		if !p.Item {
			return e.readMembers(in, jsontree.NewStream(bytes.NewReader(p.JSON), maxValue), &v)
		}
		item, err := e.parser.Parse(p.JSON)
		if err != nil {
			return err
		}
		if v.count == 0 && p.Line > 0 { // not a bare sequence, which may be a selection
			v.listed, e.list = true, !in.doc.Command.Filtered
		}
		return e.readListItem(in, &v, item, excerpt{p.Text, p.Line})
	})
	switch {
	case errors.Is(err, yamljson.ErrTooLarge), errors.As(err, new(yamljson.SyntaxError)):
		return invalidYAML(err)
	case err != nil:
		return err
	}
	return e.readEnvelope(in, &v)
}

func invalidYAML(err error) error {
	if errors.Is(err, yamljson.ErrTooLarge) {
		return errOversized
	}
	return syntaxError{fmt.Errorf("invalid YAML: %s", clip(redact.Quote(err.Error())))}
}

// A syntaxError means that a document could not be parsed, so that its text is
// searched for errors instead.
type syntaxError struct{ error }

func (e syntaxError) Unwrap() error { return e.error }

var kyamlStart = lazyregexp.New(`^\{\s*\w+: `)

// readJSON reads Kubernetes objects, etcd's replies or a log export.
func (e *Evidence) readJSON(in *input) error {
	head, _ := in.head() // an error comes again when the rest is read
	if kyamlStart().Match(head) {
		return e.readYAML(in)
	}
	if len(head) < headSize && in.record(head, in.doc.Line) {
		return nil
	}
	s := jsontree.NewStream(in.in, maxValue)
	for n := 0; ; n++ {
		switch _, err := s.Peek(); {
		case errors.Is(err, io.EOF) && n > 0:
			return nil
		case errors.Is(err, io.EOF):
			return errNotRecognised
		}
		if err := e.readDocument(in, func() error { return e.readValue(in, s) }); err != nil {
			return err
		}
	}
}

// maxRestNodes is room for the response of a log store, which is one value.
const maxRestNodes = 4 * jsontree.MaxNodes

// An envelope is the top level of a document, without its items.
type envelope struct {
	APIVersion string
	Kind       string
	rest       map[string]json.RawMessage
	items      []json.RawMessage // of a list whose kind was not known yet
	size       int               // of both
	nodes      int               // keys and values in rest
	count      int               // of all items
	read       int               // items and exports that were understood
	foreign    int               // items that are no objects
	listed     bool              // it has items
}

// readDocument keeps the objects that read stages. None of them counts if a list breaks off:
// a part of it would pass for all there is. Pods, which are what takes long, are
// kept when the time is up, as if they had been given one by one.
func (e *Evidence) readDocument(in *input, read func() error) error {
	e.staged, e.list = nil, false
	err := brokenJSON(read())
	switch {
	case err == nil:
		return e.commit()
	case errors.As(err, new(endedError)):
		e.staged, e.list = slices.DeleteFunc(e.staged, func(s staged) bool { return s.kind.Name != "Pod" }), false
		in.file.documents += min(len(e.staged), 1)
		return cmp.Or(e.commit(), err)
	}
	e.staged = nil
	return err
}

// commit keeps the objects of a document that was read to its end.
func (e *Evidence) commit() error {
	for _, s := range e.staged {
		s.object.listed = e.list
		if err := e.add(s.kind, s.object); err != nil {
			return err
		}
	}
	e.staged = nil
	return nil
}

// A staged object is one of a document that may still turn out to be broken.
type staged struct {
	kind   objects.Kind
	object *object
}

func (e *Evidence) stage(k objects.Kind, o *object) error {
	if len(e.staged) == maxObjects {
		return fmt.Errorf("the list holds more than %d objects", maxObjects)
	}
	e.staged = append(e.staged, staged{k, o})
	return nil
}

func (e *Evidence) readValue(in *input, s *jsontree.Stream) error {
	switch c, _ := s.Peek(); c { // an error comes again
	case '[':
		return e.readArray(in, s)
	case '{':
		v := envelope{rest: map[string]json.RawMessage{}}
		if err := e.readMembers(in, s, &v); err != nil {
			return err
		}
		return e.readEnvelope(in, &v)
	}
	if _, err := s.Next(); err != nil {
		return errors.Unwrap(err) // what came before it was valid, and is not searched as text
	}
	return errNotRecognised
}

// readMembers reads a JSON object into an envelope, and the items of a list one by one.
func (e *Evidence) readMembers(in *input, s *jsontree.Stream, v *envelope) error {
	return s.Members(func(name string) error {
		c, err := s.Peek()
		export := v.APIVersion == "" && isExportKey(name)
		switch {
		case name == "items" && c == '[':
			v.listed, e.list = true, !in.doc.Command.Filtered
			return e.readItems(in, s, v)
		case name == "Items" && c == '[' && v.rest["selfLink"] != nil:
			return e.readInternalItems(in, s, v)
		case export && c == '[':
			v.read++
			return e.readArray(in, s)
		case err == nil && (export || name == "items" && c != 'n'):
			return errNotRecognised
		}
		value, err := s.Next()
		if err != nil {
			return err
		}
		raw := bytes.Clone(value.Raw())
		if v.size, v.nodes = v.size+len(name)+len(raw), v.nodes+1+value.Nodes(); v.size > maxText || v.nodes > maxRestNodes {
			return errOversized
		}
		switch name {
		case "items": // null
			v.listed, e.list = true, !in.doc.Command.Filtered
			return nil
		case "kind":
			json.Unmarshal(raw, &v.Kind)
		case "apiVersion":
			json.Unmarshal(raw, &v.APIVersion)
		}
		v.rest[name] = raw
		return nil
	})
}

// readEnvelope reads what is left of a document at its end.
func (e *Evidence) readEnvelope(in *input, v *envelope) error {
	for _, raw := range v.items {
		ok, err := e.readObject(in, raw, v.APIVersion, strings.TrimSuffix(v.Kind, "List"))
		if err != nil {
			return err
		}
		if ok {
			v.read++
		}
	}
	switch {
	case v.listed && v.Kind == "" && v.rest["metadata"] == nil && v.APIVersion != "":
		// kubectl writes kind and metadata after the items.
		return errors.New("it is a truncated list")
	case v.Kind == "List" && v.count == 0:
		e.noteEmptyList(cmp.Or(in.doc.Command.Resource, strings.TrimSuffix(in.name, path.Ext(in.name))), in)
		return nil
	case v.Kind == "PodList" && v.count == 0:
		e.podless = append(e.podless, path.Dir(in.file.name))
		return nil
	case v.read > 0, strings.HasSuffix(v.Kind, "List"):
		return nil
	case v.Kind == "Config" && v.rest["clusters"] != nil:
		return errors.New("it is a kubeconfig: pass it to --kubeconfig")
	case v.Kind != "" && v.APIVersion != "":
		whole, err := json.Marshal(v.rest)
		if err != nil {
			return err
		}
		if ok, err := e.readObject(in, whole, v.APIVersion, v.Kind); err != nil || ok {
			return err
		}
		return fmt.Errorf("%w %s", errUnreadKind, clip(v.Kind))
	}
	return e.readKindless(in, v.rest)
}

// noteEmptyList records that there are no objects of a kind. kubectl's empty List
// does not name the kind, so the command or the file's name has to. Kinds that no
// cluster lacks are excluded: their empty list must have been filtered.
func (e *Evidence) noteEmptyList(resource string, in *input) {
	switch resource = path.Base(resource); resource {
	case "pods", "nodes", "namespaces", "leases", "services", "endpointslices", "serviceaccounts", "configmaps":
	default:
		e.emptyLists[resource] = in.doc.Command.Namespace == "" && !in.doc.Command.Filtered
		e.savedEmpty[resource] = e.savedEmpty[resource] || in.file.name == resource+".yaml"
	}
}

// readKindless reads a JSON object that does not name its kind: a tool's reply, an
// object as a Go program or Insights saves it, or a pasted fragment of one.
func (e *Evidence) readKindless(in *input, v map[string]json.RawMessage) error {
	if err := e.readReply(in, v); !errors.Is(err, errNotRecognised) {
		return err
	}
	whole, err := json.Marshal(v)
	if err != nil {
		return err
	}
	if in.file.auditEvent(string(whole), in.doc.Line) {
		return nil
	}
	if ok, err := e.readObject(in, whole, "", ""); ok || err != nil {
		return err
	}
	return e.readWrapped(in, v, whole)
}

func (e *Evidence) readItems(in *input, s *jsontree.Stream, v *envelope) error {
	return s.Elements(func() error {
		line := s.Line()
		item, err := s.Next()
		switch {
		case err != nil:
			return err
		case in.converted:
			return e.readListItem(in, v, item, excerpt{})
		}
		return e.readListItem(in, v, item, excerpt{item.Raw(), line})
	})
}

// maxForeign is how many items of a list may be something other than objects.
const maxForeign = 10_000

// readListItem reads an item of a list. One whose kind cannot be told waits until the list has named its own.
func (e *Evidence) readListItem(in *input, v *envelope, item jsontree.Value, source excerpt) error {
	if item.Oversized() {
		return errOversized
	}
	v.count++
	kind, isObject := strings.TrimSuffix(v.Kind, "List"), item.Has("metadata")
	if v.Kind == "" && isObject && !item.Has("kind") {
		if _, byShape := e.kindByShape(item); byShape == "" {
			if v.size += len(item.Raw()); v.size > maxStored/4 || len(v.items) == maxObjects {
				return limitError{errors.New("the list is too long before it names its kind")}
			}
			v.items = append(v.items, bytes.Clone(item.Raw()))
			return nil
		}
	}
	in.item = source
	ok, err := e.readParsed(in, item, v.APIVersion, kind)
	in.item = excerpt{}
	switch {
	case ok:
		v.read++
	case err == nil && !isObject:
		if v.foreign++; v.foreign > maxForeign {
			return limitError{fmt.Errorf("more than %d items of the list are not Kubernetes objects", maxForeign)}
		}
	}
	return err
}

// brokenJSON classifies the error of a stream, and returns any other as it is.
func brokenJSON(err error) error {
	broken, ok := errors.AsType[jsontree.Error](err)
	switch {
	case !ok:
		return err
	case errors.Is(err, jsontree.ErrTooLong):
		return errLongValue
	case errors.As(err, new(endedError)):
		return broken.Err
	}
	return syntaxError{fmt.Errorf("invalid JSON: %w", broken.Err)}
}
