package pending

import (
	"cmp"
	"testing"

	"github.com/ktriage/ktriage/collectors/controllers"
)

func TestAdmit(t *testing.T) {
	const (
		patch = `kubectl -n shop patch resourcequota small --type=merge -p '{"spec":{"hard":{"pods":"3"}}}'`
		edit  = "kubectl -n shop edit deployment/web"
	)
	for _, tt := range []struct {
		by            controllers.Refuser
		command, want string
	}{
		{controllers.ByQuota, patch, patch},
		{controllers.ByQuota, "kubectl -n shop set resources deployment/web --limits=cpu=1,memory=512Mi", ""},
		{controllers.ByQuota, "kubectl -n shop describe quota small", ""},
		{controllers.ByPodSecurity, edit + "   # securityContext, as the message says", edit},
		{controllers.ByWebhookCall, "kubectl get validatingwebhookconfigurations", ""},
		{controllers.ByLimitRange, "kubectl -n shop get limitranges -o yaml", ""},
		{controllers.ByOther, edit, ""},
		{controllers.ByPodSecurity, "kubectl -n shop edit job migrate", "none"},
	} {
		got := Group{By: tt.by, Changes: []Change{{Commands: []string{tt.command}}}}.Admit()
		if tt.want == "" && len(got) > 0 || tt.want != "" && (len(got) != 1 || cmp.Or(got[0].Command, "none") != tt.want || !got[0].Manual) {
			t.Errorf("%s, %s: got %+v, want %q", tt.by, tt.command, got, tt.want)
		}
	}
}
