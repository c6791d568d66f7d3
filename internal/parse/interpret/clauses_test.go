package interpret

import (
	"reflect"
	"testing"
)

func TestClauses(t *testing.T) {
	m := Match{
		Entry: &Entry{say: "{path} is damaged; keep a copy"}, Operation: &Entry{say: "pods cannot start"},
		Entities: map[string]string{"path": "/a; b"},
	}
	for diagnosis, want := range map[string]Clauses{
		"/a; b is damaged; keep a copy; as a result, pods cannot start": {"/a; b is damaged", []string{"keep a copy"}, "as a result, pods cannot start"},
		"the words of an older release":                                 {Cause: "the words of an older release"},
	} {
		if got := (Result{Match: m, Diagnosis: diagnosis}).Clauses(); !reflect.DeepEqual(got, want) {
			t.Errorf("got %#v, want %#v", got, want)
		}
	}
}
