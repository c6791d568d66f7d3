package pki

import (
	"cmp"
	"crypto/x509"
	"fmt"
	"time"

	"github.com/ktriage/ktriage/collectors/host"
)

// PlanRenewal plans to issue the node's certificates again with the subjects and names that they have. Like kubeadm
// certs renew all, it leaves the kubelet's own certificates alone. It also leaves out a certificate that would gain
// less than a day, so a second renewal changes nothing.
//
// It fails if a CA cannot issue, or if a component's certificate has another fault than its age. The repair of such a
// fault needs what a diagnosis knows of the cluster.
func (n *Node) PlanRenewal() (Plan, error) {
	p := Plan{Node: n}
	cas := n.authorities(Cluster{})
	for _, c := range n.InUse() {
		if c.Reader == host.Kubelet {
			continue
		}
		ca := authorityOf(cas, c)
		if obstacle := ca.obstacleToRenewal(); obstacle != "" {
			return p, fmt.Errorf("%s cannot be renewed: %s", c.Path, obstacle)
		}
		fault, isFaulty := n.fault(c, ca, Cluster{})
		if isFaulty && fault.Kind != Expired && fault.Kind != LacksName {
			if fault.IsDormant {
				p.Refused = append(p.Refused, Refusal{fault, fault.Detail})
				continue
			}
			return p, fmt.Errorf("a renewal would not help: %s", fault.Detail)
		}
		if c.Form == Kubeconfig && !n.embedsCA(c, ca) {
			reason := c.Path + " trusts another CA than " + c.CAPath
			p.Refused = append(p.Refused, Refusal{Fault{Credential: c}, reason})
			continue
		}
		if issue, isDue := n.renewal(c, ca); isDue {
			p.Issues = append(p.Issues, issue)
		}
	}
	return p, nil
}

func (a *Authority) obstacleToRenewal() string {
	switch {
	case a.Obstacle != "":
		return a.Obstacle
	case a.IsChanged, a.Rotation != nil:
		return a.Path + " is not the CA that has issued the node's certificates"
	case a.KeyFrom != "":
		return KeyOf(a.Path) + " is not the key of " + a.Path
	}
	return ""
}

// renewal returns false if the new certificate would not outlast the present one by a day.
func (n *Node) renewal(c Credential, ca *Authority) (_ Issue, isDue bool) {
	cert := n.chain(c)[0]
	fault := Fault{Credential: c, Kind: Expired, IsDormant: c.Reader == ""} // it gets the profile of an expired one
	r := Request{
		CA:         Fingerprint(ca.Certs),
		CommonName: cert.Subject.CommonName,
		Groups:     cert.Subject.Organization,
		Names:      SANs(cert),
		Server:     n.files[c.Path].Server,
		Profile:    n.profileFor(fault, ca, Cluster{}),
	}
	end := n.now.Add(time.Duration(cmp.Or(r.Days, DefaultDays)) * day)
	if caEnd := latestEnd(ca.Certs); caEnd.Before(end) {
		end = caEnd
	}
	return Issue{fault, r}, n.now.After(cert.NotAfter) || end.Sub(cert.NotAfter) >= day
}

func latestEnd(certs []*x509.Certificate) (end time.Time) {
	for _, cert := range certs {
		if cert.NotAfter.After(end) {
			end = cert.NotAfter
		}
	}
	return end
}
