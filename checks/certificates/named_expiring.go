package certificates

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/inventory"
)

//go:embed named_expiring.md
var namedExpiringDoc string

// NamedExpiring checks the dates of the certificates that flags name outside a distribution's directories.
var NamedExpiring = &checks.Check{
	ID:        "host-cert-expiring",
	Component: collectors.Host,
	Title:     "no certificate that a flag names is close to expiry",
	Doc:       namedExpiringDoc,
	Observes:  condition.Hazard,
	Needs:     []collectors.Any{host.Named, inventory.Files},
	Remedies:  []checks.Remedy{reissue},
	Run:       namedExpiring,
}

// reissue has no command, since no installer is known to manage the file.
var reissue = checks.Remedy{
	Title: "back up the certificate file, and reissue the certificate from the same CA with the same subject and SANs; then restart the programs that do not reload the file",
	Risk:  checks.Disruptive, Where: effect.Node,
}

func namedExpiring(p *checks.Pass) {
	here := collectors.Target{Component: collectors.Host, Name: "certificates"}
	named, gap := checks.One(p, host.Named)
	if gap != nil {
		p.Unknown(here, gap)
		return
	}
	usual, _ := checks.One(p, inventory.Files) // cert-files-expiring reports the gap
	judged := false
	for _, f := range usual.Elsewhere(named) {
		if v := judgeFile(p, host.Named, f); v != nil {
			v.Note(checks.NoteDetail, "the certificate is named by %s", checks.List(f.Flags, 4)).OnlyRemedy(reissue)
			judged = true
		}
	}
	if !judged {
		p.Nothing(here, "no flag names a certificate outside the usual directories")
	}
}
