package gate

import (
	"context"
	"crypto/x509"
	"errors"
	"net/http"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/cert"

	"github.com/ktriage/ktriage/collectors/certificates"
	"github.com/ktriage/ktriage/internal/analysis/clusterid"
	"github.com/ktriage/ktriage/internal/live/kubeapi"
	"github.com/ktriage/ktriage/remediate/live"
)

// An API is the API server of a cluster. A nil API is one to which there is no kubeconfig.
type API struct {
	// IsNeeded says that the change goes through this API server. A question that it does not answer then stops the change.
	// Otherwise the API server may be what is being repaired, and it gets only a short time to answer.
	IsNeeded bool

	gate *Gate
	conf *rest.Config
	kube *live.Kube
}

const (
	// shortWait is how long an API server that hangs may delay a repair that does not need it.
	shortWait = 3 * time.Second
	// silentFor is how long such a server is not asked again.
	silentFor = 10 * time.Second
)

var errSilent = errors.New("the API server does not answer")

// API returns the API server of a kubeconfig. It sends no request.
func (g *Gate) API(conf *rest.Config) *API {
	own := rest.CopyConfig(conf)
	own.Timeout = 0                       // a short --request-timeout would not wait for the answer of confirmHalt
	kube, _ := live.NewKube(own, g.Agent) // with an unreadable client certificate, the CA still identifies the cluster
	return &API{gate: g, conf: conf, kube: kube}
}

// askBriefly gives the API server a short time to answer some requests.
func (a *API) askBriefly(ctx context.Context, requests func(context.Context) error) error {
	if a.kube == nil {
		return errSilent
	}
	ctx, cancel := context.WithTimeout(ctx, shortWait)
	defer cancel()
	return requests(ctx)
}

// isSilent reports whether the API server has just failed to answer a read in time.
func (a *API) isSilent() bool {
	since, found := a.gate.silent.Load(a.conf.Host)
	return found && time.Since(since.(time.Time)) < silentFor
}

// read asks the API server's cache, which answers while etcd is slow or has no quorum. The path must end in ? or &.
func (a *API) read(ctx context.Context, path string, into any) error {
	get := func(ctx context.Context) error {
		return a.kube.Request(ctx, http.MethodGet, path+"resourceVersion=0", "", "application/json", nil, into)
	}
	switch {
	case a.IsNeeded && a.kube != nil:
		return get(ctx)
	case a.isSilent():
		return errSilent
	}
	err := a.askBriefly(ctx, get)
	if errors.Is(err, context.DeadlineExceeded) {
		a.gate.silent.Store(a.conf.Host, time.Now())
	}
	return err
}

const configMaps = "/api/v1/namespaces/kube-system/configmaps/"

// Trusted returns the identity that the kubeconfig's CAs give the cluster. It sends no request.
func (a *API) Trusted() clusterid.Identity {
	if a == nil {
		return clusterid.Identity{}
	}
	return identityOf(kubeapi.TrustedCAs(a.conf))
}

// Identify returns all that the kubeconfig and the API server say about the cluster.
func (a *API) Identify(ctx context.Context) clusterid.Identity {
	if a == nil {
		return clusterid.Identity{}
	}
	var system metav1.PartialObjectMetadata
	var listed metav1.PartialObjectMetadataList
	var published corev1.ConfigMap // has the cluster's own CA, which the kubeconfig for a proxy lacks
	var reads sync.WaitGroup
	reads.Go(func() { _ = a.read(ctx, configMaps+"kube-root-ca.crt?", &published) })
	if live.IsForbidden(a.read(ctx, "/api/v1/namespaces/kube-system?", &system)) { // ktriage's read-only role may only list
		if a.read(ctx, "/api/v1/namespaces?fieldSelector=metadata.name%3Dkube-system&", &listed) == nil && len(listed.Items) == 1 {
			system = listed.Items[0]
		}
	}
	reads.Wait()
	own, _ := cert.ParseCertsPEM([]byte(published.Data["ca.crt"]))
	return a.Trusted().With(identityOf(own)).With(clusterid.New(string(system.UID)))
}

// identityOf leaves out the roots that follow the first certificate of a chain, because clusters may share those.
// The old and the new CA of a rotation both stay.
func identityOf(bundle []*x509.Certificate) (id clusterid.Identity) {
	for i, ca := range bundle {
		if i == 0 || bundle[i-1].CheckSignatureFrom(ca) != nil {
			id = id.With(clusterid.New("", certificates.Of(ca)))
		}
	}
	return id
}

// Config returns a copy of the connection's settings.
func (a *API) Config() *rest.Config { return rest.CopyConfig(a.conf) }
