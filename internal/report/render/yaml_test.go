package render

import (
	"testing"

	"sigs.k8s.io/yaml"
)

func TestYAMLHoldsAnyText(t *testing.T) {
	want := map[string]string{"a": "\x00\x1b\x7f\u0080\u0085\u009f\ufeff\ufffe\uffff é 🟢\n- b: \"c\""}
	b, err := ToYAML(want)
	if err != nil {
		t.Fatal(err)
	}
	got := map[string]string{}
	if err := yaml.Unmarshal(b, &got); err != nil || got["a"] != want["a"] {
		t.Errorf("read back: %+q, %v; want %+q", got["a"], err, want["a"])
	}
}
