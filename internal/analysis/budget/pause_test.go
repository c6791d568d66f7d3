package budget

import (
	"testing"

	"github.com/ktriage/ktriage/internal/model/access"
)

func TestJitterOfAProxyIsNoPause(t *testing.T) {
	direct := access.Path{Server: "https://10.0.0.10:6443"}
	rancher := access.Path{Server: "https://rancher.example.com/k8s/clusters/c-1"}
	for name, tt := range map[string]struct {
		path    access.Path
		sibling string
		want    int
	}{
		"without a proxy":                {direct, "", 1},
		"behind Rancher":                 {rancher, "", 0},
		"behind a forward proxy":         {access.Path{Server: direct.Server, ForwardProxy: "proxy:3128"}, "", 0},
		"another server responds faster": {rancher, "cp-2", 1},
	} {
		if got := withoutPathDelays([]Pause{{Seconds: 0.3, Sibling: tt.sibling}}, tt.path, nil); len(got) != tt.want {
			t.Errorf("%s: got %v, want %d pauses", name, got, tt.want)
		}
	}
}
