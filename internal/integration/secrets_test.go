package integration

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"io"
	"io/fs"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/suite"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/live/machine"
	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/dev/secrettest"
	"github.com/ktriage/ktriage/internal/dev/tier"
	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/publish/exporter"
	"github.com/ktriage/ktriage/internal/report/render"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/ui/console"
)

// carrier is a word of the text around a secret. It shows that the text got as far as the secret could have.
const carrier = "frontier"

// A secretSource is a place where a message can hold a secret.
type secretSource struct {
	name string
	// open plants the message and returns the flags that make ktriage read it.
	open func(t *testing.T, message string) []string
	// shownBy is the command that prints the message: doctor if empty, "capture" if only a
	// capture keeps it, and "none" if ktriage drops it.
	shownBy string
}

func inFile(name string, content func(message string) string) func(*testing.T, string) []string {
	return func(t *testing.T, message string) []string {
		return []string{"--from", filepath.Join(writeTree(t, map[string]string{name: content(message)}), name)}
	}
}

// expand fills in a template: RAW is the message, LINE the message in one line, and JSON the message as a string.
func expand(template string) func(string) string {
	return func(message string) string {
		b, _ := json.Marshal(message)
		line := strings.ReplaceAll(message, "\n", `\n`)
		return strings.NewReplacer("RAW", message, "LINE", line, "JSON", string(b), "QUOTED", strconv.Quote(message)).Replace(template) + "\n"
	}
}

func wrapped(outer string, inner func(string) string) func(string) string {
	return func(message string) string { return expand(outer)(strings.TrimSuffix(inner(message), "\n")) }
}

func podJSON(metadata, spec, status string) string {
	return `{"apiVersion":"v1","kind":"Pod","metadata":{"uid":"1","creationTimestamp":"2026-01-02T02:00:00Z",` + metadata +
		`},"spec":{` + spec + `},"status":{` + status + `}}`
}

const (
	schedulerPod = `"name":"kube-scheduler-cp-1","namespace":"kube-system","labels":{"component":"kube-scheduler","tier":"control-plane"}`
	webPod       = `"name":"web","namespace":"shop"`
)

var klogFatal = expand(`F0102 03:00:00.123000       1 run.go:74] "command failed" err=QUOTED`)

