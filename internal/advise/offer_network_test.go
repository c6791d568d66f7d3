package advise

import (
	"context"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/addon"
)

func TestTheConfigurationOfAnInstalledPluginIsNoLeftover(t *testing.T) {
	for daemonSet, want := range map[string]string{
		"calico-system/calico-node": "get the pod of DaemonSet calico-system/calico-node running",
		"calico-system/log-agent":   "move the file aside",
	} {
		var v checks.Verdict
		f := (*checks.Finding)(v.With(addon.NetworkAgent, "calico", "canal").OnlyRemedy(checks.Remedy{Title: "move the file aside"}))
		own := settle(append(ownFinding.offers(f.Remedies), repairInstalledNetwork(*f, addon.Directory{"kube-system/kube-proxy", daemonSet})...)).kept
		if got := own[len(own)-1].Title; !strings.HasPrefix(got, want) {
			t.Errorf("with DaemonSet %s: got %q, want %q", daemonSet, got, want)
		}
	}
}

func TestAnExpiredTokenRestartsItsNetworkAgent(t *testing.T) {
	const ofCalico = `plugin type="calico" failed (add): error getting ClusterInformation: connection is unauthorized: Unauthorized`
	for _, tt := range []struct{ message, daemonSet, want string }{
		{ofCalico, "calico-system/calico-node", "fix restart-workload daemonset/calico-node -n calico-system"},
		{ofCalico, "analytics/canal-agent", ""},
		{"Multus: [shop/web/1f]: error waiting for pod: Unauthorized", "kube-system/kube-multus-ds", "fix restart-workload daemonset/kube-multus-ds -n kube-system"},
		{"cannot update the pod: Unauthorized", "kube-system/kube-multus-ds", ""},
	} {
		f := checks.Finding{Status: checks.Critical}
		f.Quotes = []checks.Quote{{Text: tt.message}}
		own := settle(renewNetworkToken(f, addon.Directory{"kube-system/kube-proxy", tt.daemonSet})).kept
		got := ""
		if len(own) > 0 {
			got = strings.Join(own[0].Action.Args(), " ")
		}
		if got != tt.want {
			t.Errorf("%q with DaemonSet %s: got %q, want %q", tt.message, tt.daemonSet, got, tt.want)
		}
	}
}

// A listSource answers each list with its text. An empty one forbids everything.
type listSource string

func (s listSource) Fetch(_ context.Context, r collectors.Request) (*collectors.Reply, error) {
	if s == "" || r.Verb != collectors.List {
		return nil, &collectors.Gap{Reason: collectors.Forbidden}
	}
	return &collectors.Reply{Body: io.NopCloser(strings.NewReader(string(s)))}, nil
}

func TestDaemonSetsComeFromTheViewThatListedThem(t *testing.T) {
	view := func(list string) *collectors.Snapshot {
		return collectors.Collect(t.Context(), listSource(list), time.Now(), 0, collectors.Options{}, addon.DaemonSets).Snapshot
	}
	blind := view("")
	node := view(`{"kind":"DaemonSetList","apiVersion":"apps/v1","items":[{"metadata":{"namespace":"kube-system","name":"cilium"}}]}`)
	r := Run{Snapshot: blind, Views: map[string]*collectors.Snapshot{workstation: blind, "cp-1": node}}
	if got := r.daemonSets(); !slices.Equal(got, addon.Directory{"kube-system/cilium"}) {
		t.Errorf("got %q", got)
	}
}
