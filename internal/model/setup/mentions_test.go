package setup

import (
	"testing"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
)

func TestOnlyQuotesAndAttributesMentionASetting(t *testing.T) {
	v := func() *checks.Verdict { return new(checks.Verdict) }
	for name, tt := range map[string]struct {
		finding *checks.Verdict
		setting string
		want    bool
	}{
		"a quotation":             {v().Quoting("bad --tls-key"), "--tls-key", true},
		"a flag":                  {v().With(c.FlagName, "tls-key"), "--tls-key", true},
		"not a longer flag":       {v().With(c.FlagName, "tls-key-file"), "--tls-key", false},
		"a path":                  {v().With(c.Path, "/etc/a.key"), "/etc/a.key", true},
		"a kubelet field's flag":  {v().With(c.FlagName, "cluster-dns"), "clusterDNS", true},
		"a nested field's flag":   {v().Quoting("cannot load --client-ca-file."), "authentication.x509.clientCAFile", true},
		"not another field":       {v().With(c.FlagName, "cluster-dns"), "clusterDomain", false},
		"not ktriage's own words": {v().WithCause("--tls-key").WithEffect("--tls-key").Note(checks.NoteReason, "--tls-key"), "--tls-key", false},
	} {
		s := Suspect{Setting: tt.setting, Words: [][]string{{tt.setting}}}
		if got := MentionsOf(checks.Finding(*tt.finding)).Include(s); got != tt.want {
			t.Errorf("%s: got %t, want %t", name, got, tt.want)
		}
	}
}
