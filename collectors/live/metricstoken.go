package live

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/ktriage/ktriage/collectors"
)

// metricsTokenLifetime is the shortest that the API server grants.
const metricsTokenLifetime = 10 * time.Minute

// DefaultMetricsAccount is the ServiceAccount that ktriage permissions --for creates. It is not in kube-system, whose
// ServiceAccounts often have roles as a group, nor in a namespace in which tenants could create it.
var DefaultMetricsAccount = types.NamespacedName{Namespace: "kube-public", Name: "ktriage-metrics"}

// A metricsToken is the current token of the metrics account.
type metricsToken struct {
	mu      sync.Mutex
	value   string
	refusal *collectors.Gap // of the default account, which most clusters lack
	renewAt time.Time
}

// usesMetricsToken reports whether a request to a pod carries the token of the metrics account. Without Config.MetricsAccount,
// only a user who has nothing but a token tries the default one.
func (s *Source) usesMetricsToken(k *kube, p podPort, path string) bool {
	if k == nil || !p.tls || path != "/metrics" {
		return false
	}
	hasCertificate := k.transport.HasCertAuth()
	return s.config.MetricsAccount.Name != "" || (k.hasToken() && !hasCertificate && !s.config.ForwardToken)
}

// metricsAccount is Config.MetricsAccount, by default in the kubeconfig's namespace. In a pod, that is the pod's own.
func (s *Source) metricsAccount(k *kube) types.NamespacedName {
	account := cmp.Or(s.config.MetricsAccount, DefaultMetricsAccount)
	account.Namespace = cmp.Or(account.Namespace, k.given.Namespace)
	return account
}

// currentMetricsToken requests a token when half of the previous one's lifetime has passed. The API server stores nothing.
func (s *Source) currentMetricsToken(ctx context.Context, a attempt, k *kube) (string, *collectors.Gap) {
	t := &s.metricsToken
	t.mu.Lock()
	defer t.mu.Unlock()
	if time.Now().Before(t.renewAt) {
		return t.value, t.refusal
	}
	account := s.metricsAccount(k)
	who := "request a token of ServiceAccount " + account.String()
	target := k.base.JoinPath("api/v1/namespaces", account.Namespace, "serviceaccounts", account.Name, "token")
	body := fmt.Appendf(nil, `{"apiVersion":"authentication.k8s.io/v1","kind":"TokenRequest","spec":{"expirationSeconds":%.0f}}`, metricsTokenLifetime.Seconds())
	req, err := http.NewRequest(http.MethodPost, target.String(), bytes.NewReader(body))
	if err != nil {
		return "", collectors.Gapf(collectors.Bug, "%s: %v", who, err)
	}
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("Accept", "application/json")
	a.way = "kube:/" // this request goes to the API server, not to the pod
	got, gap := s.exchangeWithAPI(ctx, who, k.breakerKey(), k.rt, req, k.routed(a))
	if gap != nil {
		return "", gap
	}
	reply, gap := judge(who, collectors.List, got)
	if gap != nil {
		if s.config.MetricsAccount.Name == "" && got.StatusCode < http.StatusInternalServerError {
			t.value, t.refusal, t.renewAt = "", gap, time.Now().Add(time.Minute)
		}
		return "", gap
	}
	defer reply.Body.Close()
	var granted struct{ Status struct{ Token string } }
	if err := json.NewDecoder(io.LimitReader(reply.Body, maxMessage)).Decode(&granted); err != nil || granted.Status.Token == "" {
		return "", collectors.Gapf(collectors.Malformed, "%s: the reply has no token", who)
	}
	t.value, t.refusal, t.renewAt = granted.Status.Token, nil, time.Now().Add(metricsTokenLifetime/2)
	return t.value, nil
}

// refusedMetricsToken explains a component's refusal of its metrics. noToken says why the request had no token, and may be nil.
func refusedMetricsToken(gap, noToken *collectors.Gap, account types.NamespacedName) *collectors.Gap {
	if noToken != nil {
		gap.Reason = collectors.Unauthorized
		gap.Detail += " (no token was sent: " + noToken.Detail + ")"
		if noToken.Reason != collectors.Forbidden && noToken.HTTPStatus != http.StatusNotFound {
			return gap // the API server failed, and no permission would help
		}
	}
	return gap.With("create the ServiceAccount and its roles, which this command prints: ktriage permissions --metrics-service-account " + account.String() + " --for KIND:NAME")
}
