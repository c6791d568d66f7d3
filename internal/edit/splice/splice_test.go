package splice

import (
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	kubeyaml "sigs.k8s.io/yaml"

	"github.com/ktriage/ktriage/internal/dev/fuzzseed"
)

var layouts = []string{
	"# head\na: 1 # one\nlist:\n- x\n- 'y' # why\n-   \"z\"\nmaps:\n  - k: é\n    l: [1, 2]\n  -\n    m: {}\nempty:\ntext: |\n  two\n  lines\nlong: a\n  b\n# tail\n",
	"---\n# head\nflow: {a: 1, b: [x, 'it''s', {c: \"\\\"\"}], d: []}\nmulti: [\n  a, # first\n  b,\n  c\n]\nt: !!str 1\n# tail",
	"{\n\t\"a\": [\n\t\t\"x\",\n\t\t{\"b\": 1, \"c\": null}\n\t],\n\t\"d\": {\n\t\t\"e\": true\n\t}\n}\n",
	`{"a":["x","y"],"b":{"c":1}}`,
}

// mutate makes one random change somewhere in v.
func mutate(r *rand.Rand, v any) any {
	values := []any{"on", "a: b", "--x=1,y", "", "#", "it's", "1", "l1\nl2", int64(7), false, nil,
		[]any{}, []any{"p", "q"}, map[string]any{"n": map[string]any{"o": []any{int64(1)}}}}
	fresh := values[r.IntN(len(values))]
	switch v := v.(type) {
	case map[string]any:
		v, keys := maps.Clone(v), slices.Sorted(maps.Keys(v))
		switch n := r.IntN(6); {
		case n == 0 || len(v) == 0:
			v[fmt.Sprint("k.", r.IntN(9))] = fresh
		case n == 1 && len(v) > 1:
			delete(v, keys[r.IntN(len(keys))])
		case n == 2:
			v[keys[r.IntN(len(keys))]] = fresh
		default:
			key := keys[r.IntN(len(keys))]
			v[key] = mutate(r, v[key])
		}
		return v
	case []any:
		v, i := slices.Clone(v), r.IntN(len(v)+1)
		switch n := r.IntN(3); {
		case n == 0 || i == len(v):
			return slices.Insert(v, i, fresh)
		case n == 1:
			return slices.Delete(v, i, i+1)
		}
		v[i] = mutate(r, v[i])
		return v
	}
	return fresh
}

func TestRandomChangesKeepTheRest(t *testing.T) {
	for seed := range uint64(600) {
		r := rand.New(rand.NewPCG(seed, 0))
		src := layouts[r.IntN(len(layouts))]
		crlf := r.IntN(3) == 0 && strings.Contains(src, "\n")
		if crlf {
			src = strings.ReplaceAll(src, "\n", "\r\n")
		}
		for range 4 {
			doc, err := Decode([]byte(src))
			if err != nil {
				t.Fatal(err)
			}
			want := mutate(r, doc)
			out, err := Rewrite([]byte(src), want)
			if err != nil {
				t.Fatalf("seed %d: %v\n%s\nwant %v", seed, err, src, want)
			}
			// The kubelet's parser is another one, of YAML 1.1.
			got, err := kubeyaml.YAMLToJSON(out)
			if wantJSON, _ := json.Marshal(want); err != nil || string(got) != string(wantJSON) {
				t.Fatalf("seed %d: %v\n%s\n%s", seed, err, out, cmp.Diff(string(wantJSON), string(got)))
			}
			text := string(out)
			if json.Valid([]byte(src)) != json.Valid(out) || crlf && strings.Count(text, "\n") != strings.Count(text, "\r\n") ||
				strings.Contains(src, "# head") != strings.Contains(text, "# head") || strings.Contains(src, "# tail") != strings.Contains(text, "# tail") {
				t.Fatalf("seed %d: the form of\n%s\nwas lost in\n%s", seed, src, text)
			}
			src = text
		}
	}
}

