package evidence

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/internal/dev/fuzzseed"
)

const (
	slowFsync = `{"level":"warn","ts":"2026-01-01T23:00:00Z","caller":"wal/wal.go:1","msg":"slow fdatasync","took":"2s"}`
	lostLease = `F0101 23:00:00.000000       1 server.go:1] leaderelection lost`
	noCPU     = "0/2 nodes are available: 2 Insufficient cpu."
	nodeYAML  = "apiVersion: v1\nkind: Node\nmetadata:\n  name: %s\nstatus:\n  conditions:\n  - type: Ready\n    status: \"True\"\n"
)

// contents are outputs of different tools, and what must be read from each.
var contents = []struct{ text, want string }{
	{slowFsync + "\n" + slowFsync, "hit etcd-log-slow-fsync x2"},
	{lostLease, "hit le-lost x1"},
	{"# TYPE etcd_server_has_leader gauge\netcd_server_has_leader 1", "metrics # TYPE etcd_server_has_leader gauge etcd_server_has_leader 1"},
	{fmt.Sprintf(nodeYAML, "yaml"), "Node /yaml"},
	{fmt.Sprintf(nodeYAML, "appended"), "Node /appended"},
	{"{\n  \"apiVersion\": \"v1\",\n  \"kind\": \"Node\",\n  \"metadata\": {\n    \"name\": \"json\"\n  }\n}", "Node /json"},
	{"---\n{\n  apiVersion: \"v1\",\n  kind: \"Node\",\n  metadata: {\n    name: \"kyaml\",\n  },\n}", "Node /kyaml"},
	{"NAME    STATUS   ROLES    AGE   VERSION\ntable   Ready    <none>   5d    v1.33.0", "Node /table"},
	{"jobs   3m   Warning   FailedScheduling   pod/row   " + noCPU, "Pod jobs/row"},
	{"Name:  described\nNamespace:  jobs\nNode:  <none>\nEvents:\n  Warning  FailedScheduling  3m  default-scheduler  " + noCPU, "Pod jobs/described"},
	{"https://192.0.2.1:2379, a1, 3.5.7, 12 MB, true, 5, 17", "status a1"},
	{"+--+\n| ID | NAME | PEER ADDRS |\n+--+\n| b2 | m | https://192.0.2.2:2380 |\n+--+", "member b2"},
	{"[+]ping ok\n[-]etcd failed: reason withheld\nreadyz check failed", "health /readyz 500"},
}

type wrapper func(string) string

func eachLine(f wrapper) wrapper {
	return func(text string) string {
		var b strings.Builder
		for line := range strings.Lines(text) {
			b.WriteString(f(strings.TrimSuffix(line, "\n")) + "\n")
		}
		return b.String()
	}
}

func around(before, after string) wrapper { return func(s string) string { return before + s + after } }
func prefix(p string) wrapper             { return eachLine(around(p, "")) }

func quoteJSON(s string) string {
	b, _ := json.Marshal(s)
	return string(b)
}

// layers are applied inside out, at most one wrapper of each.
var layers = [][]wrapper{
	{around("W0101 23:00:00.000000 7 loader.go:1] Config not found\n", ""), around("Defaulted container \"a\" out of: a, b\n", "")},
	{eachLine(around("\x1b[1;32m", "\x1b[0m"))},
	{
		prefix("2026-01-01T23:00:00.5Z "), prefix("2026-01-01T23:00:00Z stdout F "), prefix("[pod/a/b] "), prefix("192.0.2.9: "),
		prefix("Jan 01 23:00:00 cp-1 sh[7]: "), prefix("debug-x7 debug "), prefix("out.txt:3:"),
		eachLine(func(s string) string { return `{"log":` + quoteJSON(s+"\n") + `,"stream":"stdout"}` }),
	},
	{
		around("me@box:~/x$ ./show\n", "me@box:~/x$ \n"), around(`PS C:\> show`+"\n", ""), around("❯ show\n", ""),
		around("[root@box ~]# show | grep 'slow fdatasync'\n", ""), around("box% cat out\n", ""),
	},
	{around("We see:\n```text\n", "```\nAny idea?\n"), around("{code:java}\n", "{code}\n"), around("<pre>\n", "</pre>\n")},
	{prefix("    "), prefix("\t")},
	{prefix("> "), prefix("> > ")},
	{strings.NewReplacer("  ", "\u00a0 ").Replace},
	{strings.NewReplacer("\n", "\r\n").Replace, strings.NewReplacer("\n", "\n\n").Replace},
	{around("\ufeff", "")},
}