var secretSources = []secretSource{
	{name: "klog", open: inFile("k3s.log", expand(`F0102 03:00:00.123000 1 server.go:217] LINE`))},
	{name: "structured klog", open: inFile("kube-apiserver.log", klogFatal)},
	{name: "multi-line klog", open: inFile("kube-apiserver.log", func(m string) string {
		return "F0102 03:00:00.123000 1 run.go:74] \"command failed\" err=<\n\t" + strings.ReplaceAll(m, "\n", "\n\t") + "\n >\n"
	})},
	{name: "zap", open: inFile("etcd.log", expand(`{"level":"fatal","ts":"2026-01-02T03:00:00.000Z","caller":"etcdmain/etcd.go:204","msg":"discovery failed","error":JSON}`))},
	{name: "capnslog", open: inFile("etcd.log", expand(`2026-01-02 03:00:00.000000 C | etcdmain: LINE`))},
	{name: "logrus in the journal", open: inFile("journal.txt", expand(`Jan 02 03:00:00 s-1 k3s[12]: time="2026-01-02T03:00:00Z" level=fatal msg=QUOTED`))},
	{name: "journal as JSON", open: inFile("journal.json", wrapped(`{"__REALTIME_TIMESTAMP":"1767322800000000","SYSLOG_IDENTIFIER":"kubelet","MESSAGE":JSON}`, klogFatal))},
	{name: "Docker", open: inFile("kube-apiserver.log", wrapped(`{"log":JSON,"stream":"stderr","time":"2026-01-02T03:00:00Z"}`, klogFatal))},
	{name: "split by CRI", open: inFile("kube-apiserver.log", func(m string) string { return splitByCRI(klogFatal(m)) })},
	{name: "kubectl stderr", open: inFile("stderr.txt", expand(`Error from server (InternalError): LINE`))},
	{name: "event table", open: inFile("events.txt", expand("LAST SEEN   TYPE      REASON        OBJECT    MESSAGE\n5s          Warning   FailedMount   pod/web   LINE"))},
	{name: "event", open: inFile("events.json", expand(`{"apiVersion":"v1","kind":"Event","metadata":{"name":"web.1","namespace":"shop"},"type":"Warning",`+
		`"reason":"FailedMount","involvedObject":{"kind":"Pod","namespace":"shop","name":"web"},"lastTimestamp":"2026-01-02T03:00:00Z","message":JSON}`))},
	{name: "node condition", open: inFile("nodes.json", expand(`{"apiVersion":"v1","kind":"Node","metadata":{"name":"w-1","uid":"1"},"status":{"conditions":[`+
		`{"type":"Ready","status":"False","reason":"KubeletNotReady","lastTransitionTime":"2026-01-02T02:00:00Z","lastHeartbeatTime":"2026-01-02T03:00:00Z","message":JSON}]}}`))},
	{name: "APIService condition", shownBy: "capture", open: inFile("api.json", expand(`{"apiVersion":"apiregistration.k8s.io/v1","kind":"APIService","metadata":{"name":"v1.a.example.com","uid":"1"},`+
		`"spec":{"group":"a.example.com","version":"v1","service":{"namespace":"shop","name":"a"}},"status":{"conditions":[`+
		`{"type":"Available","status":"False","reason":"FailedDiscoveryCheck","lastTransitionTime":"2026-01-02T02:00:00Z","message":JSON}]}}`))},
	{name: "termination message", open: inFile("pods.json", wrapped(podJSON(schedulerPod, `"nodeName":"cp-1","containers":[{"name":"kube-scheduler"}]`,
		`"phase":"Running","containerStatuses":[{"name":"kube-scheduler","restartCount":9,"state":{"waiting":{"reason":"CrashLoopBackOff"}},`+
			`"lastState":{"terminated":{"exitCode":1,"reason":"Error","finishedAt":"2026-01-02T03:00:00Z","message":JSON}}}]`), klogFatal))},
	{name: "unschedulable pod", shownBy: "pending", open: inFile("pods.json", expand(podJSON(webPod, `"containers":[{"name":"a"}]`,
		`"phase":"Pending","conditions":[{"type":"PodScheduled","status":"False","reason":"SchedulerError","lastTransitionTime":"2026-01-02T02:00:00Z","message":JSON}]`)))},
	{name: "control-plane flags", shownBy: "capture", open: inFile("pods.json", expand(podJSON(schedulerPod,
		`"nodeName":"cp-1","containers":[{"name":"kube-scheduler","command":["kube-scheduler","--extra",JSON]}]`, `"phase":"Running"`)))},
	{name: "annotation", shownBy: "capture", open: inFile("pods.json", expand(podJSON(schedulerPod+`,"annotations":{"kubernetes.io/config.mirror":JSON}`,
		`"nodeName":"cp-1","containers":[{"name":"kube-scheduler"}]`, `"phase":"Running"`)))},
	{name: "environment", shownBy: "none", open: inFile("pods.json", expand(podJSON(webPod,
		`"containers":[{"name":"a","args":[JSON],"env":[{"name":"A","value":JSON}]}]`, `"phase":"Pending"`)))},
	{name: "audit log", shownBy: "capture", open: inFile("audit.log", expand(`{"kind":"Event","apiVersion":"audit.k8s.io/v1","level":"Request","auditID":"1",`+
		`"stage":"ResponseComplete","requestURI":"/api/v1/pods","verb":"list","user":{"username":JSON},"userAgent":"app/v1","objectRef":{"resource":"pods"},`+
		`"responseStatus":{"code":403,"message":JSON},"requestObject":{"a":JSON},`+
		`"requestReceivedTimestamp":"2026-01-02T03:00:00.000000Z","stageTimestamp":"2026-01-02T03:00:00.100000Z"}`))},
	{name: "API status", open: failingAPI("application/json", expand(`{"kind":"Status","apiVersion":"v1","status":"Failure","code":400,"message":JSON}`))},
	{name: "proxy reply", open: failingAPI("text/plain", expand("RAW"))},
	{name: "node log", open: onNode(func(m string) map[string]string {
		return map[string]string{
			"etc/kubernetes/manifests/kube-scheduler.yaml":                     schedulerManifest(),
			"var/log/pods/kube-system_kube-scheduler-a_1/kube-scheduler/3.log": splitByCRI(klogFatal(m)),
		}
	})},
	{name: "node output of several lines", shownBy: "capture", open: onNode(func(m string) map[string]string {
		const header = "2026-01-02T03:00:00.000000000Z stderr F "
		return map[string]string{
			"etc/kubernetes/manifests/kube-scheduler.yaml":                     schedulerManifest(),
			"var/log/pods/kube-system_kube-scheduler-a_1/kube-scheduler/3.log": header + strings.ReplaceAll(m, "\n", "\n"+header) + "\n",
		}
	})},
	{name: "node syslog", open: onNode(func(m string) map[string]string {
		return map[string]string{
			"var/lib/rancher/k3s/server/tls/.keep": "",
			"var/log/syslog":                       expand(`Jan  2 03:00:00 s-1 k3s[12]: time="2026-01-02T03:00:00Z" level=fatal msg=QUOTED`)(m),
		}
	})},
	{name: "manifest", open: onNode(func(m string) map[string]string {
		return map[string]string{"etc/kubernetes/manifests/kube-scheduler.yaml": schedulerManifest("--extra=" + m), "proc/7/cmdline": "kube-scheduler"}
	})},
	{name: "command line", open: onNode(func(m string) map[string]string {
		return map[string]string{"etc/kubernetes/manifests/kube-scheduler.yaml": schedulerManifest(), "proc/7/cmdline": "kube-scheduler\x00--extra=" + m}
	})},
}

