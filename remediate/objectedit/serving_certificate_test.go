package objectedit

import (
	"encoding/base64"
	"fmt"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/collectors/certificates"
	"github.com/ktriage/ktriage/collectors/webhooks"
	"github.com/ktriage/ktriage/internal/analysis/pki"
	"github.com/ktriage/ktriage/internal/analysis/pki/pkitest"
)

// planExpired plans the renewal for Deployment web, which serves an expired certificate from Secret db.
// A Node stands in for the object with the caBundle.
func planExpired(s *server, owner metav1.ObjectMeta) (*Edit, pkitest.Pair, error) {
	service := webhooks.Service{Namespace: "shop", Name: "guard"}
	ca := pkitest.NewCA("chart", time.Now().AddDate(-1, 0, 0))
	pair := ca.Issue(pkitest.Leaf{Name: "guard", SANs: []string{service.ServerName()}, Through: time.Now().Add(-time.Hour)})
	secret := corev1.Secret{ObjectMeta: owner, Data: map[string][]byte{"tls.crt": []byte(pair.Cert), "tls.key": []byte(pair.Key)}}
	secret.Namespace, secret.Name = "shop", "db"
	backend := appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "web"}}
	backend.Spec.Template.Spec.Volumes = []corev1.Volume{{VolumeSource: corev1.VolumeSource{Secret: &corev1.SecretVolumeSource{SecretName: "db"}}}}
	s.objects[web]["spec"].(document)["template"] = document{"metadata": document{}}
	s.put("/api/v1/nodes/hook", parse(s.t, "{kind: Node}"))
	field := bundleField{resource: "nodes", name: "hook", path: "caBundle", served: chainOf(s.t, pair)}
	field.Caller = webhooks.Caller{Service: service, Bundle: certificates.ReadBundle([]byte(ca.Cert))}
	e, err := s.cluster.planRenewal(s.t.Context(), []bundleField{field}, []appsv1.Deployment{backend}, []corev1.Secret{secret})
	return e, pair, err
}

func writtenBy(manager string) metav1.ObjectMeta {
	entry := metav1.ManagedFieldsEntry{Manager: manager, FieldsV1: metav1.NewFieldsV1(`{"f:data":{"f:tls.crt":{}}}`)}
	return metav1.ObjectMeta{ManagedFields: []metav1.ManagedFieldsEntry{entry}}
}

func TestAnInstallersExpiredCertificateIsSignedAgain(t *testing.T) {
	e, old, err := planExpired(newServer(t), writtenBy("helm"))
	if err != nil {
		t.Fatal(err)
	}
	if len(e.Objects) != 3 || !e.last().Restart {
		t.Fatalf("got %d objects, want the caBundle, the Secret and a restart", len(e.Objects))
	}
	decode := func(value any) []byte {
		text, _ := base64.StdEncoding.DecodeString(value.(string))
		return text
	}
	chain, _ := certificates.Read(decode(e.Objects[1].wanted["data"].(document)["tls.crt"]))
	if err := certificates.ReadBundle(decode(e.Objects[0].wanted["caBundle"])).Vouches(chain, "guard.shop.svc", time.Now()); err != nil {
		t.Errorf("the caBundle does not verify the new certificate: %v", err)
	}
	if chain[0].IsCA || pki.KeyID(chain[0].PublicKey) != pki.KeyID(chainOf(t, old)[0].PublicKey) {
		t.Error("the new certificate is a CA, or has another key")
	}
}

func TestACertificateWithAnIssuerIsLeftToIt(t *testing.T) {
	e, _, err := planExpired(newServer(t), writtenBy("guard-operator"))
	if err != nil || len(e.Objects) != 1 || e.Objects[0].Path != web || e.doubt == "" {
		t.Errorf("a certificate that the backend has written: got %v, want only a restart that is not verified", err)
	}
	_, _, err = planExpired(newServer(t), metav1.ObjectMeta{Annotations: map[string]string{"cert-manager.io/certificate-name": "guard"}})
	if got := fmt.Sprint(err); !strings.Contains(got, "cert-manager has not renewed Secret db") {
		t.Errorf("a certificate of cert-manager: got %s", got)
	}
}

func TestARestartAfterAnotherObjectReportsItsLostPods(t *testing.T) {
	s := newServer(t)
	e, _, err := planExpired(s, writtenBy("helm"))
	if err != nil {
		t.Fatal(err)
	}
	e.inventory = &inventory{own: []*corev1.Pod{{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "cache", UID: "gone"}}}}
	if got := e.Losses(t.Context()); len(got) != 1 || !strings.HasSuffix(got[0], "shop/cache") {
		t.Errorf("got %q, want the pod shop/cache", got)
	}
}