// digest lists what was read.
func digest(t *testing.T, e *Evidence) []string {
	t.Helper()
	var out []string
	for _, l := range e.logs {
		for _, h := range l.Hits {
			out = append(out, fmt.Sprintf("hit %s x%d", h.ID, h.Count))
		}
	}
	for _, b := range e.bodies {
		r, err := b.open()
		if err != nil {
			t.Fatal(err)
		}
		text, _ := io.ReadAll(r)
		out = append(out, "metrics "+strings.Join(strings.Fields(string(text)), " "))
	}
	for _, kind := range []string{"Node", "Pod"} {
		for _, o := range e.held("v1", kind) {
			out = append(out, kind+" "+o.GetNamespace()+"/"+o.GetName())
		}
	}
	for _, s := range e.statuses {
		out = append(out, fmt.Sprintf("status %x", s.id))
	}
	for _, m := range e.members {
		out = append(out, fmt.Sprintf("member %x", m.ID))
	}
	for _, r := range e.reports {
		out = append(out, fmt.Sprintf("health %s %d", r.path, r.code))
	}
	for _, s := range e.Left {
		out = append(out, "skipped "+s.Why)
	}
	slices.Sort(out)
	return out
}

// TestAnyWrapperWorksWithAnyContent appends up to three outputs, wraps them in
// random layers, and expects exactly what the outputs hold.
func TestAnyWrapperWorksWithAnyContent(t *testing.T) {
	for seed := range uint64(1500) {
		r := rand.New(rand.NewPCG(seed, 1))
		var chosen []wrapper
		for _, layer := range layers {
			if r.IntN(3) == 0 {
				chosen = append(chosen, layer[r.IntN(len(layer))])
			}
		}
		var file string
		var want []string
		for _, i := range r.Perm(len(contents))[:1+r.IntN(3)] {
			text := contents[i].text + "\n"
			for _, wrap := range chosen {
				text = wrap(text)
			}
			file, want = file+text, append(want, contents[i].want)
		}
		slices.Sort(want)
		f := Bytes("paste", time.Time{}, []byte(file))
		if seed%2 == 0 {
			f = Stream("paste", time.Time{}, iotest.HalfReader(strings.NewReader(file)))
		}
		e, err := New(t.Context(), []File{f}, Options{})
		if err != nil {
			t.Fatalf("seed %d: %v\n%s", seed, err, file)
		}
		if diff := cmp.Diff(want, digest(t, e)); diff != "" {
			t.Fatalf("seed %d (-want +got):\n%s\n%s", seed, diff, file)
		}
	}
}

// TestUnknownWrappers uses wrappers that no code knows by name.
func TestUnknownWrappers(t *testing.T) {
	number := 0
	numbered := eachLine(func(s string) string { number++; return fmt.Sprintf("%6d\t%s", number, s) })
	for name, wrap := range map[string]wrapper{
		"host":         prefix("cp-1: "),
		"host and tab": prefix("cp-1\t"),
		"file":         prefix("out/a.yaml:"),
		"two fields":   prefix("[ops@cp-1] out: "),
		"job":          prefix("build (linux)\tRun the tests\t"),
		"line numbers": numbered,
		"remote command": func(s string) string {
			return "{\n  \"Status\": \"Success\",\n  \"StandardOutputContent\": " + quoteJSON(s) + "\n}\n"
		},
		"Ansible": func(s string) string {
			list, _ := json.Marshal(strings.Split(strings.TrimSpace(s), "\n"))
			return `fatal: [cp-1]: FAILED! => {"msg": "non-zero return code", "stdout": ` + quoteJSON(s) + `, "stdout_lines": ` + string(list) + "}\n"
		},
	} {
		for _, c := range contents {
			if !strings.Contains(c.text, "\n") {
				continue // one line shares its prefix with none
			}
			text := wrap(c.text + "\n")
			if got := digest(t, evidence(t, map[string]string{"x": text, "y": lostLease})); !slices.Equal(got, slices.Sorted(slices.Values([]string{c.want, "hit le-lost x1"}))) {
				t.Errorf("%s: got %q from\n%s", name, got, text)
			}
		}
	}
}

func TestTheScrapesOfTwoHostsStayApart(t *testing.T) {
	e := evidence(t, map[string]string{"x": "cp-1: etcd_server_has_leader 1\nother: etcd_server_has_leader 0\n" +
		"other: etcd_server_is_leader 0\ncp-1: etcd_server_is_leader 1\n"})
	want := []string{"metrics etcd_server_has_leader 0 etcd_server_is_leader 0", "metrics etcd_server_has_leader 1 etcd_server_is_leader 1"}
	if got := digest(t, e); !slices.Equal(got, want) || e.bodies[0].name != "x/cp-1" || e.bodies[1].name != "x/other" {
		t.Errorf("got %q", got)
	}
}

