package certificates

import (
	_ "embed"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/inventory"
)

//go:embed not_yet_valid.md
var notYetValidDoc string

// NotYetValid checks that no serving certificate has a notBefore in the future.
var NotYetValid = &checks.Check{
	ID:        "cert-not-yet-valid",
	Component: collectors.Certificates,
	Title:     "no serving certificate has a notBefore in the future",
	Doc:       notYetValidDoc,
	Observes:  condition.CertExpired,
	Needs:     []collectors.Any{inventory.Served},
	Remedies: []checks.Remedy{
		{Title: "check the clock, and compare it with this machine's", Command: `timedatectl status`, Risk: checks.ReadOnly, Where: effect.Node},
		{
			Title: "correct the clock that is wrong, here or where the certificate was issued",
			Risk:  checks.Disruptive,
		},
	},
	Run: notYetValid,
}

// ahead is how far a clock may be off: those who make certificates date them back
// by minutes for that reason.
const ahead = time.Minute

func notYetValid(p *checks.Pass) {
	servers := collectors.Target{Component: collectors.Certificates, Name: "servers"}
	as, gap := checks.All(p, inventory.Served)
	seen, bad := 0, 0
	for _, a := range as {
		if a.Gap != nil { // cert-serving-expiring says so
			gap = a.Gap
			continue
		}
		seen++
		leaf := a.Value.Leaf()
		if wait := leaf.NotBefore.Sub(p.Now()); wait > ahead {
			bad++
			p.Critical(a.Target, "serving certificate is not valid for another %s", checks.Span(wait)).
				Note(checks.NoteReason, "a clock is or was wrong").
				Saw(inventory.Served, "notBefore", leaf.NotBefore.Format(time.RFC3339), "now", "").
				About(servedSubject(a.Target)).On(serverOf(a.Target), a.Target.Node)
		}
	}
	switch {
	case bad > 0:
	case seen > 0:
		// This says nothing about expiry.
		p.OK(servers, "notBefore is in the past on the %d of %s that responded", seen, checks.Count(len(as), "server")).
			Observes(condition.Hazard)
	case gap != nil:
		p.Unknown(servers, gap)
	default:
		p.Nothing(servers, "no control-plane TLS servers found")
	}
}
