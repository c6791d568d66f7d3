package objectedit

import (
	"os"
	"path"
	"testing"

	"github.com/ktriage/ktriage/internal/analysis/canary"
)

// loadUnfinished gives the server a release's journal and objects, as they were when the verification of an edit began.
func (s *server) loadUnfinished(name string) {
	dir := "../../internal/dev/compat/testdata/d2ceb72e/object-edits/" + name
	s.want(os.CopyFS(string(s.runner.Journal), os.DirFS(dir+"/journal")), "")
	text, err := os.ReadFile(dir + "/objects.json")
	s.want(err, "")
	for at, o := range parse(s.t, string(text)) {
		s.objects[at] = o.(map[string]any)
	}
	s.cluster.uid = string(meta(s.objects["/api/v1/namespaces/kube-system"]).GetUID())
}

func TestAReleasesUnfinishedCreationIsUndone(t *testing.T) {
	s, at := newServer(t), path.Dir(settings)+"/limits"
	s.loadUnfinished("create")
	s.wantField(at, "data.most", "3")
	s.want(s.undo(), "")
	if s.objects[at] != nil {
		t.Error("the ConfigMap remains")
	}
}

func TestAReleasesUnfinishedEditWithARestartIsUndone(t *testing.T) {
	s := newProxyServer(t, func(int) canary.Outcome { return canary.Done })
	s.loadUnfinished("restart")
	s.wantField(settings, "data.config", "mode: iptables\n")
	s.want(s.undo(), "")
	s.wantField(settings, "data.config", "mode: ipvs\n")
	s.wantField(proxy, "spec.template.metadata", nil)
}
