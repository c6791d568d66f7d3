package phrase

import "testing"

func TestExplainWritesOneColon(t *testing.T) {
	for _, c := range []struct{ what, why, want string }{
		{"cannot start", "the disk is full", "cannot start: the disk is full"},
		{"etcd is unreachable", "refused by a:1: it is down", "etcd is unreachable: refused by a:1 (it is down)"},
		{"reads fail: etcd is slow", "timeout", "reads fail (etcd is slow): timeout"},
		{"exited", "etcd is unreachable: refused (it is down)", "exited: etcd is unreachable (refused; it is down)"},
		{"exited", "etcd is unreachable: refused: it is down", "exited: etcd is unreachable (refused; it is down)"},
		{"exited", "slow datastore (kine): slow disk", "exited: slow datastore (kine; slow disk)"},
		{"skipped (policy: Ignore)", `taint {a: b} on "c: d"`, `skipped (policy: Ignore): taint {a: b} on "c: d"`},
	} {
		if got := Explain(c.what, c.why); got != c.want {
			t.Errorf("got  %s\nwant %s", got, c.want)
		}
	}
}

func TestEssence(t *testing.T) {
	for _, c := range []struct{ name, message, want string }{
		{"only failed checks stay", `("[+]ping ok\n[-]etcd failed: reason withheld\n[+]a/b-c ok\nreadyz check failed")`, `("[-]etcd failed: reason withheld\nreadyz check failed")`},
		{"a check that was cut goes", "[-]kms failed [+]a ok…]b/c ok [+]d ok healthz check failed", "[-]kms failed healthz check failed"},
		{"excluded checks go", "[+]etcd excluded: ok\n[-]log failed", "[-]log failed"},
		{"a list without a failure stays", "[+]ping ok [+]log ok", "[+]ping ok [+]log ok"},
		{
			"a trace keeps its key",
			`Trace[7]: "List etcd3" key:/pods/a,resourceVersion:,limit:0,continue: (02-Jan-2026 03:04:01.184) (total time: 4200ms):`,
			`Trace[7]: "List etcd3" key:/pods/a (total time: 4200ms)`,
		},
		{
			"a trace keeps its client",
			`Trace[7]: "Get" accept:application/json, */*,client:10.0.0.1,url:/api,user-agent:a/v1 (linux/amd64) (total time: 900ms):`,
			`Trace[7]: "Get" client:10.0.0.1 url:/api user-agent:a/v1 (total time: 900ms)`,
		},
	} {
		if got := Essence(c.message); got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", c.name, got, c.want)
		}
	}
}
