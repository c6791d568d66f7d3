package objectedit

import (
	"context"
	"encoding/base64"
	"io"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/certificates"
	"github.com/ktriage/ktriage/collectors/webhooks"
	"github.com/ktriage/ktriage/internal/analysis/pki/pkitest"
)

func chainOf(t *testing.T, p pkitest.Pair) certificates.Chain {
	t.Helper()
	chain, err := certificates.Read([]byte(p.Cert))
	if err != nil {
		t.Fatal(err)
	}
	return chain
}

func TestAStaleCABundleGainsTheIssuer(t *testing.T) {
	now := time.Now()
	service := webhooks.Service{Namespace: "shop", Name: "guard"}
	oldCA, newCA := pkitest.NewCA("old", now.Add(-time.Hour)), pkitest.NewCA("new", now.Add(-time.Hour))
	right := newCA.Issue(pkitest.Leaf{Name: "guard", SANs: []string{service.ServerName()}})
	misnamed := newCA.Issue(pkitest.Leaf{Name: "guard", SANs: []string{"other.shop.svc"}})
	successor := oldCA.Issue(pkitest.Leaf{Name: "guard", SANs: []string{service.ServerName()}, From: now, Through: now.Add(time.Hour)})
	secrets := []storedChain{{"old", chainOf(t, oldCA)}, {"leaf", chainOf(t, right)}, {"new", chainOf(t, newCA)}}
	for _, tt := range []struct {
		name         string
		served       pkitest.Pair
		stored       []storedChain
		bundle, says string
	}{
		{"a Secret has the CA", right, secrets, oldCA.Cert + newCA.Cert, "CN=new from Secret new"},
		{"no Secret has it", right, secrets[:2], oldCA.Cert + right.Cert, "calls fail again once that is replaced"},
		{"the caBundle fits its successor", right, []storedChain{{"next", chainOf(t, successor)}}, "", "may be retired"},
		{"the certificate is for another name", misnamed, secrets, "", "has to be issued again"},
	} {
		field := bundleField{resource: webhooks.Validating, name: "guard", path: "caBundle", served: chainOf(t, tt.served)}
		field.Caller = webhooks.Caller{Service: service, Bundle: certificates.ReadBundle([]byte(oldCA.Cert))}
		edits, notes, err := addIssuers([]bundleField{field}, tt.stored, now)
		var bundle []byte
		if err != nil {
			notes = []string{err.Error()}
		} else {
			bundle, _ = base64.StdEncoding.DecodeString(edits[0].Changes[0].Value)
		}
		if string(bundle) != tt.bundle || !strings.Contains(notes[0], tt.says) {
			t.Errorf("%s: got %q and\n%s\nwant %q and\n%s", tt.name, notes, bundle, tt.says, tt.bundle)
		}
	}
}

func TestABackendThatHasNotLoadedItsCertificateIsFound(t *testing.T) {
	s := newServer(t)
	s.put("/apis/apps/v1/namespaces/shop/deployments", parse(t, `{items: [{metadata: {name: guard}, status: {readyReplicas: 1},
		spec: {template: {metadata: {labels: {app: guard}}, spec: {volumes: [{name: tls, secret: {secretName: tls}}]}}}}]}`))
	service := webhooks.Service{Namespace: "shop", Name: "guard"}
	leaf := pkitest.Leaf{Name: "guard", SANs: []string{service.ServerName()}}
	trusted, other := pkitest.NewCA("trusted", time.Now().Add(-time.Hour)), pkitest.NewCA("other", time.Now().Add(-time.Hour))
	stale := []bundleField{{Caller: webhooks.Caller{Service: service, Bundle: certificates.ReadBundle([]byte(trusted.Cert))}}}
	for want, issuer := range map[string]pkitest.Pair{"guard": trusted, "": other} {
		stored := []storedChain{{"tls", chainOf(t, issuer.Issue(leaf))}}
		backends, err := s.cluster.deploymentsBehind(t.Context(), "shop", labels.Set{"app": "guard"})
		s.want(err, "")
		if got := outdatedBackend(backends, stale, stored); got != want {
			t.Errorf("got Deployment %q, want %q", got, want)
		}
	}
}

