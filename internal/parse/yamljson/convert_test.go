package yamljson

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	"github.com/ktriage/ktriage/internal/dev/fuzzseed"
)

func parsed(t *testing.T, j []byte) (v any) {
	t.Helper()
	d := json.NewDecoder(strings.NewReader(string(j)))
	d.UseNumber()
	if err := d.Decode(&v); err != nil || d.More() {
		t.Fatalf("invalid JSON %s: %v", j, err)
	}
	return v
}

// printed is what kubectl prints of strings that need each style of scalar.
func printed(t testing.TB) []byte {
	long := strings.Repeat("0/3 nodes are available ", 9)
	b, err := yaml.Marshal(map[string]any{
		"strings": []string{
			"", "plain", "10.0.0.1", "1b2c3d4e-0000-4000-8000-00000000000e", "5d8f7c9b6", "100m", "1", "1e3", "true", "no", "2026-01-02T03:04:05Z", "--v=2",
			`a "b" \c`, "it's: so", "ü…", long + "end", long + ": 'x' ", long + "\t" + long, "two\nlines", "two\n\n  lines\n", "space \nafter",
		},
		"numbers": []int{0, 137, 1 << 40}, "others": []any{true, false, nil, map[string]any{}, []any{}, []any{[]any{"a"}}},
		"fieldsV1": map[string]any{".": map[string]any{}, `k:{"name":"app"}`: map[string]any{"f:image": map[string]any{}}, "80": "port"},
	})
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func TestKubectlStyleNeedsNoGeneralParser(t *testing.T) {
	if _, ok := appendBlock(nil, printed(t)); !ok {
		t.Errorf("left to the general parser:\n%s", printed(t))
	}
}

func FuzzBlockAgreesWithGeneralParser(f *testing.F) {
	fuzzseed.Add(f)
	f.Add(string(printed(f)))
	for _, s := range []string{
		"a: 1\na: 2\n", "b: 1\na:\n  - x\n  - y: 1\n    z:\n", "a: b # c\n", "a: b\n  c\n\n  d\n", "a: b: c\n", "a: 010\n", "a: 1_0\n", "a: 0x1f\n", "a: 1.5\n",
		"a: 'x\n\n'\nb: \"x\\\n  \\ y\"\n", "a: |\n  x\n   \n y\n", "- |-\n  x\n- a\n", "a: &x 1\nb: *x\n", "a: 1\n---\nb: 2\n", "a: 'x' y\n", "y: n\n", "- a\nb: 1\n",
	} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, text string) {
		got, ok := appendBlock(nil, []byte(text))
		if !ok {
			return
		}
		want, err := yaml.YAMLToJSON([]byte(text))
		if err != nil {
			t.Fatalf("%q became %s, want the error %v", text, got, err)
		}
		if diff := cmp.Diff(parsed(t, want), parsed(t, got)); diff != "" {
			t.Errorf("%q (-want +got):\n%s", text, diff)
		}
	})
}

func TestSplit(t *testing.T) {
	for _, c := range []struct{ name, text, want string }{
		{"a list", "apiVersion: v1\nitems:\n- a: 'x\n\n'\n  items:\n  - b\n\n- a: 2\nkind: List\n", `0:{"apiVersion":"v1"} item 2:{"a":"x\n","items":["b"]} item 8:{"a":2} 9:{"kind":"List"}`},
		{"indented items and comments", "items:\n  # c\n  - a: 1\n  -\n    a: 2\nkind: List", `item 2:{"a":1} item 3:{"a":2} 5:{"kind":"List"}`},
		{"no items", "items:\nkind: List\n", `1:{"kind":"List"}`},
		{"a sequence", "- a: 1\n- a: 2\n", `item 0:{"a":1} item 1:{"a":2}`},
		{"one object", "a:\n- 1\n- 2\n", `0:{"a":[1,2]}`},
		{"an alias of an earlier item", "items:\n- a: &x [1]\n- b: 2\n- c: *x\n", `item 1:{"a":[1]} item 2:{"b":2} item 3:{"c":[1]}`},
		{"KYAML", "{\n  a: \"v1\",\n  items: [{\n    b: [{\n    }, {\n    }],\n  }, {\n    b: 2,\n  }],\n  kind: \"List\",\n}\n", `0:{"a":"v1"} item 2:{"b":[{},{}]} item 6:{"b":2} 8:{"kind":"List"}`},
		{"a broken item", "items:\n- a: 1\n- a: [\n", `item 1:{"a":1} after its line 2: line 1: did not find expected node content`},
		{"an item over the limit", "items:\n- a: " + strings.Repeat("x", 100<<10), ErrTooLarge.Error()},
	} {
		t.Run(c.name, func(t *testing.T) {
			var got []string
			err := Split(strings.NewReader(c.text), 80<<10, func(p Part) error {
				if p.Item {
					got = append(got, "item")
				}
				got = append(got, fmt.Sprintf("%d:%s", p.Line, p.JSON))
				return nil
			})
			if err != nil {
				got = append(got, err.Error())
			}
			if got := strings.Join(got, " "); got != c.want {
				t.Errorf("got  %s\nwant %s", got, c.want)
			}
		})
	}
}

func TestGeneralParserIsBounded(t *testing.T) {
	if _, err := Append(nil, []byte("a: ["+strings.Repeat("1,", maxNodes)+"]")); !errors.Is(err, ErrTooLarge) {
		t.Errorf("got %v, want %v", err, ErrTooLarge)
	}
}
