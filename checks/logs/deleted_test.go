package logs

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"golang.org/x/tools/txtar"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/checktest"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/collectors/evidence"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/collectors/webhooks"
)

func alarms(t *testing.T, src collectors.Source, at time.Time) []checks.Finding {
	s := collectors.Collect(t.Context(), src, at, 0, collectors.Options{}, checks.Facts(All())...).Snapshot
	return slices.DeleteFunc(checks.Run(s, All()), func(f checks.Finding) bool { return !f.Status.Bad() })
}

func TestContraryFacts(t *testing.T) {
	const (
		peer    = "health check for peer 2222222222222222 could not connect: EOF"
		member  = ", started, a, https://10.0.0.1:2380, https://10.0.0.1:2379, false\n"
		call    = `failed calling webhook "a.example": EOF`
		webhook = "apiVersion: admissionregistration.k8s.io/v1\nkind: ValidatingWebhookConfiguration\n" +
			"metadata: {name: a}\nwebhooks:\n- name: a.example\n  failurePolicy: "
	)
	for _, c := range []struct {
		line, fact string
		want       int
	}{
		{peer, "2222222222222222" + member, 1},
		{peer, "1111111111111111" + member, 0},
		{call, webhook + "Fail\n", 1},
		{call, webhook + "Ignore\n", 0},
	} {
		files, err := evidence.Dir(fstest.MapFS{"a.log": {Data: []byte(klog("E", c.line, 0))}, "b.txt": {Data: []byte(c.fact)}})
		if err != nil {
			t.Fatal(err)
		}
		e, err := evidence.New(t.Context(), files, evidence.Options{At: midnight})
		if err != nil {
			t.Fatal(err)
		}
		if got := alarms(t, e, e.At); len(got) != c.want {
			t.Errorf("%s with %q: got %d alarms, want %d", c.line, c.fact, len(got), c.want)
		}
	}
}

func TestAConversionWebhookEndsWithItsCRD(t *testing.T) {
	const crd = `{"metadata":{"name":"widgets.%[1]s"},"spec":{"group":"%[1]s","names":{"kind":"Widget","plural":"widgets"},` +
		`"versions":[{"name":"v1","served":true,"storage":true}]},"status":{"conditions":[{"type":"Established","status":"True"}]}}`
	for group, want := range map[string]bool{"example.com": false, "other.example.com": true} {
		script := "-- list kube:/apis/apiextensions.k8s.io/v1/customresourcedefinitions --\n" + fmt.Sprintf(crd, group) + "\n"
		got := ""
		c := &checks.Check{Needs: []collectors.Any{webhooks.Defined}, Run: func(p *checks.Pass) {
			got = definitionGone(p, "example.com/v1, Kind=Widget", reading{log: &logs.Log{Node: "cp-1"}})
		}}
		src := capture.NewScript(checktest.Now, 0, txtar.Parse([]byte(script)))
		checks.Run(collectors.Collect(t.Context(), src, checktest.Now, 0, collectors.Options{}, webhooks.Defined).Snapshot, []*checks.Check{c})
		if (got != "") != want {
			t.Errorf("with a CRD of %s: got %q, want gone: %t", group, got, want)
		}
	}
}

func TestLiveEvents(t *testing.T) {
	const script = `
-- get config:/logs --
{"lines":10}
-- list kube:/api/v1/namespaces/kube-system/events?fieldSelector=type%%3DWarning --
{"metadata":{"name":"e"},"type":"Warning","reason":"Failed","count":4,
"involvedObject":{"kind":"Pod","namespace":"kube-system","name":"a"},"lastTimestamp":%q,
"message":"mkdir /var/lib/kubelet/a: no space left on device"}
`
	for age, want := range map[time.Duration]int{time.Minute: 1, 20 * time.Minute: 0} {
		text := fmt.Appendf(nil, script, checktest.Now.Add(-age).Format(time.RFC3339))
		got := alarms(t, capture.NewScript(checktest.Now, 0, txtar.Parse(text)), checktest.Now)
		if len(got) != want || want > 0 && !strings.HasPrefix(got[0].Target.String()+": "+got[0].Summary, "pods/kube-system/a: disk is full") {
			t.Errorf("an Event %s old: got %v, want %d alarms", age, got, want)
		}
	}
}