func TestUnsupportedFormsAreNamed(t *testing.T) {
	for text, want := range map[string]string{
		`{"status":"success","data":{"resultType":"vector","result":[]}}`: "Prometheus query",
		`etcd_server_has_leader{job="etcd"} => 1 @[1772618400.1]`:         "Prometheus query",
		"etcd_server_has_leader{job=\"etcd\", pod=\"a\"}\n1":              "Prometheus query",
		"\x00\x00\x00\x00":                "only NUL bytes",
		"\x7fELF\x02\x01\x01\x00\x00\x03": "not text",
	} {
		if _, err := New(t.Context(), []File{Bytes("x", time.Time{}, []byte(text))}, Options{}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", text, err, want)
		}
	}
}

func TestLogExports(t *testing.T) {
	const at = "2024-01-01T23:00:00Z"
	exports := map[string]string{
		"CloudWatch":    `{"events": [` + "\n" + ` {"timestamp": 1704150000000, "message": LINE}], "nextToken": "x"}`,
		"Logs Insights": `{"results":[[{"field":"@timestamp","value":"AT"},{"field":"@message","value":LINE}]],"statistics":{}}`,
		"Cloud Logging": "[\n" + `  {"textPayload": LINE,` + "\n" + `  "timestamp": "AT"}` + "\n]",
		"Event Hubs":    `{"records":[{"time":"AT","properties":{"log":LINE}}]}`,
		"Log Analytics": `{"tables":[{"columns":[{"name":"TimeGenerated"},{"name":"N"},{"name":"Message"}],"rows":[["AT",1,LINE]]}]}`,
		"Loki":          `{"data":{"result":[{"stream":{"pod":"p"},"values":[["1704150000000000000",LINE]]}]}}`,
		"Elasticsearch": `{"hits":{"hits":[{"_source":{"@timestamp":"AT","message":LINE}}]}}`,
		"json-pretty":   "{\n\t\"MESSAGE\" : LINE,\n\t\"__REALTIME_TIMESTAMP\" : \"1704150000000000\"\n}",
		"Datadog CSV":   "Date,CONTENT\nAT,LINE",
		"CSV":           "TIMESTAMP,message\nAT,LINE",
		"Excel CSV":     "\"TimeGenerated [UTC]\";log_s\r\n1/1/2024, 11:00:00.000 PM;LINE\r\n",
	}
	for _, name := range slices.Sorted(maps.Keys(exports)) {
		t.Run(name, func(t *testing.T) {
			e := evidence(t, map[string]string{"x": strings.NewReplacer("LINE", quoteJSON(lostLease), "AT", at).Replace(exports[name])})
			if got := digest(t, e); !slices.Equal(got, []string{"hit le-lost x1"}) || e.At.Format(time.RFC3339) != at {
				t.Errorf("got %q at %s", got, e.At)
			}
		})
	}
}

