package offline

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"io"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/logs"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/evidence"
	"github.com/ktriage/ktriage/collectors/offline"
)

// body would be a finding if it were searched.
const body = "s3cret etcdserver: mvcc: database space exceeded"

// traffic is a number of equal requests in each minute. A # in name is a serial number.
type traffic struct {
	user, verb, resource, sub, name, stage, annotations string
	perMinute, minutes, start, code, padding            int
	took                                                time.Duration
}

func (x traffic) events() (out []string) {
	for i := range x.perMinute * max(1, x.minutes) {
		at := time.Date(2026, 3, 1, 10, x.start, 0, 0, time.UTC).Add(time.Duration(i) * time.Minute / time.Duration(x.perMinute))
		out = append(out, fmt.Sprintf(`{"kind":"Event","apiVersion":"audit.k8s.io/v1","level":"Request","auditID":"%08x-%027d",`+
			`"stage":%q,"requestURI":"/api/v1/namespaces/shop/%s?timeout=5s","verb":%q,"user":{"username":%q,`+
			`"groups":["system:authenticated"]},"sourceIPs":["10.0.0.7"],"userAgent":"app/v1.2.3 (linux/amd64)",`+
			`"objectRef":{"resource":%q,"namespace":"shop","name":%q,"apiVersion":"v1","subresource":%q},`+
			`"responseStatus":{"metadata":{},"code":%d,"message":%q},"requestObject":{"message":%q},`+
			`"requestReceivedTimestamp":%q,"stageTimestamp":%q,"annotations":{%s}}`,
			crc32.ChecksumIEEE(fmt.Append(nil, x)), i, cmp.Or(x.stage, "ResponseComplete"), x.resource, x.verb, x.user, x.resource,
			strings.ReplaceAll(x.name, "#", strconv.Itoa(i)), x.sub, cmp.Or(x.code, 200),
			map[int]string{429: "Too many requests, please try again later."}[x.code], body+strings.Repeat("x", x.padding),
			at.Add(-x.took).Format(time.RFC3339Nano), at.Format(time.RFC3339Nano), x.annotations))
	}
	return out
}

func logOf(all ...traffic) (text string) {
	for _, x := range all {
		text += strings.Join(x.events(), "\n") + "\n"
	}
	return text
}

