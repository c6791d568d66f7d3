package advice

import (
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/edit"
)

func TestSideEffectOfAnEditOnANode(t *testing.T) {
	for _, tc := range []struct {
		file edit.File
		want string
	}{
		{edit.File{Kind: edit.Manifest, Name: "etcd"}, "restarts etcd"},
		{edit.File{Kind: edit.Kubeconfig, Name: "scheduler"}, "restarts the program that reads the file"},
		{edit.File{Kind: edit.RestartComponent, Name: "kube-apiserver"}, ""},
		{edit.File{Kind: edit.CNI}, ""},
	} {
		s := Step{Role: checks.Repair, Risk: checks.Disruptive, Action: &tc.file}
		s.Line.Text = "ktriage fix"
		if got := s.Parts().SideEffect; got != tc.want {
			t.Errorf("%s: got %q, want %q", tc.file.Kind, got, tc.want)
		}
	}
}