func TestDamagedInput(t *testing.T) {
	long := strings.Repeat("é", 300<<10)
	for _, c := range []struct {
		name, text string
		want       []string
	}{
		{"an error in prose", "It says leaderelection lost and stops.", []string{"hit le-lost x1"}},
		{"an error in unknown JSON", `{"out": "leaderelection lost"}`, []string{"hit le-lost x1"}},
		{"an error in cut JSON", "{\n \"out\": \"leaderelection lost\",\n",
			[]string{"hit le-lost x1", "skipped in part: invalid JSON: unexpected EOF"}},
		{"an error quoted by a ConfigMap", "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata:\n  a: |\n    " + lostLease, nil},
		{"a scrape appended to itself", "etcd_server_has_leader 1\netcd_server_has_leader 0\n", []string{
			"metrics etcd_server_has_leader 0", "skipped in part: line 2: the same metrics start again; only the last scrape is used"}},
		{"a broken sample", "etcd_server_has_leader 1\na_b{c=\"\n...\nd_e 2\n", []string{
			"metrics etcd_server_has_leader 1 d_e 2", "skipped in part: line 2: not a valid metric sample"}},
		{"a long log line", lostLease + " " + long + "\n" + lostLease, []string{
			"hit le-lost x2", "skipped in part: lines longer than 256 KiB were cut: 1"}},
		{"a long JSON line", `{"apiVersion":"v1","x":"` + long + `","kind":"Node","metadata":{"name":"a"}}` + "\n" + lostLease,
			[]string{"Node /a", "hit le-lost x1"}},
		{"CR alone", strings.ReplaceAll(fmt.Sprintf(nodeYAML, "a"), "\n", "\r"), []string{"Node /a"}},
		{"a Markdown table", "| NAME | STATUS | AGE | VERSION |\n|--|--|--|--|\n| a | Ready | 5d | v1.33.0 |", []string{"Node /a"}},
		{"crictl ps", "CONTAINER CREATED STATE NAME ATTEMPT POD ID\nab 9 seconds ago Exited etcd 14 cd\nef 2 days ago Exited etcd 3 cd",
			[]string{"hit object-status x1"}},
		{"NULs after a power loss", lostLease + "\n" + strings.Repeat("\x00", 4096) + lostLease, []string{"hit le-lost x2"}},
		{"OpenTelemetry", `{"resourceLogs":[{"logRecords":[{"body":{"stringValue":"` + lostLease + `"}},{"body":{"stringValue":"` + lostLease + `"}}]}]}`,
			[]string{"hit le-lost x2"}},
		{"a table as CSV", "NAME,STATUS,ROLES,AGE,VERSION\na,Ready,\"etcd,master\",5d,v1.33.0", []string{"Node /a"}},
		{"the columns of k9s", "│ NAME↑  STATUS  ROLE    TAINTS  VERSION  %CPU  AGE │\n│ a      Ready   <none>  0       v1.33.0  4     5d  │", []string{"Node /a"}},
		{"pods in other columns", "NAME  PF  STATUS  READY  RESTARTS  CPU  AGE\na     ●   Error   0/1    0         0    5d", []string{"hit object-status x1"}},
		{"pods without a column", "NAME  READY  STATUS\na     0/1    Unknown", []string{
			`skipped in part: line 2: 1 of 1 rows of the table "NAME READY STATUS" could not be read; use the default columns of kubectl get, or -o yaml`}},
		{"a bold cell", "NAME STATUS ROLES AGE VERSION\na **NotReady** <none> 5d v1.33.0", []string{"Node /a"}},
		{"two clusters", "$ kubectl --context a get no\na Ready <none> 5d v1.33.0\n$ kubectl --context b get no\nb Ready <none> 5d v1.33.0",
			[]string{"Node /a", "skipped in part: line 4: the output for b was skipped, as the file starts with a; pass one cluster at a time"}},
		{"collapsed spaces", "NAME STATUS ROLES AGE VERSION\na Ready <none> 5d v1.33.0", []string{"Node /a"}},
		{"the scheduler's message alone", "It shows `" + noCPU + "`", []string{"Pod /x:1"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			if diff := cmp.Diff(c.want, digest(t, evidence(t, map[string]string{"x": c.text}))); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

func TestEveryFormOfTheSchedulersMessage(t *testing.T) {
	wrapped := strings.Replace(noCPU, "Insufficient ", "Insufficient\n", 1)
	for _, text := range []string{
		"Warning FailedScheduling 2m default-scheduler " + wrapped,
		"**Warning FailedScheduling 2m " + noCPU + "**",
		"Events:\n 5m\t9s\t22\t{default-scheduler }\t\tWarning\tFailedScheduling\t" + noCPU,
		"LASTSEEN FIRSTSEEN COUNT\n9s 5m 22 web Pod Warning FailedScheduling default-scheduler " + noCPU,
		"- lastProbeTime: null\n  message: '" + strings.Replace(wrapped, "\n", "\n    ", 1) + "'\n  status: 'False'\n  type: PodScheduled",
		`I0101 23:00:00.000000 1 schedule_one.go:1] "Unable to schedule pod; no fit; waiting" err="` + noCPU + `" pod="a/b"`,
	} {
		list, gap := ask(t, evidence(t, map[string]string{"x": text}), "list", "kube:/api/v1/pods?fieldSelector=status.phase%3DPending")
		if !strings.Contains(list, `"message":"`+noCPU+`"`) {
			t.Errorf("%q: got %s, %v", text, list, gap)
		}
	}
}

func TestACutLogIsMarkedTruncated(t *testing.T) {
	r := io.MultiReader(strings.NewReader(strings.Repeat(slowFsync+"\n", 1000)), iotest.ErrReader(io.ErrUnexpectedEOF))
	e, err := New(t.Context(), []File{Stream("etcd.log", time.Time{}, r)}, Options{})
	if err != nil || !e.logs[0].Truncated || e.Left[0].Why != "in part: it breaks off at line 1000: unexpected EOF" {
		t.Errorf("got %+v, %v", e, err)
	}
}

// FuzzText fails on a panic, which New reports as a bug rather than passing it on.
func FuzzText(f *testing.F) {
	fuzzseed.Add(f)
	for i, c := range contents {
		layer := layers[i%len(layers)]
		f.Add(c.text)
		f.Add(layer[0](c.text + "\n"))
	}
	f.Add("time,message\n1,\"a\"\n")
	f.Add("NAME  AVAILABLE  DEGRADED\na     False      True\na 0/1 Error 1 1m\n")
	f.Add("State: Terminated\nMessage: a\nb\nExit Code: 1\nConditions:\nMessage: a\nStatus: False\nType: Ready\n")
	f.Fuzz(func(t *testing.T, text string) {
		for _, s := range evidence(t, map[string]string{"x": text, "m": etcdBody}).Left {
			if strings.HasPrefix(s.Why, "a bug in ktriage") {
				t.Error(s.Why)
			}
		}
	})
}
