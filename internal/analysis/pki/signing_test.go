package pki

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/pki/pkitest"
)

// A signer is the ServiceAccount keys of a node, by the names of the keys.
type signer struct {
	signs, trusts, copied, tokens string
	hasOwnCA, runs                bool
}

func TestPlanTrust(t *testing.T) {
	cluster := pkitest.NewCluster(installed)
	public, names := map[rune]string{}, map[string]string{}
	for _, name := range "abc" {
		public[name] = JoinKeys(PublicKeysIn([]byte(pkitest.NewCA("key", installed).Key)))
		names[host.KeyIDs([]byte(public[name]))[0]] = string(name)
	}
	keys := func(list string) (text string) {
		for _, name := range list {
			text += public[name]
		}
		return text
	}
	usual := signer{signs: "a", trusts: "a", tokens: "a"}
	for name, test := range map[string]struct {
		nodes []signer
		want  string
	}{
		"all nodes have the same pair":                           {[]signer{usual, usual}, ""},
		"one node has a pair of its own":                         {[]signer{usual, usual, {signs: "b", trusts: "b"}}, "a from cp-1, b from cp-3: cp-1 cp-2 cp-3, old"},
		"one node has been repaired":                             {[]signer{{signs: "a", trusts: "ab"}, {signs: "b", trusts: "b"}}, "a from cp-1: cp-2, old"},
		"sa.pub is empty":                                        {[]signer{{signs: "a"}}, "a from cp-1: cp-1"},
		"the API server has the only copy of sa.pub":             {[]signer{{signs: "a", runs: true}}, ""},
		"the API server may have the only copy of a token's key": {[]signer{{signs: "a", trusts: "b", tokens: "c", runs: true}}, ""},
		"a copy has the key of a pod's token":                    {[]signer{{signs: "b", trusts: "b", copied: "a", tokens: "a"}}, "a from cp-1: cp-1, old"},
		"no token needs the key of a copy":                       {[]signer{{signs: "b", trusts: "b", copied: "a", tokens: "b"}}, ""},
		"most tokens have followed a rotation":                   {[]signer{{signs: "b", trusts: "b", copied: "a", tokens: "abb"}}, ""},
		"a lost sa.pub gets the second key of the other nodes":   {[]signer{{signs: "a", trusts: "ab"}, {signs: "a"}}, "a from cp-1, b from cp-1: cp-2"},
		"a retired key stays on its own node":                    {[]signer{{signs: "a", trusts: "ab"}, usual}, ""},
		"a node has become a separate cluster":                   {[]signer{usual, {signs: "b", trusts: "b", hasOwnCA: true}}, ""},
	} {
		var nodes []*Node
		for i, s := range test.nodes {
			m := newMachine(cluster, i+1)
			if s.hasOwnCA {
				m = newMachine(pkitest.NewCluster(installed), i+1)
			}
			n := m.node()
			n.named.Named = append(n.named.Named,
				host.File{Role: host.APIServer, Flag: "service-account-key-file", Path: dir + "sa.pub"},
				host.File{Role: host.APIServer, Flag: "service-account-signing-key-file", Path: dir + "sa.key"})
			n.named.SigningKeys = []host.File{
				{Path: dir + "sa.pub", PublicKeys: keys(s.trusts)}, {Path: dir + "sa.key", PublicKeys: keys(s.signs)}, {Path: "/root/sa.pub", PublicKeys: keys(s.copied)},
			}
			if s.runs {
				n.Processes = []host.Process{{Role: host.APIServer, Started: installed}}
			}
			n.Tokens.Pods = map[string]int{}
			for _, id := range host.KeyIDs([]byte(keys(s.tokens))) {
				n.Tokens.Pods[id]++
			}
			nodes = append(nodes, n)
		}
		var got string
		if trust, found := PlanTrust(nodes); found {
			var added []string
			for _, key := range trust.Keys {
				added = append(added, fmt.Sprintf("%s from %s", names[key.ID], key.Node))
			}
			got = strings.Join(added, ", ") + ":"
			for _, n := range trust.Nodes {
				got += " " + n.Name
			}
			if trust.Edit().Revert.AddsOldKey {
				got += ", old"
			}
		}
		if got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}