// splitByCRI writes a line in pieces so short that every secret is split.
func splitByCRI(line string) (log string) {
	for piece := range slices.Chunk([]byte(strings.TrimSuffix(line, "\n")), 61) {
		log += "2026-01-02T03:00:00.000000000Z stderr P " + string(piece) + "\n"
	}
	return log + "2026-01-02T03:00:00.000000000Z stderr F \n"
}

func schedulerManifest(args ...string) string {
	command, _ := json.Marshal(append([]string{"kube-scheduler"}, args...))
	return podJSON(`"name":"kube-scheduler","namespace":"kube-system"`, `"containers":[{"name":"kube-scheduler","image":"a","command":`+string(command)+`}]`, "")
}

func failingAPI(media string, body func(string) string) func(*testing.T, string) []string {
	return func(t *testing.T, message string) []string {
		api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Audit-Id", "1") // as an API server does
			w.Header().Set("Content-Type", media)
			w.WriteHeader(http.StatusBadRequest)
			io.WriteString(w, body(message))
		}))
		t.Cleanup(api.Close)
		dir := writeTree(t, map[string]string{"config": `{"apiVersion":"v1","kind":"Config","current-context":"a",` +
			`"contexts":[{"name":"a","context":{"cluster":"a"}}],"clusters":[{"name":"a","cluster":{"server":"` + api.URL + `"}}]}`})
		return []string{"--kubeconfig", filepath.Join(dir, "config"), "--window", "1s", "--max-qps", "10000"}
	}
}

// nodeFiles reads a node's files and processes, and probes none of its ports.
type nodeFiles struct{ *machine.Source }

func (n nodeFiles) Fetch(ctx context.Context, r collectors.Request) (*collectors.Reply, error) {
	if r.URL != host.NodeURL && r.URL != host.TailsURL && r.URL != "log:/signatures" {
		return nil, collectors.Gapf(collectors.NotAsked, "not part of the test")
	}
	return n.Source.Fetch(ctx, r)
}

// onNode takes a capture of a node without the Recorder's redaction, and checks the live report.
func onNode(files func(message string) map[string]string) func(*testing.T, string) []string {
	return func(t *testing.T, message string) []string {
		tree := files(message)
		tree["proc/stat"], tree["proc/1/cmdline"], tree["proc/2/cmdline"] = "btime 1767300000\n", "init", "sh"
		tree["proc/7/stat"] = "7 (a) S 1 2 2 0 -1 4194560 0 0 0 0 0 0 0 0 20 0 1 0 1 0 0\n"
		src := machine.New(machine.Config{Root: writeTree(t, tree), KeepPriority: true}, nil)
		env := run.Env{Console: console.Console{Stderr: io.Discard, Now: time.Now}}
		file := filepath.Join(t.TempDir(), "node.tar.gz")
		origin := &run.Origin{Source: nodeFiles{src}, Name: "node", Node: true, Cost: src.Cost, Timeout: time.Minute}
		if _, err := env.Record(t.Context(), origin, run.Job{Checks: suite.All()}, run.RecordOptions{File: file}); err != nil {
			t.Fatal(err)
		}
		return []string{"--from", file}
	}
}

