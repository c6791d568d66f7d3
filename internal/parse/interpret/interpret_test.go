package interpret

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/dev/fuzzseed"
)

const header = "E0102 03:04:05.000000       1 a.go:1] "

func TestHeadlines(t *testing.T) {
	for text, want := range map[string]string{
		header + `"command failed" err="failed to parse kubelet flag: unknown flag: --old"`: `unknown flag --old: ` +
			`mistyped, or removed in this version: "command failed: failed to parse kubelet flag: unknown flag: --old"`,
		`{"level":"fatal","ts":"2026-01-02T03:04:05Z","msg":"gave up","error":"the \"moon\" is full","stacktrace":"x"}`: `` +
			`a fatal error occurred that ktriage does not recognize: "gave up: the "moon" is full"`,
		header + strings.Repeat("some long outer context ", 9) + ": rpc error: code = Unknown desc = too many open files": `` +
			`file descriptor or inotify limit reached: "too many open files"`,
		header + "context deadline exceeded":                        "",
		"I" + header[1:] + "open /etc/a: no such file or directory": "",
	} {
		if r, _ := Message("", text); r.Headline() != want {
			t.Errorf("%s\n got %s\nwant %s", text, r.Headline(), want)
		}
	}
}

func TestAnyErrorExplainsAnyOperation(t *testing.T) {
	for outer, what := range map[string]string{
		`failed calling webhook "a.example"`:                   "webhook a.example",
		`conversion webhook for a.example/v1, Kind=Box failed`: "Kind=Box",
		`health check for peer 2f could not connect`:           "member 2f",
		`error retrieving resource lock a/b`:                   "lease",
	} {
		for inner, why := range map[string]string{
			"dial tcp 10.0.0.7:9443: connect: no route to host": "no route to 10.0.0.7:9443",
			"lookup db.example on 10.0.0.53:53: no such host":   "db.example does not resolve",
			"x509: certificate is valid for a, b, not C.svc":    "host C.svc",
		} {
			chain := outer + `: Post "https://x/": ` + inner
			for _, text := range []string{chain, fmt.Sprintf(`%s"Failed" err=%q pod="a/b"`, header, chain)} {
				r, _ := Message("", text)
				if !strings.Contains(r.Diagnosis, what) || !strings.Contains(r.Diagnosis, why) || !strings.HasSuffix(r.Quote, inner) {
					t.Errorf("%s\ngot %s, want %q and %q", text, r.Headline(), what, why)
				}
			}
		}
	}
}

func TestExit(t *testing.T) {
	survived := header + "open /etc/a: no such file or directory"
	for want, lines := range map[string][]string{
		"unclassified-fatal": {survived, "panic: new trouble", "goroutine 1 [running]:"},
		"bbolt-corrupt":      {"panic: assertion failed: Page expected to be: 3, but self identifies as 9"},
		"file-missing":       {"exec /usr/bin/kube-apiserver: no such file or directory"},
		"le-lost":            {header + "x509: certificate has expired", "F" + header[1:] + "leaderelection lost"},
		"apiserver-log-etcd-dial": {
			`W0102 03:04:00.000000       1 a.go:1] grpc: addrConn.createTransport failed to connect to {Addr: "127.0.0.1:2379"}. Err: connection refused`,
			`F0102 03:04:05.000000       1 instance.go:1] Error creating leases: error creating storage factory: context deadline exceeded`,
		},
		"encryption-key": {header + "no matching prefix found"},
		"unknown-flag":   {"flag provided but not defined: -typo", "Usage:", "  a", "  b", "  c", "  d", "  e"},
		"":               {survived, "a", "b", "c", "d", "e"},
	} {
		if r, ok := Exit("", lines); ok != (want != "") || ok && r.Entry.ID != want {
			t.Errorf("%q: got %q, want entry %q", lines, r.Headline(), want)
		}
	}
}

func TestOnlyAFatalLineAtTheEndExplainsAnExit(t *testing.T) {
	const later = "I0102 03:09:00.000000       1 a.go:1] serving"
	for name, lines := range map[string][]string{
		"an error that it survived": {header + "open /etc/a: no such file or directory", "I" + header[1:] + "serving"},
		"the end of an earlier run": {"F" + header[1:] + "unknown flag: --typo", later},
	} {
		if r, ok := Exit(APIServer, lines); ok {
			t.Errorf("%s: got %q, want no reason", name, r.Headline())
		}
	}
}

