package prober

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/internal/analysis/canary"
	"github.com/ktriage/ktriage/internal/live/kubeapi"
	"github.com/ktriage/ktriage/internal/live/neterr"
)

// create stores one of the canary's objects.
func (p *probe) create(ctx context.Context, r resource, o any) error {
	return p.retry(ctx, func() error {
		err := p.api.do(ctx, http.MethodPost, p.path(r), o, nil)
		if s, ok := errors.AsType[*kubeapi.StatusError](err); (!ok || s.Code >= 500) && neterr.Kind(err) != collectors.ConnRefused {
			p.wrote.Store(true)
		}
		if hasCode(err, http.StatusConflict) && strings.HasSuffix(err.Error(), "already exists") {
			return nil // an earlier attempt was stored after all
		}
		return err
	})
}

// writable skips a later write if the first one failed for a reason that all writes share.
func (p *probe) writable() error {
	s, planned := p.steps[canary.Written]
	if !planned {
		return nil
	}
	if by, _ := controllers.Classify(s.Detail); s.Outcome == canary.Failed && by != controllers.ByWebhookCall {
		return skipf("%s", p.obstacle(canary.Written))
	}
	return nil
}

func (p *probe) write(ctx context.Context) error {
	o := corev1.ConfigMap{ObjectMeta: p.meta(), Data: map[string]string{"stage": "created"}}
	if p.Padding > 0 {
		o.BinaryData = map[string][]byte{"padding": make([]byte, p.Padding)}
	}
	switch p.steps[canary.Swept].Outcome {
	case canary.Done:
		return p.create(ctx, configMaps, o)
	case canary.Failed: // the cap cannot be kept, but a dry run shows whether writes fail as well
		ctx, cancel := context.WithTimeout(ctx, kubeapi.ReadTimeout)
		defer cancel()
		if err := p.api.do(ctx, http.MethodPost, p.path(configMaps)+"?dryRun=All", o, nil); err != nil {
			return err
		}
	}
	return skipf("%s", p.obstacle(canary.Swept))
}

func (p *probe) update(ctx context.Context) error {
	patch := map[string]any{"data": map[string]string{"stage": "updated"}}
	return p.retry(ctx, func() error { return p.api.do(ctx, http.MethodPatch, p.path(configMaps)+"/"+p.name, patch, nil) })
}

// issue requests a token with the shortest lifetime that the API allows. It is never recorded.
func (p *probe) issue(ctx context.Context) error {
	var out struct{ Status struct{ Token string } }
	path := "/api/v1/namespaces/" + p.Namespace + "/serviceaccounts/" + canary.ServiceAccount + "/token"
	err := p.retry(ctx, func() error {
		return p.api.do(ctx, http.MethodPost, path, map[string]any{"spec": map[string]int{"expirationSeconds": 600}}, &out)
	})
	p.token = out.Status.Token
	return err
}

// connections is how often the token is presented. A load balancer may send each to another API server.
const connections = 3

func (p *probe) authenticate(ctx context.Context) error {
	conf := rest.AnonymousClientConfig(p.conf)
	conf.BearerToken = p.token
	api, err := newClient(conf, &p.requests)
	if err != nil {
		return err
	}
	api.Fresh = true
	user := "system:serviceaccount:" + p.Namespace + ":" + canary.ServiceAccount
	var rejected int
	for range connections {
		var out struct {
			Status struct{ UserInfo struct{ Username string } }
		}
		err := api.do(ctx, http.MethodPost, "/apis/authentication.k8s.io/v1/selfsubjectreviews", struct{}{}, &out)
		switch s, _ := errors.AsType[*kubeapi.StatusError](err); {
		case out.Status.UserInfo.Username == user, s != nil && strings.Contains(s.Message, user):
		case s != nil && s.Audited && s.Code == http.StatusUnauthorized:
			rejected++
		case err == nil:
			return skipf("a proxy before the API server replaced the token")
		default:
			return skipf("the API server did not review the token, which a proxy before it may not accept: %v", err)
		}
	}
	switch text := fmt.Sprintf("the API server answered 401 Unauthorized to a token that it had just issued, on %d of %d connections", rejected, connections); {
	case rejected == connections:
		return verdict{canary.Failed, text}
	case rejected > 0:
		return verdict{canary.Flaky, text}
	}
	return nil
}