func writeTree(t *testing.T, files map[string]string) string {
	dir := t.TempDir()
	for name, content := range files {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(content), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func unpacked(t *testing.T, file string) string {
	t.Helper()
	b, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	z, err := gzip.NewReader(bytes.NewReader(b))
	if err != nil {
		t.Fatal(err)
	}
	var all strings.Builder
	for archive := tar.NewReader(z); ; {
		if _, err := archive.Next(); err == io.EOF {
			return all.String()
		} else if _, copyErr := io.Copy(&all, archive); err != nil || copyErr != nil {
			t.Fatal(err, copyErr)
		}
	}
}

// reportAndCapture returns the two documents from which all other output of a diagnosis is made.
func reportAndCapture(t *testing.T, source []string) map[string]string {
	file := filepath.Join(t.TempDir(), "capture.tar.gz")
	_, stdout, stderr := invoke(append([]string{"doctor", "--node=false", "-o", "json", "--record", file}, source...)...)
	if stdout == "" {
		t.Fatal(stderr)
	}
	return map[string]string{"doctor": stdout, "doctor stderr": stderr, "capture": unpacked(t, file)}
}

// everyOutput runs what writes, sends or serves cluster text, and returns the outputs by name.
func everyOutput(t *testing.T, source []string) map[string]string {
	out := reportAndCapture(t, source)
	command := func(name string, args ...string) {
		_, stdout, stderr := invoke(slices.Concat(args, source)...)
		out[name], out[name+" stderr"] = stdout, stderr
	}
	dir := t.TempDir()
	command("pending", "pending")
	command("pending as YAML", "pending", "-o", "yaml")

	posted := make(chan []byte, 1)
	hook := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		b, _ := io.ReadAll(r.Body)
		posted <- b
	}))
	defer hook.Close()
	command("report", "report", "--dir", dir, "--webhook", hook.URL, "--webhook-always")
	if len(posted) == 0 {
		t.Fatalf("the webhook was not called: %s", out["report stderr"])
	}
	out["webhook"] = string(<-posted)
	err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() {
			var b []byte
			b, err = os.ReadFile(path)
			out["directory"] += string(b)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}

	// Decoded without report.Read, which would redact it again.
	rep := new(report.Report)
	if err := json.Unmarshal([]byte(out["doctor"]), rep); err != nil {
		t.Fatal(err)
	}
	for _, format := range render.Formats() {
		var b strings.Builder
		if err := render.Render(&b, format, rep, render.Options{Verbose: true, Advice: true}); err != nil {
			t.Fatal(err)
		}
		out[format] = b.String()
	}
	server := exporter.New(time.Now, time.Minute, time.Minute)
	server.Ended(rep, nil)
	for _, route := range []string{"/", "/report.json", "/metrics", "/healthz", "/readyz"} {
		w := httptest.NewRecorder()
		server.ServeHTTP(w, httptest.NewRequest(http.MethodGet, route, nil))
		out["serve "+route] = w.Body.String()
	}
	return out
}

// TestNoSecretReachesAnyOutput plants secrets in every kind of source. A message has several,
// at random distances from its ends, so that some lie where a long message is cut.
func TestNoSecretReachesAnyOutput(t *testing.T) {
	t.Parallel()
	const perMessage = 6
	for n, source := range secretSources {
		t.Run(source.name, func(t *testing.T) {
			t.Parallel()
			r := rand.New(rand.NewPCG(uint64(n), 1))
			all := secrettest.All(r)
			r.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
			outputs := everyOutput // for the first message
			if !tier.Has(tier.Slow) {
				all = all[:perMessage]
				if n%4 != 0 {
					outputs = reportAndCapture
				}
			}
			for planted := range slices.Chunk(all, perMessage) {
				message := "cannot reach " + carrier
				for _, p := range planted {
					message += strings.Repeat(" and", r.IntN(20)) + " (with " + p.Text + " )"
				}
				message += " near " + carrier
				out := outputs(t, source.open(t, message))
				outputs = reportAndCapture
				for name, text := range out {
					if part := secrettest.Leak(text, planted...); part != "" {
						t.Errorf("%s holds %q of %s", name, part, message)
					}
				}
				carriers := map[string][]string{
					"":        {"doctor", "capture", "directory", "text", "yaml", "html", "serve /", "serve /report.json"},
					"pending": {"pending", "pending as YAML", "capture"},
					"capture": {"capture"},
				}[source.shownBy]
				for _, name := range carriers {
					if text, ok := out[name]; ok && !strings.Contains(text, carrier) {
						t.Fatalf("%s lacks the message, so nothing is tested: %s", name, message)
					}
				}
			}
		})
	}
}

// A word that is not known to be harmless is masked wherever another program's text is quoted. Flags, annotations and user names are no such text.
func TestNoUnknownWordIsQuoted(t *testing.T) {
	t.Parallel()
	planted := secrettest.Planted{Secret: "marmalade"}
	for _, source := range secretSources {
		if slices.Contains([]string{"control-plane flags", "manifest", "command line", "annotation", "audit log"}, source.name) {
			continue
		}
		t.Run(source.name, func(t *testing.T) {
			t.Parallel()
			for name, text := range reportAndCapture(t, source.open(t, "cannot reach "+carrier+" with "+planted.Secret)) {
				if part := secrettest.Leak(text, planted); part != "" {
					t.Errorf("%s holds %q", name, part)
				}
			}
		})
	}
}