func TestAStaleCABundleLosesTheCAsThatNothingUses(t *testing.T) {
	now := time.Now()
	service := webhooks.Service{Namespace: "shop", Name: "guard"}
	leaf := pkitest.Leaf{Name: "guard", SANs: []string{service.ServerName()}}
	earlier, present, next := pkitest.NewCA("earlier", now.Add(-3*time.Hour)), pkitest.NewCA("present", now.Add(-2*time.Hour)), pkitest.NewCA("next", now.Add(-time.Hour))
	served, outdated := chainOf(t, present.Issue(leaf)), chainOf(t, earlier.Issue(leaf))
	for _, tt := range []struct {
		name     string
		trusted  pkitest.Pair
		replicas []certificates.Chain
		stored   certificates.Chain
		isKept   bool
		says     string
	}{
		{"only the CA itself is left", earlier, []certificates.Chain{served, served}, chainOf(t, earlier), false, "removes the CA CN=earlier"},
		{"a replica uses it", earlier, []certificates.Chain{served, outdated}, served, true, "of another pod"},
		{"a pod may load it", earlier, []certificates.Chain{served}, outdated, true, "in Secret tls"},
		{"a replica was not read", earlier, nil, served, true, "could not be read"},
		{"it is the next CA", next, []certificates.Chain{served}, served, true, "a rotation"},
	} {
		field := bundleField{resource: webhooks.Validating, name: "guard", path: "caBundle", served: served, replicas: tt.replicas}
		field.Caller = webhooks.Caller{Service: service, Bundle: certificates.ReadBundle([]byte(tt.trusted.Cert))}
		edits, notes, err := addIssuers([]bundleField{field}, []storedChain{{"ca", chainOf(t, present)}, {"tls", tt.stored}}, now)
		if err != nil {
			t.Fatalf("%s: %v", tt.name, err)
		}
		want := present.Cert
		if tt.isKept {
			want = tt.trusted.Cert + want
		}
		if bundle, _ := base64.StdEncoding.DecodeString(edits[0].Changes[0].Value); string(bundle) != want || !strings.Contains(notes[1], tt.says) {
			t.Errorf("%s: got %q and\n%s\nwant %q and\n%s", tt.name, notes, bundle, tt.says, want)
		}
	}
}

// greeter is a source that has the certificates of pods, by their address.
type greeter map[string]string

func (g greeter) Fetch(_ context.Context, r collectors.Request) (*collectors.Reply, error) {
	if g[r.PodIP] == "" {
		return nil, collectors.Gapf(collectors.Unreachable, "connection refused")
	}
	return &collectors.Reply{Body: io.NopCloser(strings.NewReader(g[r.PodIP]))}, nil
}

func TestReplicasCountOnlyIfAllWereRead(t *testing.T) {
	cert := pkitest.NewCA("guard", time.Now()).Cert
	pods := []webhooks.Pod{{Name: "a", IP: "192.0.2.1"}, {Name: "b", IP: "192.0.2.2"}}
	both := greeter{"192.0.2.1": cert, "192.0.2.2": cert}
	for name, tt := range map[string]struct {
		src     greeter
		backend webhooks.Backend
		want    int
	}{
		"all answer":       {both, webhooks.Backend{Pods: pods, Ready: 2}, 2},
		"one is silent":    {greeter{"192.0.2.1": cert}, webhooks.Backend{Pods: pods, Ready: 2}, 0},
		"one is not ready": {both, webhooks.Backend{Pods: pods, Ready: 2, NotReady: 1}, 0},
	} {
		if got := readReplicas(t.Context(), tt.src, webhooks.Service{Namespace: "shop", Name: "guard"}, tt.backend); len(got) != tt.want {
			t.Errorf("%s: got %d certificates, want %d", name, len(got), tt.want)
		}
	}
}
