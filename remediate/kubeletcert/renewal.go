package kubeletcert

import (
	"cmp"
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/remediate/txn"
)

// A Cluster signs the requests of its nodes.
type Cluster interface {
	// ClientCAs returns the CAs with which the API server verifies clients.
	ClientCAs(context.Context) ([]*x509.Certificate, error)
	// CheckKubeletRequest changes nothing, and returns an error if the request of a node must not be signed.
	CheckKubeletRequest(context.Context, Request) error
	// SignKubeletRequest returns the new chain of certificates as PEM.
	SignKubeletRequest(ctx context.Context, csr []byte) ([]byte, error)
}

// A Signer returns the new chain of a host. It has each request signed once, when its host's turn comes.
type Signer func(ctx context.Context, host string) ([]byte, error)

// A Renewal is the [txn.Action] that renews the certificates of some kubelets. It skips those that are valid.
type Renewal struct {
	Cluster Cluster
	// Hosts are renewed in this order. The empty name stands for this machine.
	Hosts []string
	// Ask calls [WriteRequest] on a host.
	Ask func(ctx context.Context, host string) ([]byte, error)
	// Install has each host call [Install], and restart its kubelet.
	Install func(hosts []string, sign Signer) error

	expired []hostRequest
}

type hostRequest struct {
	host string
	Request
}

const (
	maxLogins = 16
	// maxChecks is higher, because a check mostly waits for a Lease.
	maxChecks = 50
)

// Preview implements [txn.Action]. One request that must not be signed refuses them all.
// So does one that an earlier preview did not show.
func (r *Renewal) Preview(ctx context.Context) ([]string, error) {
	expired, err := r.readRequests(ctx)
	if err != nil {
		return nil, err
	}
	for _, request := range expired {
		isSame := func(shown hostRequest) bool {
			return shown.host == request.host && shown.Expired.Equal(request.Expired)
		}
		if len(r.expired) > 0 && !slices.ContainsFunc(r.expired, isSame) {
			return nil, fmt.Errorf("the preview did not show the expired certificate of node %s; run the command again", request.Node)
		}
	}
	r.expired = expired
	hostOf := map[string]string{}
	for _, request := range r.expired {
		if other, isTaken := hostOf[request.Node]; isTaken {
			return nil, fmt.Errorf("%s and %s both have the certificate of node %s; renew only one of them", other, request.host, request.Node)
		}
		hostOf[request.Node] = request.host
	}
	err = cmp.Or(inParallel(len(r.expired), maxChecks, func(i int) error { return r.check(ctx, r.expired[i].Request) })...)
	if err != nil {
		return nil, err
	}
	return r.describe(), nil
}

// readRequests returns those of the hosts whose certificates have expired. Its error is [txn.ErrNoChange] if there is none.
func (r *Renewal) readRequests(ctx context.Context) (expired []hostRequest, _ error) {
	texts := make([][]byte, len(r.Hosts))
	failures := inParallel(len(r.Hosts), maxLogins, func(i int) (err error) {
		texts[i], err = r.Ask(ctx, r.Hosts[i])
		return err
	})
	clientCAs := sync.OnceValues(func() ([]*x509.Certificate, error) { return r.Cluster.ClientCAs(ctx) })
	for i, host := range r.Hosts {
		if errors.Is(failures[i], txn.ErrNoChange) {
			continue
		} else if failures[i] != nil {
			return nil, failures[i]
		}
		cas, err := clientCAs()
		if err != nil {
			return nil, err
		}
		request, err := ReadRequest(texts[i], cas)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", cmp.Or(host, "this node"), err)
		}
		expired = append(expired, hostRequest{host: host, Request: request})
	}
	if len(expired) == 0 {
		return nil, failures[0]
	}
	return expired, nil
}

func inParallel(count, limit int, do func(i int) error) []error {
	failures := make([]error, count)
	var running errgroup.Group
	running.SetLimit(limit)
	for i := range count {
		running.Go(func() error {
			failures[i] = do(i)
			return nil
		})
	}
	_ = running.Wait() // each has its own failure
	return failures
}

func (r *Renewal) check(ctx context.Context, request Request) error {
	if time.Now().Before(request.Expired.NotAfter) {
		return fmt.Errorf("the certificate is valid until %s, so the clock of node %s is ahead", request.expiryDate(), request.Node)
	}
	return r.Cluster.CheckKubeletRequest(ctx, request)
}

func (r Request) expiryDate() string { return r.Expired.NotAfter.UTC().Format(time.DateOnly) }

func (r *Renewal) describe() []string {
	if first := r.expired[0]; len(r.expired) == 1 {
		return []string{
			fmt.Sprintf("have the cluster sign the certificate of node %s again, which expired on %s", first.Node, first.expiryDate()),
			"install it on that node, and restart its kubelet",
			"it keeps the kubelet's key; do not renew it if that key may have leaked",
		}
	}
	return []string{
		"have the cluster sign the expired certificates of " + r.nodes() + " again",
		"install each on its node, and restart that kubelet",
		"they keep the kubelets' keys; do not renew one whose key may have leaked",
	}
}

func (r *Renewal) nodes() string {
	var names []string
	for _, request := range r.expired {
		names = append(names, request.Node)
	}
	return fmt.Sprintf("%d nodes (%s)", len(names), checks.List(names, 3))
}

// Do implements [txn.Action].
func (r *Renewal) Do(ctx context.Context) (string, error) {
	first := r.expired[0]
	firstChain, err := r.Cluster.SignKubeletRequest(ctx, first.CSR)
	if err != nil {
		return "", err
	}
	hosts := []string{first.host}
	signers := map[string]func(context.Context) ([]byte, error){
		first.host: func(context.Context) ([]byte, error) { return firstChain, nil },
	}
	for _, request := range r.expired[1:] {
		hosts = append(hosts, request.host)
		signers[request.host] = r.signLater(request.Request)
	}
	err = r.Install(hosts, func(ctx context.Context, host string) ([]byte, error) { return signers[host](ctx) })
	if len(hosts) == 1 {
		return "renewed the certificate of node " + first.Node, err
	}
	return "renewed the certificates of " + r.nodes(), err
}

// signLater checks a request again before it is signed, because its turn may come minutes after the preview.
func (r *Renewal) signLater(request Request) func(context.Context) ([]byte, error) {
	var (
		once  sync.Once
		chain []byte
		err   error
	)
	return func(ctx context.Context) ([]byte, error) {
		once.Do(func() {
			if err = r.check(ctx, request); err == nil {
				chain, err = r.Cluster.SignKubeletRequest(ctx, request.CSR)
			}
		})
		return chain, err
	}
}
