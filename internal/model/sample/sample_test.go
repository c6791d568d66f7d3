package sample

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

func clock() time.Time { return time.Date(2026, 1, 2, 3, 4, 30, 0, time.UTC) }

func owns(manager string, second int, field string) string {
	return fmt.Sprintf(`{"manager":%q,"time":"2026-01-02T03:04:%02dZ","fieldsV1":{"f:data":{"f:%s":{}}}}`, manager, second, field)
}

func modified(entries ...string) string {
	return `{"type":"MODIFIED","object":{"kind":"PartialObjectMetadata","metadata":{"name":"x","managedFields":[` +
		strings.Join(entries, ",") + "]}}}\n"
}

func TestWriters(t *testing.T) {
	helm := owns("helm", 1, "config")
	for name, tt := range map[string]struct{ twice, want string }{
		"writes within one second": {modified(owns("a", 30, "n"), helm), "map[a:2] map[] "},
		"only a stale entry":       {modified(helm), "map[:2] map[] "},
		"no managedFields":         {modified(), "map[:2] map[] "},
		"separate fields":          {modified(owns("a", 30, "n"), owns("b", 30, "m")), "map[a:1 b:1] map[] "},
		"a fight within one second": {
			modified(helm, owns("a", 30, "n")) + modified(helm, owns("b", 30, "n")), "map[a:2 b:2] map[a:1 b:2] .data.n",
		},
	} {
		c, err := ReadWatch(strings.NewReader(tt.twice+tt.twice), clock)
		if err != nil {
			t.Fatal(err)
		}
		if o := c.Objects[0]; fmt.Sprint(o.Managers, o.Takeovers, " ", o.Field) != tt.want {
			t.Errorf("%s: got %v %v %s, want %s", name, o.Managers, o.Takeovers, o.Field, tt.want)
		}
	}
}

func TestBrokenWatch(t *testing.T) {
	for stream, want := range map[string]string{
		`{"type":"ERROR","object":{"kind":"Status","message":"too old resource version"}}`: "too old resource version",
		`{"type":"ADDED","object":{"kind":"Secret"}}`:                                      `got kind "Secret"`,
		`{"type":"ADD`: "unexpected EOF",
	} {
		c, err := ReadWatch(strings.NewReader(modified()+stream), clock)
		if err == nil || !strings.Contains(err.Error(), want) || c.Events != 1 {
			t.Errorf("%s: got %d events, %v", stream, c.Events, err)
		}
	}
}

func TestWatchIsBounded(t *testing.T) {
	c, err := ReadWatch(strings.NewReader(strings.Repeat(modified(), MaxEvents+5)), clock)
	if err != nil || !c.Truncated || c.Events != MaxEvents {
		t.Errorf("got %d events, truncated %t, %v", c.Events, c.Truncated, err)
	}
}

func TestNamePrefix(t *testing.T) {
	for name, want := range map[string]string{
		"report-x7k2p": "report-", "run-20260102-abc": "run-", "k8s-dump-17": "k8s-dump-", "leak17": "leak",
		"sh.helm.release.v1.web.v12": "sh.helm.release.v1.web.", "29d937c1-40de-478c-a4b9-fe54dc2dbe1e": "",
	} {
		if got := namePrefix(Metadata{Ref: Ref{Name: name}}); got != want {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}

func TestRequests(t *testing.T) {
	const dump = `PriorityLevelName, ArriveTime, UserName, Verb, APIPath, Namespace, APIVersion, Resource
low, t1, ci, list, /apis/apps/v1/namespaces/a/deployments, a, apps/v1, deployments
low, t2, CN=x,O=y, list, /api/v1/pods, , v1, pods
low, t3, me, get, /debug/api_priority_and_fairness/dump_requests, , ,
exempt, <none>, <none>, <none>, <none>, <none>, <none>, <none>
`
	var r Requests
	for _, d := range []string{dump, dump, strings.Replace(dump, "t1", "t4", 1)} {
		if err := r.Add(d); err != nil {
			t.Fatal(err)
		}
	}
	flow := Flow{User: "ci", Level: "low", Verb: "list", Resource: "deployments.apps", Ref: Ref{Namespace: "a"}}
	if diff := cmp.Diff([]Sighting{{Flow: flow, Requests: 2, Rows: 3}}, r.Sightings); diff != "" || r.Self != "me" {
		t.Errorf("self %q; %s", r.Self, diff)
	}
	if r.Add("Internal Server Error") == nil {
		t.Error("an error page was read as a dump")
	}
}
