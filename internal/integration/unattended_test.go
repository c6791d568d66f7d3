package integration

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"sigs.k8s.io/yaml"

	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/publish/deliver"
)

// plantedWord looks like no secret, so that only the way in which messages are made keeps it out of them.
const plantedWord = "marmalade"

// plantedInputs have WORD in each kind of free text. The objects are written as YAML, and then converted.
var plantedInputs = map[string]string{
	"kube-apiserver.log": `E0102 11:59:50.000000       1 run.go:72] "command failed" err="open /etc/WORD/WORD.yaml: no such file or directory"` + "\n",
	"kube-scheduler.log": `E0102 11:59:50.000000       1 run.go:72] "command failed" err="invalid argument \"WORD\" for \"--v\" flag: strconv.ParseInt: parsing \"WORD\": invalid syntax"` + "\n",
	"error.txt": `Error from server (InternalError): Internal error occurred: failed calling webhook "guard.example.com": failed to call webhook: ` +
		`Post "https://WORD.example.com/WORD?timeout=10s": WORD: connection refused` + "\n",
	"events.json": `{apiVersion: v1, kind: Event, metadata: {name: web.1, namespace: kube-system}, type: Warning, reason: FailedCreatePodSandBox, count: 40,
  involvedObject: {kind: Pod, namespace: kube-system, name: coredns-1}, source: {component: kubelet, host: w-1},
  firstTimestamp: "2026-01-02T11:00:00Z", lastTimestamp: "2026-01-02T11:59:50Z",
  message: 'Failed to create pod sandbox: rpc error: code = Unknown desc = failed to setup network for sandbox "1": plugin type="calico" failed (add): WORD'}`,
	"nodes.json": `{apiVersion: v1, kind: Node, metadata: {name: w-1, creationTimestamp: "2026-01-01T00:00:00Z"}, status: {conditions: [
  {type: Ready, status: "False", reason: WORD, message: "WORD is down", lastHeartbeatTime: "2026-01-02T11:59:50Z", lastTransitionTime: "2026-01-02T11:00:00Z"}]}}`,
	"pods.json": `{apiVersion: v1, kind: Pod,
  metadata: {name: kube-apiserver-cp-1, namespace: kube-system, labels: {component: kube-apiserver, tier: control-plane}, creationTimestamp: "2026-01-02T11:00:00Z"},
  spec: {nodeName: cp-1, containers: [{name: kube-apiserver, image: "registry.k8s.io/kube-apiserver:v1.34.1",
    command: [kube-apiserver, "--etcd-servers=https://WORD:2379", --authorization-mode=WORD, --tls-cert-file=/WORD/WORD.crt]}]},
  status: {phase: Running, conditions: [{type: Ready, status: "False", message: WORD}], containerStatuses: [{name: kube-apiserver, ready: false, restartCount: 9,
    state: {waiting: {reason: CrashLoopBackOff, message: WORD}},
    lastState: {terminated: {exitCode: 1, reason: Error, message: "Error: WORD", finishedAt: "2026-01-02T11:59:00Z"}}}]}}`,
}

func TestNoFreeTextIsSentUnattended(t *testing.T) {
	t.Parallel()
	for name, content := range plantedInputs {
		var mu sync.Mutex
		sent := map[string]string{}
		receiver := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body)
			mu.Lock()
			defer mu.Unlock()
			sent[filepath.Base(r.URL.Path)] += string(body)
			w.Header().Set("Content-Type", "application/json")
			fmt.Fprint(w, `{"resources": [{"name": "clusterreports"}]}`)
		}))
		file := filepath.Join(t.TempDir(), name)
		input := []byte(strings.ReplaceAll(content, "WORD", plantedWord))
		if filepath.Ext(name) == ".json" {
			var err error
			if input, err = yaml.YAMLToJSON(input); err != nil {
				t.Fatal(err)
			}
		}
		if err := os.WriteFile(file, input, 0o600); err != nil {
			t.Fatal(err)
		}
		_, _, stderr := invoke("report", "--from", file, "--at", "2026-01-02T12:00:00Z", "--dir", t.TempDir(),
			"--server", receiver.URL, "--events", "--openreports", "--webhook", receiver.URL+"/hook")
		receiver.Close()
		for place, want := range map[string]string{"hook": "NEW (", "events": "ControlPlaneProblem", deliver.ReportName: "full report: ktriage doctor"} {
			if !strings.Contains(sent[place], want) || strings.Contains(sent[place], plantedWord) {
				t.Errorf("%s: want %q and no %q in %s:\n%.2000s\n%s", name, want, plantedWord, place, sent[place], stderr)
			}
		}
	}
}

// typedFields are the keys of a report whose strings are ktriage's constants, IDs, times, and names of objects.
var typedFields = strings.Fields(`id check component components target status from to state impact work condition confidence reason unit
	kind program node namespace name server fixCommand`)

// plant adds the word to every other string of a decoded report. No redaction follows.
func plant(key string, value any) any {
	switch v := value.(type) {
	case map[string]any:
		for k := range v {
			if k != "identity" && k != "setup" && k != "observed" && k != "victims" {
				v[k] = plant(k, v[k])
			}
		}
	case []any:
		for i := range v {
			v[i] = plant(key, v[i])
		}
	case string:
		if _, err := time.Parse(time.RFC3339, v); err != nil && !slices.Contains(typedFields, key) {
			return v + " " + plantedWord
		}
	}
	return value
}

func TestMessagesReadOnlyTypedFieldsOfAReport(t *testing.T) {
	t.Parallel()
	for _, capture := range []string{"etcd-nospace", "webhook-too-slow", "pending-cordoned", "node/node-etcd-cert-expired"} {
		_, stdout, _ := invoke("doctor", "--from", recordingsDir+capture+".tar.gz", "-o", "json")
		var document map[string]any
		if err := json.Unmarshal([]byte(stdout), &document); err != nil {
			t.Fatal(err)
		}
		for _, part := range []string{"problems", "ended", "findings", "functions", "sources"} {
			document[part] = plant(part, document[part])
		}
		planted, _ := json.Marshal(document)
		broken := new(report.Report)
		if err := json.Unmarshal(planted, broken); err != nil || !strings.Contains(broken.Problems[0].Summary, plantedWord) {
			t.Fatalf("%s: the word was not planted: %v", capture, err)
		}
		empty := &report.Report{Cluster: broken.Cluster, StartedAt: broken.StartedAt.Add(time.Minute)}
		var before *report.Report
		for _, r := range []*report.Report{broken, empty} {
			u := deliver.Track(r, before)
			messages, err := json.Marshal([]any{deliver.ForWebhook(r, before, u), deliver.Events(r, u, r.StartedAt), deliver.ForReports(deliver.ReportAPIs[0], r)})
			if i := strings.Index(string(messages), plantedWord); err != nil || u.IsEmpty() || i >= 0 {
				t.Errorf("%s: %v: %s", capture, err, messages[max(0, i-300):max(0, i)])
			}
			before = r
		}
	}
}
