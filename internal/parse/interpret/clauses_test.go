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
		"the words of an older release":                                 {"/a; b is damaged", []string{"keep a copy"}, "as a result, pods cannot start"},
	} {
		if got := (Result{Match: m, Diagnosis: diagnosis}).Clauses(); !reflect.DeepEqual(got, want) {
			t.Errorf("got %#v, want %#v", got, want)
		}
	}
}

func TestClausesKeepStoredWordsIfAnEntityIsMissing(t *testing.T) {
	for _, say := range []string{"{path} is damaged", "the file[ {path}] is damaged"} {
		r := Result{Match: Match{Entry: &Entry{say: say}}, Diagnosis: "/a is broken"}
		if got := r.Clauses().String(); got != r.Diagnosis {
			t.Errorf("%s: got %q, want %q", say, got, r.Diagnosis)
		}
	}
}

func TestFillTitle(t *testing.T) {
	for _, c := range []struct {
		entities map[string]string
		want     string
	}{
		{nil, "correct the setting"},
		{map[string]string{"gate": "Foo"}, "correct Foo"},
		{map[string]string{"flag": "--foo", "gate": "Foo"}, "correct --foo"},
		{map[string]string{"flag": "{restart etcd}"}, "correct the setting"},
	} {
		if got := fillTitle("correct <flag,gate:the setting>", c.entities); got != c.want {
			t.Errorf("%v: got %q, want %q", c.entities, got, c.want)
		}
	}
}

func TestJoinError(t *testing.T) {
	for _, c := range []struct {
		what, why string
		rank      int
		want      string
	}{
		{"a fails", "disk is full", 80, "a fails because the disk is full"},
		{"a fails, so b fails", "Service c has no endpoints: its pods are down", 66, "a fails because Service c has no endpoints (its pods are down), so b fails"},
		{"a fails", "timeout", 18, "a fails (timeout)"},
		{"a is skipped (Ignore)", "timeout", 18, "a is skipped (Ignore; timeout)"},
		{"a fails because b is down", "timeout", 18, "a fails because b is down"},
		{"a fails because b is down", "disk is full", 80, "a fails because b is down (disk is full)"},
	} {
		if got := joinError(c.what, c.why, &Entry{Rank: c.rank}); got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}
