package evidence

import (
	"bytes"
	"encoding/json"
	"strings"

	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/parse/jsontree"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// goTimeField matches the fields that sawTimes knows only by their names in the API.
var goTimeField = lazyregexp.New(`"[A-Z]\w+(?:Time|Timestamp|At)":`)

// readInternalItems reads a list as old releases of kubectl cluster-info dump print it, in Kubernetes' internal types:
// only its selfLink tells the kind, fields have their Go names, and those of the metadata stand among them in lower case.
func (e *Evidence) readInternalItems(in *input, s *jsontree.Stream, v *envelope) error {
	var link string
	if err := json.Unmarshal(v.rest["selfLink"], &link); err != nil {
		return errNotRecognised
	}
	k, known := objects.ForPath(strings.Replace(link, "/extensions/v1beta1/", "/apps/v1/", 1))
	v.APIVersion, v.Kind, v.listed, e.list = k.APIVersion, k.Name+"List", true, true
	return s.Elements(func() error {
		line := s.Line()
		item, err := s.Next()
		if v.count++; err != nil || !known {
			return err
		}
		if item.Oversized() {
			return errOversized
		}
		if !item.Has("name") {
			return errNotRecognised
		}
		// Keys match in any case and unknown ones are ignored, so the object can be its own metadata.
		raw := bytes.ReplaceAll(item.Raw(), []byte(`"LastTerminationState":`), []byte(`"lastState":`))
		raw = goTimeField().ReplaceAllFunc(raw, func(key []byte) []byte { return append(bytes.ToLower(key[:2]), key[2:]...) })
		in.item = excerpt{item.Raw(), line}
		_, err = e.readObject(in, bytes.Join([][]byte{[]byte(`{"metadata":`), raw, {','}, raw[1:]}, nil), k.APIVersion, k.Name)
		in.item = excerpt{}
		return err
	})
}
