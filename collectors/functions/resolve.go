package functions

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors"
)

// A Server is a way to cluster DNS, with the domain in which pods search for Services.
type Server struct {
	src          collectors.Source
	addr, domain string
}

// FindServer returns a gap if no server knows the Service kubernetes, or if that domain is in doubt.
func FindServer(ctx context.Context, src collectors.Source, at time.Time) (Server, *collectors.Gap) {
	a, found := firstServed(collectors.Collect(ctx, src, at, 0, collectors.Options{}, AtPods).Snapshot)
	switch {
	case !found:
		return Server{}, collectors.Gapf(collectors.OutOfScope, "this run did not get cluster DNS to resolve the Service kubernetes")
	case a.Value.Doubt != "":
		return Server{}, collectors.Gapf(collectors.OutOfScope, "%s", a.Value.Doubt)
	}
	return Server{src, a.Target.Addr, strings.TrimPrefix(cmp.Or(a.Value.Denied, a.Value.Name), apiName)}, nil
}

// firstServed returns the first lookup at a server that knows the Service kubernetes, in whatever domain.
func firstServed(s *collectors.Snapshot) (_ collectors.Answer[Lookup], found bool) {
	service, _ := AtService.Answers(s)
	pods, _ := AtPods.Answers(s)
	for _, a := range slices.Concat(service, pods) {
		if a.Gap == nil && a.Value.Error == "" {
			return a, true
		}
	}
	return collectors.Answer[Lookup]{}, false
}

// Resolve returns an error unless a Service resolves to an address. The error is a gap if there was no response.
func (s Server) Resolve(ctx context.Context, namespace, service string, want netip.Addr) error {
	reply, err := s.src.Fetch(ctx, query(s.addr, service+"."+namespace+".svc."+s.domain, want))
	if err != nil {
		return err
	}
	defer reply.Body.Close()
	var r Response
	if err := json.NewDecoder(reply.Body).Decode(&r); err != nil {
		return collectors.AsGap(err, collectors.Malformed)
	}
	if !slices.Contains(r.Answers, want.String()) {
		return fmt.Errorf("the response is %s", r.insteadOf(want))
	}
	return nil
}

// query asks a server for the address of a name, in the family of the one that is expected.
func query(server, name string, want netip.Addr) collectors.Request {
	kind := "A"
	if want.Is6() {
		kind = "AAAA"
	}
	return collectors.Request{Verb: collectors.Get, URL: server + "/" + url.PathEscape(name) + "?type=" + kind}
}

// Resolved returns the domain in which the Service kubernetes has resolved, or "", and the addresses of the Services on port 53.
func Resolved(s *collectors.Snapshot) (domain string, addresses []string) {
	d, _ := directory.One(s)
	a, _ := firstServed(s)
	return strings.TrimPrefix(a.Value.Name, apiName), d.port53
}
