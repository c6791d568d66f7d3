package edit

import (
	"strings"
	"testing"
)

func TestOnlyALongRevertIsPrintedByItsID(t *testing.T) {
	short, long := []Change{{Op: RemoveFlag, Name: "a"}}, []Change{{Op: SetFlag, Name: "a", Value: strings.Repeat("x", longestExplicit)}}
	for _, tt := range []struct {
		name string
		file File
		byID bool
	}{
		{"a short revert", File{Changes: short, Revert: &Revert{}}, false},
		{"a long revert", File{Changes: long, Revert: &Revert{}}, true},
		{"a long edit of another kind", File{Changes: long}, false},
		{"a long revert from a run that saw no files", File{Changes: long, Revert: &Revert{KeepExplicit: true}}, false},
		{"a change that has no flag", File{Changes: []Change{{Op: Unmount, Name: "/a"}}, Revert: &Revert{KeepExplicit: true}}, true},
	} {
		tt.file.Kind, tt.file.Name = Manifest, "etcd"
		if got := tt.file.Args(); IsRevertCommand(got) != tt.byID {
			t.Errorf("%s: got %q", tt.name, got)
		}
	}
}

func TestTheIDOfARevertChangesWithTheSetting(t *testing.T) {
	id := func(found, source string) string {
		return (&File{Kind: Manifest, Changes: []Change{{Op: RemoveFlag, Name: "a"}}, Revert: &Revert{Found: []string{found}, Source: source}}).RevertID()
	}
	if id("--a=1", "cp-2") == id("--a=2", "cp-2") {
		t.Error("a setting that has changed again has the same ID")
	}
	if id("--a=1", "cp-2") != id("--a=1", "kubeadm") {
		t.Error("the same edit has another ID with another source")
	}
}
