package objectedit

import (
	"context"
	"crypto/x509"
	"fmt"
	"slices"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/certificates"
	"github.com/ktriage/ktriage/collectors/webhooks"
)

// readReplicas returns the certificate of each pod behind a Service. It returns nil unless it has read them all.
func readReplicas(ctx context.Context, src collectors.Source, service webhooks.Service, backend webhooks.Backend) (chains []certificates.Chain) {
	if len(backend.Pods) != backend.Ready+backend.NotReady {
		return nil
	}
	presented := &collectors.Fact[certificates.Chain]{
		ID: "webhooks.replica-certificates", Doc: "the certificate of each pod behind a Service",
		Targets: func(*collectors.Snapshot) (all []collectors.Target, _ error) {
			for _, pod := range backend.Pods {
				all = append(all, collectors.Target{Component: collectors.Webhooks, Name: pod.Name, Addr: backend.URL(service, pod)})
			}
			return all, nil
		},
		Ask: func(_ *collectors.Snapshot, t collectors.Target) []collectors.Request {
			i := slices.IndexFunc(backend.Pods, func(pod webhooks.Pod) bool { return pod.Name == t.Name })
			return []collectors.Request{{Verb: collectors.Greet, URL: t.Addr, PodIP: backend.Pods[i].IP}}
		},
		Read: func(rs []collectors.Answered) (certificates.Chain, error) { return certificates.ReadChain(rs[0]) },
	}
	answers, _ := presented.Answers(collectors.Collect(ctx, src, time.Now(), 0, collectors.Options{}, presented).Snapshot)
	for _, a := range answers {
		if a.Gap != nil {
			return nil
		}
		chains = append(chains, a.Value)
	}
	return chains
}

// casInUse returns the certificates of a caBundle that must stay. The notes say what becomes of each that has not expired.
func (f bundleField) casInUse(stored []storedChain, now time.Time) (kept []*x509.Certificate, notes []string) {
	all, _ := certificates.Read([]byte(f.Bundle.PEM)) // it is empty for a caBundle that cannot be read
	for _, ca := range all {
		if now.After(ca.NotAfter) {
			continue
		}
		if use := f.useOf(ca, stored, now); use != "" {
			kept = append(kept, ca)
			notes = append(notes, fmt.Sprintf("it keeps the CA %s, because %s", ca.Subject, use))
		} else {
			notes = append(notes, fmt.Sprintf("it removes the CA %s, which nothing uses", ca.Subject))
		}
	}
	return kept, notes
}

// useOf says why a CA may be needed, or returns "".
func (f bundleField) useOf(ca *x509.Certificate, stored []storedChain, now time.Time) string {
	isVerified := func(chain certificates.Chain) bool { return verifyWith(ca, chain, f.Service.ServerName(), now) == nil }
	if i := slices.IndexFunc(stored, func(s storedChain) bool { return isVerified(s.chain) }); i >= 0 {
		return "it verifies the certificate in Secret " + stored[i].secret
	}
	switch {
	case slices.ContainsFunc(f.replicas, isVerified):
		return "it verifies the certificate of another pod"
	case f.replicas == nil:
		return "the certificates of some pods could not be read"
	case ca.NotBefore.After(f.served[0].NotBefore):
		return "it is newer than the presented certificate, so a rotation may be under way"
	}
	return ""
}

// verifyWith verifies a served chain with one trusted certificate.
func verifyWith(root *x509.Certificate, chain certificates.Chain, serverName string, now time.Time) error {
	return certificates.ReadBundle(certificates.Write([]*x509.Certificate{root})).Vouches(chain, serverName, now)
}
