package exercise

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"slices"
	"strings"

	"k8s.io/client-go/rest"

	"github.com/ktriage/ktriage/internal/model/setup"
)

// inClusterName is how many pods address the API server.
const inClusterName = "kubernetes.default.svc"

// serverNames requires a valid certificate for each name and address that had one before the edit. Clients elsewhere may use any of them.
func (s *Session) serverNames(ctx context.Context, t Target) error {
	config, err := t.Kubeconfig(Kubelet)
	if err != nil {
		return err
	}
	trust, err := rest.TLSConfigFor(config)
	if err != nil || trust == nil || t.APIServer == "" {
		return Unavailable("the API server's address or CA is not known")
	}
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	if s.restarted.IsZero() {
		s.names, err = validNames(ctx, t.APIServer, trust)
		return err
	}
	// A certificate that the node's own clients rejected is no standard for its replacement.
	if !s.workedBefore(setup.TryServerNames) || !s.workedBefore(setup.TryIdentities) {
		if _, err := handshake(ctx, t.APIServer, inClusterName, trust); err != nil {
			return Unavailable("%s: %w", inClusterName, err)
		}
		return nil
	}
	for _, name := range s.names {
		if _, err := handshake(ctx, t.APIServer, name, trust); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	return nil
}

// validNames returns those names of a server's default certificate under which a client trusts the server.
func validNames(ctx context.Context, address string, trust *tls.Config) ([]string, error) {
	state, err := handshake(ctx, address, "", &tls.Config{InsecureSkipVerify: true}) // only to learn the names; nothing is sent
	if err != nil {
		return nil, err
	}
	var names []string
	for _, name := range state.PeerCertificates[0].DNSNames {
		names = append(names, strings.Replace(name, "*", "any", 1))
	}
	for _, ip := range state.PeerCertificates[0].IPAddresses {
		names = append(names, ip.String())
	}
	names = slices.DeleteFunc(names, func(name string) bool {
		_, err := handshake(ctx, address, name, trust)
		return err != nil
	})
	if len(names) == 0 || ctx.Err() != nil {
		return nil, Unavailable("its default certificate could not be verified with the cluster's CA")
	}
	return names, nil
}

func handshake(ctx context.Context, address, name string, trust *tls.Config) (tls.ConnectionState, error) {
	dialer := tls.Dialer{NetDialer: new(net.Dialer), Config: trust.Clone()}
	dialer.Config.ServerName = name
	conn, err := dialer.DialContext(ctx, "tcp", address)
	if err != nil {
		return tls.ConnectionState{}, err
	}
	defer conn.Close()
	return conn.(*tls.Conn).ConnectionState(), nil
}
