package kubeletcert

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/internal/analysis/pki"
	"github.com/ktriage/ktriage/remediate/txn"
)

// A signingCluster has hosts that are named after their nodes. Hosts named valid-N need no renewal, and clone is a copy of w-1.
type signingCluster struct {
	t *testing.T
	// alive is a node whose Lease is renewed.
	alive  string
	signed int
	files  map[string][]byte
}

func (c *signingCluster) ClientCAs(context.Context) ([]*x509.Certificate, error) {
	return pki.CAsIn(cluster.Cert), nil
}

func (c *signingCluster) CheckKubeletRequest(_ context.Context, r Request) error {
	if r.Node == c.alive {
		return errors.New(r.Node + " is alive")
	}
	return nil
}

func (c *signingCluster) SignKubeletRequest(_ context.Context, csr []byte) ([]byte, error) {
	c.signed++
	return sign(c.t, csr, now.Add(-time.Minute)), nil
}

func (c *signingCluster) renewal(hosts ...string) *Renewal {
	c.files = map[string][]byte{}
	for _, host := range hosts {
		c.files[host] = expiredFile(cluster, nodePrefix+strings.ReplaceAll(host, "clone", "w-1"), nodesGroup)
	}
	return &Renewal{Cluster: c, Hosts: hosts, Ask: func(_ context.Context, host string) ([]byte, error) {
		if strings.HasPrefix(host, "valid-") {
			return nil, txn.ErrNoChange
		}
		return WriteRequest(c.files[host], machine, now)
	}}
}

func TestEachHostGetsItsOwnCertificateWhenItsTurnComes(t *testing.T) {
	c := &signingCluster{t: t}
	r := c.renewal("valid-1", "w-1", "w-2", "valid-2", "w-3")
	if lines, err := r.Preview(t.Context()); err != nil || !strings.Contains(lines[0], "3 nodes (w-1, w-2") || c.signed > 0 {
		t.Fatalf("got %q and %v, with %d signed requests", lines, err, c.signed)
	}
	var renewed []string
	r.Install = func(hosts []string, sign Signer) error {
		for _, host := range hosts {
			_, _ = sign(t.Context(), host) // as for a preview
			chain, err := sign(t.Context(), host)
			if err != nil {
				return err
			}
			if _, err := Install(c.files[host], chain, now); err != nil {
				return err
			}
			if renewed = append(renewed, host); c.signed != len(renewed) {
				t.Errorf("%d requests are signed after %v", c.signed, renewed)
			}
			c.alive = "w-3" // another machine takes its name during the rollout
		}
		return nil
	}
	if _, err := r.Do(t.Context()); fmt.Sprint(err) != "w-3 is alive" || !slices.Equal(renewed, []string{"w-1", "w-2"}) {
		t.Errorf("renewed %v and got %v; want w-1 and w-2, and a refusal of w-3", renewed, err)
	}
}

func TestACertificateThatExpiresDuringTheQuestionIsNotSigned(t *testing.T) {
	c := &signingCluster{t: t}
	r := c.renewal("w-1", "w-2")
	ask, valid := r.Ask, "w-2"
	r.Ask = func(ctx context.Context, host string) ([]byte, error) {
		if host == valid {
			return nil, txn.ErrNoChange
		}
		return ask(ctx, host)
	}
	for range 2 {
		if _, err := r.Preview(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	valid = ""
	if _, err := r.Preview(t.Context()); !strings.Contains(fmt.Sprint(err), "did not show the expired certificate of node w-2") {
		t.Errorf("got %v, want a refusal of w-2", err)
	}
}

func TestRefusedRenewals(t *testing.T) {
	for want, hosts := range map[string][]string{
		"w-9 is alive": {"w-1", "w-9"},
		"w-1 and clone both have the certificate of node w-1": {"w-1", "w-2", "clone"},
		txn.ErrNoChange.Error():                               {"valid-1", "valid-2"},
	} {
		c := &signingCluster{t: t, alive: "w-9"}
		if _, err := c.renewal(hosts...).Preview(t.Context()); !strings.HasPrefix(fmt.Sprint(err), want) {
			t.Errorf("%v: got %v, want %q", hosts, err, want)
		}
	}
}