var unusualLayouts = []struct{ name, src, value, want string }{
	{"a stray CR", "# c\r\r\na: 1\r\nb: 2\r\n", "{a: 3, b: 2}", "# c\r\r\na: 3\r\nb: 2\r\n"},
	{"a CR in a flow list", "a: [x,\ry]", "a: [x]", "a: [x]"},
	{"one LF among CRLFs", "z: 0\r\na: 1 # keep\nb: 2\r\n", "{z: 0, a: 1}", "z: 0\r\na: 1 # keep\n"},
	{"a line separator in a string", "a: 'x\u2028y'\nb: 1\n# 1\n", `{a: "x\Ly", b: 2}`, "a: 'x\u2028y'\nb: 2\n# 1\n"},
	{"NEL ends a comment", "l:\n- x # c\u0085- y\n- z\n", "l: [x, z]", "l:\n- x # c\u0085- z\n"},
	{"a bare pair is changed", "a: [k: 1, z]", "a: [k: 2, z]", "a: [k: 2, z]"},
	{"a bare pair gains a key", "a: [k: 1, z]", "a: [{k: 1, l: 2}, z]", `a: [{"k":1,"l":2}, z]`},
	{"the entry after a bare pair is removed", "{a: [k: 1], b: 2}", "a: [k: 1]", "{a: [k: 1]}"},
	{"a bare pair has no value", "a: [k: , z]\n", "a: [z]", "a: [z]\n"},
	{"a list ends in such a pair", "a: [k: ]\nb: 1\n", "b: 1", "b: 1\n"},
	{"the last line follows a block scalar", "a: | # keep\n  x\nb: 2", `a: "x\n"`, "a: | # keep\n  x\n"},
	{"an item loses its first key", "l:\n- a: 1 # on a\n  # on b\n  b: 2\n", "l: [b: 2]", "l:\n- # on b\n  b: 2\n"},
	{"a comment follows a tag", "a: !!null\n# keep\nb: 1\n", "b: 1", "# keep\nb: 1\n"},
	{"one of two infinities is corrected", "a: .inf\nb: .inf\n", "{a: 1, b: .inf}", "a: 1\nb: .inf\n"},
}

func TestUnusualLayouts(t *testing.T) {
	for _, c := range unusualLayouts {
		t.Run(c.name, func(t *testing.T) {
			value, err := Decode([]byte(c.value))
			if err != nil {
				t.Fatal(err)
			}
			if got, err := Rewrite([]byte(c.src), value); err != nil || string(got) != c.want {
				t.Errorf("got %q and %v, want %q", got, err, c.want)
			}
		})
	}
}

// The parser reads UTF-16, but its positions are not those of the bytes.
func TestUTF16IsRefused(t *testing.T) {
	src := []byte{0xff, 0xfe}
	for _, c := range []byte("a: {}\n") {
		src = append(src, c, 0)
	}
	if got, err := Rewrite(src, map[string]any{"a": map[string]any{}, "b": int64(1)}); err == nil {
		t.Errorf("got %q, want an error", got)
	}
}

func TestNaNIsNamed(t *testing.T) {
	_, err := Rewrite([]byte("a: .nan\nb: 1\n"), map[string]any{"a": math.NaN(), "b": int64(2)})
	if err == nil || !strings.Contains(err.Error(), "NaN") {
		t.Errorf("got %v, want an error that names NaN", err)
	}
}

func FuzzRewrite(f *testing.F) {
	fuzzseed.Add(f)
	for _, c := range unusualLayouts {
		f.Add(c.src, uint64(1))
	}
	for _, src := range layouts {
		f.Add(src, uint64(1))
	}
	f.Fuzz(func(t *testing.T, src string, seed uint64) {
		doc, err := Decode([]byte(src))
		if err != nil {
			return
		}
		want := mutate(rand.New(rand.NewPCG(seed, 0)), doc)
		if out, err := Rewrite([]byte(src), want); err == nil {
			if got, _ := Decode(out); !cmp.Equal(got, want) {
				t.Errorf("got %v, want %v", got, want)
			}
		}
	})
}
