package identity

import (
	"testing"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
)

func TestTwoCertificatesOfANodeAreTwoParts(t *testing.T) {
	expired := func(file string) checks.Finding {
		f := checks.Finding{Status: checks.Critical, Observation: c.Observation{Kind: c.CertExpired}}
		f.Subject = c.Ref{Kind: c.RefCertificate, Node: "cp-1", Name: file}
		return f
	}
	p := Problem{Root: expired("/etc/kubernetes/admin.conf"), Siblings: []checks.Finding{expired("/etc/kubernetes/pki/apiserver.crt")}}
	parts := p.Parts(nil)
	if len(parts) != 2 || parts[0].Overlaps(parts[1]) || !Of(p.Root).Covers(parts[0]) || !Of(p.Root).Covers(parts[1]) {
		t.Errorf("got %+v, want two separate parts of one identity", parts)
	}
}
