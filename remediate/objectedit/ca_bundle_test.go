package objectedit

import (
	"encoding/base64"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/labels"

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
