package principal

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/collectors"
)

func TestOnlyAnAnonymousDenialIsReclassified(t *testing.T) {
	for _, tt := range []struct {
		url, user, hint string
		want            collectors.Reason
	}{
		{"kube:/api/v1/nodes", "system:anonymous", "log in", collectors.Unauthorized},
		{"kube:/version", "system:unauthenticated", "renew", collectors.Unauthorized},
		{"kube:/version", "system:cattle:error", "renew", collectors.Unauthorized},
		{"apiserver://10.0.0.1:6443/metrics", "system:anonymous", "cluster's CA", collectors.Unauthorized},
		{"pod+https://a@kube-system/b:10259/metrics", "system:anonymous", "--authentication-kubeconfig", collectors.Forbidden},
		{"kube:/api/v1/nodes", "anonymous", "grant", collectors.Forbidden},
		{"kube:/api/v1/nodes", "system:serviceaccount:system:anonymous", "grant", collectors.Forbidden},
	} {
		got := Reclassify(&collectors.Gap{
			Reason: collectors.Forbidden, URL: tt.url, Right: "get it", Remedy: "grant it", Message: `User "` + tt.user + `" cannot get it`,
		})
		if got.Reason != tt.want || !strings.Contains(got.Remedy, tt.hint) || (got.Right == "") != (tt.hint != "grant") {
			t.Errorf("%s as %s: got %+v, want %s with the hint %q", tt.url, tt.user, *got, tt.want, tt.hint)
		}
	}
}
