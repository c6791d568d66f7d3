package exercise

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/http"
	"slices"
	"strings"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/internal/model/setup"
)

func leasePath(namespace, name string) string {
	return "/apis/coordination.k8s.io/v1/namespaces/" + namespace + "/leases/" + name
}

// read makes the API server decrypt the Secrets of kube-system. The selector matches none, so none is sent.
func (*Session) read(ctx context.Context, t Target) error {
	if err := t.get(ctx, Admin, "/api/v1/namespaces/kube-system", nil); err != nil {
		return err
	}
	return t.get(ctx, Admin, "/api/v1/namespaces/kube-system/secrets?labelSelector=ktriage.dev/none", nil)
}

// identities uses the node's own credentials for what their programs cannot do without.
func (*Session) identities(ctx context.Context, t Target) error {
	if err := t.get(ctx, Kubelet, "/api/v1/nodes/"+t.Node, nil); err != nil {
		return fmt.Errorf("the kubelet cannot read its Node: %w", err)
	}
	if err := t.request(ctx, Kubelet, http.MethodPatch, leasePath(corev1.NamespaceNodeLease, t.Node)+"?dryRun=All", struct{}{}, nil); err != nil {
		return fmt.Errorf("the kubelet cannot renew its Lease: %w", err)
	}
	for _, component := range []Identity{Scheduler, ControllerManager} {
		name := "kube-" + string(component)
		// Without leader election there is no Lease, but the request was authorized.
		if err := t.get(ctx, component, leasePath(metav1.NamespaceSystem, name), nil); failed(err) && !isNotFound(err) {
			return fmt.Errorf("%s cannot read its Lease: %w", name, err)
		}
	}
	return nil
}

// denial detects AlwaysAllow, which is the default of --authorization-mode.
func (*Session) denial(ctx context.Context, t Target) error {
	review := map[string]any{"spec": map[string]any{
		"user": "ktriage:nobody", "resourceAttributes": map[string]string{"verb": "delete", "resource": "nodes"},
	}}
	var reply struct{ Status struct{ Allowed bool } }
	if err := t.request(ctx, Kubelet, http.MethodPost, "/apis/authorization.k8s.io/v1/subjectaccessreviews", review, &reply); err != nil {
		return Unavailable("create a SubjectAccessReview: %w", err)
	}
	if reply.Status.Allowed {
		return errors.New("a user without any role may delete nodes")
	}
	return nil
}

// earlierTokens reviews the tokens that pods hold. One that is issued just before the edit would not do: if the edit
// repairs a wrong issuer or audience, that token is rightly rejected afterwards.
func (s *Session) earlierTokens(ctx context.Context, t Target) error {
	tokens, err := t.PodTokens(ctx)
	if err != nil {
		return Unavailable("find the tokens: %w", err)
	}
	if len(tokens) == 0 {
		return Unavailable("no pod on this node has a token from before the edit")
	}
	reviews := map[string]error{}
	for _, pod := range slices.Sorted(maps.Keys(tokens)) {
		var reply struct {
			Status struct {
				Authenticated bool
				Error         string
			}
		}
		review := map[string]any{"spec": map[string]string{"token": tokens[pod]}}
		if err := t.request(ctx, Kubelet, http.MethodPost, "/apis/authentication.k8s.io/v1/tokenreviews", review, &reply); err != nil {
			return Unavailable("create a TokenReview: %w", err)
		}
		if reviews[pod] = nil; !reply.Status.Authenticated {
			reviews[pod] = fmt.Errorf("the token of pod %s is rejected: %s", pod, cmp.Or(reply.Status.Error, "not authenticated"))
		}
	}
	return s.judgeTokens(reviews)
}