func TestPrecision(t *testing.T) {
	fatal := "F" + header[1:]
	for text, want := range map[string]condition.Precision{
		header + `Failed to pull image "a"`:                                              condition.Restates,
		fatal + "something new":                                                          condition.GivesReason,
		header + "open /etc/a: no such file or directory":                                condition.GivesReason,
		fatal + "open /etc/a: no such file or directory":                                 condition.NamesCause,
		fatal + "invalid configuration: something new":                                   condition.GivesReason,
		header + "pull access denied for a, repository does not exist":                   condition.Suggests,
		header + "x509: certificate has expired":                                         condition.NamesCause,
		fatal + `configmaps "a" is forbidden: User "b" cannot get resource "configmaps"`: condition.Suggests,
	} {
		if r, _ := Message("", text); r.Entry == nil || r.Precision() != want {
			t.Errorf("%s: got %q, want precision %d", text, r.Headline(), want)
		}
	}
}

func TestResource(t *testing.T) {
	for text, want := range map[string]string{
		`x is forbidden: User \"a\" cannot update resource \"pods/status\" in API group`: "pods/status",
		`Failed to update lock: admission webhook "a" denied the request`:                "leases",
		`err="endpointslices.discovery.k8s.io \"a\" is forbidden: exceeded quota"`:       "endpointslices",
		`running Bind plugin "DefaultBinder": pods "a" is forbidden: denied`:             "pods/binding",
		`admission webhook "a" denied the request`:                                       "",
	} {
		if got := Resource(text); got != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}

func TestOnlyPlainEntitiesReachCommands(t *testing.T) {
	for path, want := range map[string]bool{"/etc/a.conf": true, "": false, "/a;b": false, "/$(a)": false, "-r": false, "/{node}": false} {
		if r, ok := (Remedy{Command: "ls <path>"}).Fill(map[string]string{"path": path}); ok != want || ok && r.Command != "ls "+path {
			t.Errorf("%q: got %q, %t", path, r.Command, ok)
		}
	}
}

func TestEmitterNamed(t *testing.T) {
	for name, want := range map[string]Emitter{
		"etcd-outage/kubelet.log": Kubelet, "kube-system_etcd-cp-1_0f/etcd/0.log": Etcd, "etcd1.txt": Etcd, "etcdctl.txt": "etcdctl",
		"rke2-server.service": K3s, "etcd/etcd-operator/0.log": "", "terminal.txt": "",
	} {
		if got := EmitterNamed(name); got != want {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}

func randomText(r *rand.Rand, alphabet string, n int) string {
	b := make([]byte, n)
	for i := range b {
		b[i] = alphabet[r.IntN(len(alphabet))]
	}
	return string(b)
}

func TestPrefilterAgreesWithContains(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	var literals []literal
	for id := range 200 {
		literals = append(literals, literal{text: randomText(r, "az [", minLiteral+r.IntN(10)), id: id})
	}
	f := newPrefilter(literals)
	for range 2000 {
		noise := func() string { return randomText(r, "azAZ [{@", r.IntN(12)) }
		text := noise() + strings.ToUpper(literals[r.IntN(len(literals))].text) + noise()
		lower := strings.ToLower(text)
		var want []int
		for _, l := range literals {
			if strings.Contains(lower, l.text) {
				want = append(want, l.id)
			}
		}
		if got := f.find(text, nil); !slices.Equal(got, want) || lowerASCII("É"+text) != "É"+lower {
			t.Fatalf("%q: got %v, want %v; lowered to %q", text, got, want, lowerASCII("É"+text))
		}
	}
}

// BenchmarkPrefilter shows that the cost per byte does not follow the catalogue's size.
func BenchmarkPrefilter(b *testing.B) {
	const letters = "abcdefghijklmnopqrstuvwxyz "
	r := rand.New(rand.NewPCG(1, 2))
	text := randomText(r, letters, 1<<20)
	for _, n := range []int{50, 500, 5000} {
		var literals []literal
		for id := range n {
			literals = append(literals, literal{text: randomText(r, letters, 20), id: id})
		}
		f := newPrefilter(literals)
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			b.SetBytes(int64(len(text)))
			for b.Loop() {
				f.find(text, nil)
			}
		})
	}
}

func FuzzMessage(f *testing.F) {
	fuzzseed.Add(f)
	for _, c := range Checks() {
		f.Add(c.Entries[0].Yes[0])
	}
	f.Fuzz(func(t *testing.T, text string) {
		r, ok := Message("", "panic: x\n"+text)
		if !ok || !utf8.ValidString(r.Headline()) || len(r.Quote) > maxQuote+len("…") || len(r.Remedies()) == 0 {
			t.Errorf("got %q, %t", r.Headline(), ok)
		}
	})
}

func TestExitLooksPastAnUnclassifiedLastLine(t *testing.T) {
	r, ok := Exit(Etcd, []string{
		`{"level":"warn","ts":"2026-01-02T03:04:05Z","msg":"data-dir used by this member must be removed"}`,
		`{"level":"fatal","ts":"2026-01-02T03:04:05Z","msg":"listener failed","error":"server is stopping"}`,
	})
	if !ok || r.Entry.ID != "etcd-log-removed" {
		t.Errorf("got %q, want the removal", r.Headline())
	}
}
