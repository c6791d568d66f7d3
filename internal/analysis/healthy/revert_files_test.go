package healthy

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/internal/parse/allowlist"
)

func TestAFileIsRevertedInOnePlace(t *testing.T) {
	const (
		corefile = ".:53 {\n    errors\n    forward . 10.0.0.53 {\n       max_concurrent 1000\n    }\n    cache 30\n    loop\n}\n"
		stub     = "corp.example:53 {\n    errors\n    forward . 10.1.0.53\n}\n"
		config   = "clientConnection:\n  qps: 5\nmode: iptables\nudpIdleTimeout: 0s\n"
	)
	edited := func(text string, pairs ...string) string { return strings.NewReplacer(pairs...).Replace(text) }
	tuned := edited(corefile, "cache 30", "cache 90")
	for _, tt := range []struct {
		name, key, recorded, present string
		// want has the file after each revert. That of a fault starts with an exclamation mark.
		want []string
	}{
		{"one line", "Corefile", corefile, tuned, []string{corefile}},
		{"adjacent lines", "Corefile", corefile, edited(tuned, "    loop\n", ""), []string{edited(corefile, "    loop\n", ""), tuned}},
		{"a line and its option", "Corefile", corefile, edited(corefile, "0.53", "0.54", "1000", "2000"),
			[]string{edited(corefile, "1000", "2000"), edited(corefile, "0.53", "0.54")}},
		{"a stub domain is one block", "Corefile", corefile, tuned + stub, []string{corefile + stub, tuned}},
		{"a lost brace after a stub domain", "Corefile", corefile, edited(corefile, "    }\n", "") + stub,
			[]string{"!" + corefile + stub, edited(corefile, "    }\n", "")}},
		{"a lost brace in a stub domain", "Corefile", corefile, corefile + edited(stub, "}\n", ""), []string{corefile}},
		{"invalid YAML after tuning", "config.conf", config, edited(config, "qps: 5", "qps: 50", "mode: ip", "mode: [ip"),
			[]string{edited(config, "mode: ip", "mode: [ip"), "!" + edited(config, "qps: 5", "qps: 50")}},
		{"an emptied file", "config.conf", config, "", []string{"!" + config}},
		{"lines that a capture has reduced", "Corefile", corefile, edited(tuned, "errors", "errors\n    rewrite") + allowlist.Reduced, []string{"", ""}},
	} {
		var got []string
		for _, d := range (changedFile{tt.key, tt.recorded, tt.present}).differences() {
			var text string
			if len(d.changes) > 0 {
				if err := json.Unmarshal([]byte(d.changes[0].Value), &text); err != nil {
					t.Fatal(err)
				}
			}
			if d.isFault {
				text = "!" + text
			}
			got = append(got, text)
			if want := tt.name == "a lost brace in a stub domain"; len(tt.want) == 1 && d.needsError != want {
				t.Errorf("%s: got needsError %t, want %t", tt.name, d.needsError, want)
			}
		}
		if encode(got) != encode(tt.want) {
			t.Errorf("%s:\ngot  %q\nwant %q", tt.name, got, tt.want)
		}
	}
}

func TestAStubDomainIsRevertedOnlyIfAnErrorNamesIt(t *testing.T) {
	const recorded = ".:53 {\n    kubernetes cluster.local in-addr.arpa\n    forward . /etc/resolv.conf\n}\n"
	for zone, want := range map[string]bool{
		"corp.example:53": true, "consul": true, "cluster.local:53": false, "local": false, "svc.cluster.local.": false, ".:53": false,
	} {
		block := zone + " {\n    forward . 10.1.0.53\n}\n"
		for _, present := range []string{recorded + block, block + recorded} {
			all := changedFile{"Corefile", recorded, present}.differences()
			if got := len(all) == 1 && all[0].needsError; got != want {
				t.Errorf("%q: needs an error: got %t, want %t", present, got, want)
			}
		}
	}
}