// judgeTokens compares each pod's token with its own review before the write. A deleted pod that is still stopping has a
// rejected token, which must not hide what the write does to the others.
func (s *Session) judgeTokens(reviews map[string]error) error {
	if s.restarted.IsZero() {
		if s.tokens = reviews; slices.Contains(slices.Collect(maps.Values(reviews)), nil) {
			return nil
		}
	}
	var rejectedAsBefore error
	for _, pod := range slices.Sorted(maps.Keys(reviews)) {
		switch rejection := reviews[pod]; {
		case rejection == nil:
		case s.tokens[pod] != nil && s.workedBefore(setup.TryEarlierTokens):
			rejectedAsBefore = Unavailable("as before the edit, %w", rejection)
		default:
			return rejection
		}
	}
	return rejectedAsBefore
}

// aggregation asks for the aggregated APIs that were available when it first ran.
func (s *Session) aggregation(ctx context.Context, t Target) error {
	if s.aggregated == nil {
		var list struct {
			Items []struct {
				Spec struct {
					Service        *struct{}
					Group, Version string
				}
				Status struct{ Conditions []metav1.Condition }
			}
		}
		if err := t.get(ctx, Admin, "/apis/apiregistration.k8s.io/v1/apiservices", &list); err != nil {
			return Unavailable("list the APIServices: %w", err)
		}
		isAvailable := func(c metav1.Condition) bool { return c.Type == "Available" && c.Status == metav1.ConditionTrue }
		for _, api := range list.Items {
			if api.Spec.Service != nil && slices.ContainsFunc(api.Status.Conditions, isAvailable) {
				s.aggregated = append(s.aggregated, api.Spec.Group+"/"+api.Spec.Version)
			}
		}
	}
	if s.aggregated == nil {
		return Unavailable("the cluster has no available aggregated API")
	}
	for _, api := range s.aggregated {
		if err := t.get(ctx, Admin, "/apis/"+api, nil); err != nil {
			return fmt.Errorf("%s: %w", api, err)
		}
	}
	return nil
}

// apiEndpoint connects as a pod does: to the advertised address, expecting a certificate for the cluster IP.
func (*Session) apiEndpoint(ctx context.Context, t Target) error {
	var service corev1.Service
	if err := t.get(ctx, Kubelet, "/api/v1/namespaces/default/services/kubernetes", &service); err != nil {
		return Unavailable("read the Service: %w", err)
	}
	if t.Advertised == "" {
		return Unavailable("the API server has no --advertise-address")
	}
	t.APIServer = t.Advertised
	config, err := t.config(Kubelet)
	if err != nil {
		return err
	}
	config.Host, config.ServerName = "https://"+net.JoinHostPort(service.Spec.ClusterIP, "443"), ""
	if err := send(ctx, config, http.MethodGet, "/api", nil, nil); err != nil {
		return fmt.Errorf("the advertised address %s: %w", t.Advertised, err)
	}
	return nil
}

func (*Session) etcdAlarms(ctx context.Context, t Target) error { return t.EtcdAlarms(ctx) }
func (*Session) etcdPeers(ctx context.Context, t Target) error  { return t.EtcdPeers(ctx) }

// leadership tells whether it was the edited instance that handled the canary. A standby starts no controller.
func (s *Session) leadership(ctx context.Context, t Target) error {
	var lease coordinationv1.Lease
	if err := t.get(ctx, Admin, leasePath(metav1.NamespaceSystem, t.Lease), &lease); err != nil {
		return Unavailable("read the Lease %s: %w", t.Lease, err)
	}
	var holder string
	if lease.Spec.HolderIdentity != nil {
		holder, _, _ = strings.Cut(*lease.Spec.HolderIdentity, "_")
	}
	switch {
	case holder != "" && !strings.EqualFold(holder, t.Hostname):
		return Unavailable("it is a standby, and uses the setting only once it leads; the leader is on %s", holder)
	case holder == "" || !s.isRenewed(lease):
		return Unavailable("it does not renew the Lease %s", t.Lease)
	}
	return nil
}

// isRenewed reports whether a process of this node, which shares our clock, has renewed a Lease since its restart.
func (s *Session) isRenewed(lease coordinationv1.Lease) bool {
	return lease.Spec.RenewTime != nil && lease.Spec.RenewTime.After(s.restarted)
}
