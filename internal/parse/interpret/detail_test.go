package interpret

import (
	"os"
	"regexp"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestDetailsMatchTheirExamples(t *testing.T) {
	for _, e := range Details() {
		if len(e.Yes) == 0 || len(e.No) == 0 || slices.ContainsFunc(e.Wordings, func(w Wording) bool { return w.Sources == nil }) {
			t.Errorf("%s needs a source, yes and no", e.ID)
		}
		for i, text := range slices.Concat(e.Yes, e.No) {
			if got, want := Detail(e.ID).In(text), i < len(e.Yes); got != want {
				t.Errorf("%s: got %t, want %t: %s", e.ID, got, want, text)
			}
		}
	}
}

func TestEachDetailHasAConstantAndAStanza(t *testing.T) {
	source, err := os.ReadFile("detail.go")
	if err != nil {
		t.Fatal(err)
	}
	var constants, stanzas []string
	for _, m := range regexp.MustCompile(` Detail = "(.+?)"`).FindAllStringSubmatch(string(source), -1) {
		constants = append(constants, m[1])
	}
	for _, e := range Details() {
		stanzas = append(stanzas, e.ID)
	}
	if diff := cmp.Diff(constants, slices.Compact(stanzas)); diff != "" {
		t.Errorf("(-constants +stanzas):\n%s", diff)
	}
}

func TestFindAllKeepsTheCaseOfNames(t *testing.T) {
	got := InsufficientResource.FindAll("0/3 nodes are available: 1 Insufficient cpu, 2 Insufficient hugepages-2Mi.")
	want := []map[string]string{{"resource": "cpu"}, {"resource": "hugepages-2Mi"}}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
