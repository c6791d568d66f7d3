package live

import (
	"crypto/tls"
	"strings"

	"k8s.io/client-go/rest"

	"github.com/ktriage/ktriage/collectors"
)

// RESTConfig returns the connection to the API server, for code that writes, which a Source does not.
// It does not read the kubeconfig again, which may be a pipe.
func (s *Source) RESTConfig() (*rest.Config, error) {
	k, gap := s.kube()
	if gap != nil {
		return nil, gap
	}
	return rest.CopyConfig(k.config), nil
}

// EtcdTLS is how to speak to an etcd endpoint, host:port, with what the run
// found for it: nil for an endpoint without TLS. It is for what changes etcd,
// which a Source does not.
func (s *Source) EtcdTLS(addr string) (*tls.Config, error) {
	a := s.etcd.current(s.config)
	if a.isPlain(addr) {
		return nil, nil
	}
	if a.tls == nil {
		return nil, collectors.Gapf(collectors.Forbidden, "no client certificate for etcd: %s", strings.Join(a.tried, "; ")).With(etcdRemedy)
	}
	return a.tls.Clone(), nil
}
