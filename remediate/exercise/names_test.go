package exercise

import (
	"crypto/tls"
	"io"
	"log"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/cert"

	"github.com/ktriage/ktriage/internal/model/setup"
)

// serving returns a target whose API server has a trusted certificate for 10.96.0.1 and some names.
func serving(t *testing.T, names ...string) Target {
	chain, key, err := cert.GenerateSelfSignedCertKey("10.96.0.1", nil, names)
	if err != nil {
		t.Fatal(err)
	}
	pair, err := tls.X509KeyPair(chain, key)
	if err != nil {
		t.Fatal(err)
	}
	server := httptest.NewUnstartedServer(nil)
	server.TLS, server.Config.ErrorLog = &tls.Config{Certificates: []tls.Certificate{pair}}, log.New(io.Discard, "", 0)
	server.StartTLS()
	t.Cleanup(server.Close)
	return Target{APIServer: server.Listener.Addr().String(), Kubeconfig: func(Identity) (*rest.Config, error) {
		return &rest.Config{TLSClientConfig: rest.TLSClientConfig{CAData: chain}}, nil
	}}
}

func TestACertificateKeepsItsNames(t *testing.T) {
	var s Session
	s.before = map[Name]error{setup.TryIdentities: nil, setup.TryServerNames: s.serverNames(t.Context(), serving(t, inClusterName, "api.example"))}
	s.restarted = time.Now()
	if err := s.serverNames(t.Context(), serving(t, "*.example", inClusterName, "new")); err != nil {
		t.Errorf("all names are kept: got %v", err)
	}
	if err := s.serverNames(t.Context(), serving(t, inClusterName)); !failed(err) || !strings.HasPrefix(err.Error(), "api.example: ") {
		t.Errorf("api.example is lost: got %v", err)
	}
	s.before = nil
	if err := s.serverNames(t.Context(), serving(t, "api.example")); err == nil || failed(err) {
		t.Errorf("a repair without %s: got %v, want it neither verified nor failed", inClusterName, err)
	}
}
