package etcd

import (
	"testing"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
)

func TestTheVersionsSelectHowCorruptionChecksAreEnabled(t *testing.T) {
	for name, tt := range map[string]struct {
		versions []string
		want     string
	}{
		"3.6":               {[]string{"3.6.0", "3.6.5"}, enableByGates.Command},
		"3.5":               {[]string{"3.5.5", "3.5.21"}, enableByFlags.Command},
		"before 3.5.5":      {[]string{"3.5.4"}, ""},
		"during an upgrade": {[]string{"3.5.21", "3.6.5"}, ""},
		"one is unknown":    {[]string{"3.6.5", ""}, ""},
		"none was read":     {nil, ""},
	} {
		var members []collectors.Answer[etcd.Running]
		for _, v := range tt.versions {
			members = append(members, collectors.Answer[etcd.Running]{Value: etcd.Running{Version: v}})
		}
		r, isKnown := enableFor(members)
		if isKnown != (tt.want != "") || (isKnown && (r.Command != tt.want || r.If != "")) {
			t.Errorf("%s: got %+v, %t", name, r, isKnown)
		}
	}
}