func TestAFatalLineIsQuotedInReportsWithoutItsPassword(t *testing.T) {
	t.Parallel()
	p := secrettest.All(rand.New(rand.NewPCG(1, 2)))[0]
	out := everyOutput(t, secretSources[0].open(t, carrier+" "+p.Text))
	for _, name := range []string{"text", "json", "yaml", "html", "markdown", "junit", "sarif", "github", "directory", "capture"} {
		if secrettest.Leak(out[name], p) != "" || !strings.Contains(out[name], carrier) || !strings.Contains(out[name], "redacted-password") {
			t.Errorf("%s:\n%.2000s", name, out[name])
		}
	}
	if sent := out["webhook"]; secrettest.Leak(sent, p) != "" || strings.Contains(sent, carrier) {
		t.Errorf("the webhook gets the line:\n%.2000s", sent)
	}
}

func TestANodeCaptureKeepsNoBareArgument(t *testing.T) {
	t.Parallel()
	const unrecognisable = "correcthorsebattery"
	for cmdline, want := range map[string]string{
		"/usr/bin/k0s|controller|--enable-worker|" + unrecognisable:                           `"args":["/usr/bin/k0s","controller"]`,
		"k3s server|-t|" + unrecognisable + "|--kube-apiserver-arg|audit-log-path=/var/log/a": `"args":["k3s","server","--kube-apiserver-arg=audit-log-path=/var/log/a"]`,
		"kubelet|--config|/c|" + unrecognisable + "|--v=2|" + unrecognisable:                  `"args":["kubelet","--config","/c","--v=2"]`,
	} {
		source := onNode(func(string) map[string]string {
			return map[string]string{"proc/7/cmdline": strings.ReplaceAll(cmdline, "|", "\x00")}
		})(t, "")
		if got := unpacked(t, source[1]); strings.Contains(got, unrecognisable) || !strings.Contains(got, want) {
			t.Errorf("%s: want %s in %.2000s", cmdline, want, got)
		}
	}
}

func TestAReportOfAnOlderVersionIsRedactedWhenRead(t *testing.T) {
	t.Parallel()
	_, saved, _ := invoke(append([]string{"doctor", "-o", "json"}, secretSources[0].open(t, carrier+" HERE")...)...)
	planted, message := secrettest.All(rand.New(rand.NewPCG(1, 3))), ""
	for _, p := range planted {
		message += "(with " + p.Text + " ) "
	}
	dir := writeTree(t, map[string]string{"old.json": strings.ReplaceAll(saved, "HERE", strings.Trim(strconv.Quote(message), `"`))})
	_, got, stderr := invoke("render", filepath.Join(dir, "old.json"), "-o", "json")
	if part := secrettest.Leak(got, planted...); part != "" || !strings.Contains(got, carrier) {
		t.Errorf("leaked %q: %s%.1000s", part, stderr, got)
	}
}

// A saved report is redacted as a whole when it is read, so ktriage's own commands must not look like secrets.
func TestRedactionLeavesSuggestedCommandsAlone(t *testing.T) {
	t.Parallel()
	var texts []string
	for _, c := range suite.All() {
		texts = append(texts, c.Title, c.Doc)
		for _, r := range c.Remedies {
			texts = append(texts, r.Title, r.Command)
		}
	}
	for _, c := range interpret.Checks() {
		for _, e := range c.Entries {
			for _, r := range slices.Concat(c.Remedies, e.Remedies) {
				texts = append(texts, r.Title, r.Command)
			}
		}
	}
	for _, text := range texts {
		for line := range strings.Lines(text) {
			if got := redact.Text(line); got != line {
				t.Errorf("\n got %s\nwant %s", got, line)
			}
		}
	}
}

func TestACommandThatWouldHoldASecretIsLeftOut(t *testing.T) {
	t.Parallel()
	check := &checks.Check{ID: "a", Run: func(p *checks.Pass) {
		p.Warn(collectors.Target{Name: "u:changeme@db:5432"}, "password=changeme").
			Remedy(checks.Remedy{Command: "psql postgres://u:changeme@db"}, checks.Remedy{Command: "ping db"})
	}}
	f := checks.Run(&collectors.Snapshot{}, []*checks.Check{check})[0]
	if f.Target.Name != "u:redacted-password@db:5432" || f.Summary != "password=redacted-password" || len(f.Remedies) != 1 || f.Remedies[0].Command != "ping db" {
		t.Errorf("%+v", f)
	}
}
