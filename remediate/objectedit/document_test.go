package objectedit

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/internal/edit/field"
)

func parse(t *testing.T, yaml string) document {
	t.Helper()
	v, err := field.Value(yaml)
	if err != nil {
		t.Fatal(err)
	}
	return v.(document)
}

func TestMergeKeepsLaterChanges(t *testing.T) {
	for _, c := range []struct{ name, from, to, now, want, kept string }{
		{"another field", "{a: 2, b: 1}", "{a: 1, b: 1}", "{a: 2, b: 9}", "{a: 1, b: 9}", ""},
		{"the same field", "{a: 2, b: 2}", "{a: 1, b: 1}", "{a: 3, b: 2}", "{a: 3, b: 1}", "a"},
		{"a map that the edit created", "{m: {x: 1}}", "{}", "{m: {x: 1, y: 1}}", "{m: {y: 1}}", ""},
		{"a named item that has moved", "{l: [{name: a, v: 2}]}", "{l: [{name: a, v: 1}]}", "{l: [{name: b}, {name: a, v: 2, w: 1}]}", "{l: [{name: b}, {name: a, v: 1, w: 1}]}", ""},
		{"a named item that is gone", "{l: [{name: a, v: 2}]}", "{l: [{name: a, v: 1}]}", "{l: [{name: b}]}", "{l: [{name: b}]}", "l[name=a]"},
		{"a taint beside a later one", "{l: [{key: a}]}", "{}", "{l: [{key: a}, {key: b}]}", "{l: [{key: b}]}", ""},
		{"a removed taint", "{}", "{l: [{key: a}]}", "{l: [{key: b}]}", "{l: [{key: b}, {key: a}]}", ""},
		{"an unnamed item that changed again", "{l: [{v: 2}]}", "{l: [{v: 1}]}", "{l: [{v: 3}]}", "{l: [{v: 3}]}", "l"},
		{"an unnamed item that gained a field", "{l: [{v: 2}]}", "{}", "{l: [{v: 2, w: 1}]}", "{l: [{v: 2, w: 1}]}", "l"},
		{"arguments", "{l: [a]}", "{l: [a, b]}", "{l: [a, c]}", "{l: [a, c]}", "l"},
	} {
		got, kept := merge(parse(t, c.from), parse(t, c.to), parse(t, c.now), "")
		if d := cmp.Diff(any(parse(t, c.want)), got); d != "" || strings.Join(kept, " ") != c.kept {
			t.Errorf("%s: kept %q, want %q; (-want +got):\n%s", c.name, kept, c.kept, d)
		}
	}
}