func read(t testing.TB, text string) *evidence.Evidence {
	e, err := evidence.New(t.Context(), []evidence.File{evidence.Bytes("a.log", time.Time{}, []byte(text))}, evidence.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return e
}

// findings returns this package's advice and warnings, and those log findings that are problems.
func findings(t *testing.T, text string) string {
	e, cs := read(t, text), append(append([]*checks.Check{}, All...), logs.All()...)
	for _, url := range []string{offline.URL, "log:/signatures"} {
		r, err := e.Fetch(t.Context(), collectors.Request{Verb: collectors.Get, URL: url})
		if err != nil {
			t.Fatal(err)
		}
		kept, _ := io.ReadAll(r.Body)
		if bytes.Contains(kept, []byte("s3cret")) || bytes.Contains(kept, []byte("BODY-MARKER")) {
			t.Errorf("%s holds a request body", url)
		}
	}
	var out []string
	for _, f := range checks.Run(collectors.Collect(t.Context(), e, e.At, 0, collectors.Options{}, checks.Facts(cs)...).Snapshot, cs) {
		if f.Status.Bad() || f.Status == checks.Info && (f.Target == auditTarget || f.Check == "log-unclassified") {
			out = append(out, f.Status.String()+" "+f.Summary)
		}
	}
	return strings.Join(out, "\n")
}

var (
	hot  = traffic{user: "op", verb: "update", resource: "configmaps", name: "state", perMinute: 200, minutes: 2}
	busy = []traffic{
		{user: "system:node:a", verb: "update", resource: "leases", name: "n#", perMinute: 1000},
		{user: "system:kube-controller-manager", verb: "update", resource: "replicasets", name: "web", perMinute: 200, minutes: 4},
		{user: "op", verb: "update", resource: "leases", name: "lock", perMinute: 30, minutes: 5},
		{user: "op", verb: "create", resource: "serviceaccounts", sub: "token", name: "a", perMinute: 200, minutes: 2},
		{user: "op", verb: "list", resource: "pods", perMinute: 3, took: 12 * time.Second, start: 3},
		{user: "op", verb: "watch", resource: "pods", perMinute: 50, took: time.Hour},
		{user: "drain", verb: "create", resource: "pods", sub: "eviction", code: 429, perMinute: 100},
		{user: "ci", verb: "get", resource: "pods", code: 429, perMinute: 10, start: 4},
		{user: "ci", verb: "create", resource: "pods", code: 403, perMinute: 99, annotations: `"authorization.k8s.io/decision":"allow"`},
		{verb: "get", code: 401, perMinute: 100},
	}
)

const hotFinding = "op (app) keeps rewriting configmaps shop/state (200 writes in a minute)"

func TestAuditPatterns(t *testing.T) {
	// The background traffic ends at minute 5.
	hot := hot
	hot.start = 3
	past, received, peak := hot, hot, hot
	past.start, received.stage = -120, "RequestReceived"
	peak.start, peak.perMinute = -5, 900
	slower := hot
	slower.perMinute = 190
	for want, extra := range map[string][]traffic{
		"":                      nil,
		"warning " + hotFinding: {hot, received},
		"info " + hotFinding + "; ended: it did not come back in the following 2h 2m": {past},
		"warning " + strings.Replace(hotFinding, "200", "190", 1):                     {peak, slower},
		"warning op (app) churns events with up to 3000 writes a minute for 5 minutes": {
			{user: "op", verb: "create", resource: "events", name: "#", perMinute: 3000, minutes: 5}},
		"warning hog (app) took 100% of server time to list pods; 100 requests were throttled (429) in a minute, " +
			"90 of them from victim (app)\nwarning hog (app) repeats expensive LISTs of pods (60 in a minute, which take " +
			checks.Seconds(2) + " on average)": {
			{user: "hog", verb: "list", resource: "pods", perMinute: 60, start: 4, took: 3 * time.Second,
				annotations: `"apiserver.latency.k8s.io/apf-queue-wait":"1s"`},
			{user: "victim", verb: "get", resource: "pods", code: 429, start: 4, perMinute: 90, took: 15 * time.Second}},
		// A client that is never queued is in another priority level.
		"warning 90 requests were throttled (429) in a minute, 90 of them from victim (app)": {
			{user: "busy", verb: "get", resource: "pods", start: 3, perMinute: 60, took: 2 * time.Second},
			{user: "victim", verb: "get", resource: "pods", code: 429, start: 3, perMinute: 90}},
		"warning 10.0.0.7 (app) fails authentication (401) on 80 requests in a minute": {
			{verb: "get", resource: "pods", code: 401, stage: "ResponseStarted", start: 3, perMinute: 80}},
		"warning ci (app) lacks the RBAC permission to list secrets, and got 403 on 80 requests in a minute": {
			{user: "ci", verb: "list", resource: "secrets", code: 403, start: 3, perMinute: 80}},
		"info ci (app) calls the deprecated API v1 widgets (removed in 1.40) in 2 requests": {
			{user: "ci", verb: "get", resource: "widgets", perMinute: 2,
				annotations: `"k8s.io/deprecated":"true","k8s.io/removed-release":"1.40"`}},
	} {
		if got := findings(t, logOf(busy...)+logOf(extra...)); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

func TestPasted429sAreStillInterpreted(t *testing.T) {
	got := findings(t, logOf(traffic{user: "ci", verb: "get", resource: "pods", code: 429, perMinute: 10}))
	if !strings.Contains(got, "HTTP 429") {
		t.Errorf("got %q", got)
	}
}

func TestAuditEnvelopes(t *testing.T) {
	small, large := hot, hot
	small.perMinute, small.minutes = 199, 1
	large.perMinute, large.minutes, large.padding = 1, 1, 300<<10
	events := append(small.events(), large.events()...)
	each := func(format, separator string) string {
		var out []string
		for _, e := range events {
			out = append(out, fmt.Sprintf(format, e))
		}
		return strings.Join(out, separator)
	}
	var indented bytes.Buffer
	for _, e := range events {
		json.Indent(&indented, []byte(e+"\n"), "", "  ")
	}
	for name, text := range map[string]string{
		"truncated":     each("%s\n", "") + events[0][:len(events[0])-30],
		"indented":      indented.String(),
		"array":         "[" + each("%s", ",") + "]",
		"webhook":       `{"kind":"EventList","apiVersion":"audit.k8s.io/v1","items":[` + each("%s", ",") + "]}",
		"node prefix":   each("cp-1 %s", "\n"),
		"CloudWatch":    "{\n\"events\": [\n" + each(`{"timestamp":1772359200000,"message":%q}`, ",\n") + "\n]\n}",
		"Logs Insights": `{"status":"Complete","statistics":{},"results":[` + each(`[{"field":"@message","value":%q}]`, ",") + "]}",
		"Azure":         each(`{"category":"kube-audit","properties":{"log":%q}}`, "\n"),
		"Elasticsearch": `{"hits":{"hits":[` + each(`{"_source":%s}`, ",") + "]}}",
	} {
		t.Run(name, func(t *testing.T) {
			if got := findings(t, text); got != "warning "+hotFinding {
				t.Errorf("got %q", got)
			}
		})
	}
}

func TestOutOfScopeWithoutFiles(t *testing.T) {
	e := read(t, "etcd_server_has_leader 1\n")
	for _, f := range checks.Run(collectors.Collect(t.Context(), e, e.At, 0, collectors.Options{}, checks.Facts(All)...).Snapshot, All) {
		if f.Status != checks.OutOfScope {
			t.Errorf("%s is %s", f.Check, f.Status)
		}
	}
}
