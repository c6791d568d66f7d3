package load

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/culprit"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/command/commandtest"
	"github.com/ktriage/ktriage/internal/analysis/load"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/sample"
)

func TestPatterns(t *testing.T) {
	type watches = map[string]sample.Changes
	updates := func(manager string, n int) sample.Object {
		return sample.Object{Updates: n, Managers: counts{manager: n}}
	}
	writing := func(size int, objects ...sample.Object) cluster {
		w := watch(objects...)
		rates := series{requests("PUT", "widgets", 200): float64(w.Events) / w.Seconds}
		return cluster{rates: rates, watches: watches{"widgets": w}, size: size}
	}
	family := func(count, deleted int, age time.Duration) []sample.Family {
		origin := sample.Origin{Namespace: "shop", Manager: "op", OwnerKind: "Backup", Owner: "db"}
		return []sample.Family{{Origin: origin, Count: count, Deleted: deleted, Oldest: now.Add(-age), Newest: now}}
	}
	creating := func(resource string, deleted, stock int) cluster {
		plural, _, _ := strings.Cut(resource, ".")
		return cluster{
			rates: series{requests("POST", resource, 201): 10}, stock: family(stock, 0, time.Minute),
			watches: watches{plural: {Seconds: 5, Events: 50, Managers: counts{"op": 50}, Families: family(50, deleted, 0)}},
		}
	}
	listing := func(user string, rate, each, objects float64) cluster {
		return cluster{
			rates: series{
				requests("LIST", "pods", 200): rate, `apiserver_cache_list_returned_objects_total{resource_prefix="/pods"}`: rate * each,
				`apiserver_response_sizes_sum{verb="LIST",resource="pods"}`: rate * each * 4096,
			},
			gauges: series{stored("pods"): objects, stored("nodes"): 1000}, seen: seen(user, "list", "pods", 30),
		}
	}
	status := sample.Object{Updates: 20, StatusUpdates: 20, Managers: counts{"op": 20}}
	rollout := writing(1024, status)
	rollout.rates[requests("POST", "pods", 201)], rollout.watches["pods"] = 1, sample.Changes{Seconds: 5, Families: family(5, 5, 0)}
	const open = `apiserver_longrunning_requests{verb="WATCH",resource="pods"}`

	for name, tt := range map[string]struct {
		cluster
		want string
	}{
		"small and fast": {writing(1024, updates("op", 15)),
			"hot object: widgets shop/state is rewritten 3.0 times per second (1.0 KiB each, 3.0 KiB/s) by op"},
		"large and slow": {writing(1<<20, updates("op", 5)),
			"hot object: widgets shop/state is rewritten 1.0 times per second (1.0 MiB each, 1.0 MiB/s) by op; " +
				"at this write rate, the database will peak at about 600 MiB, 29% of its assumed 2.0 GiB quota"},
		"small and slow":        {writing(1024, updates("op", 5)), ""},
		"a burst of writes":     {writing(1024, sample.Object{Updates: 50, Seconds: 1, Managers: counts{"op": 50}}), ""},
		"a built-in controller": {writing(1024, updates("kube-controller-manager", 50)), ""},
		"through another API server": {cluster{
			rates:   series{`apiserver_storage_events_received_total{resource="widgets"}`: 3},
			watches: watches{"widgets": watch(updates("op", 15))},
		}, "hot object: widgets shop/state is rewritten 3.0 times per second by op"},
		"a role that may not watch": {
			cluster{rates: series{requests("PUT", "widgets", 200): 6}, seen: seen(operator, "update", "widgets", 9)},
			"hot object: widgets shop/state is rewritten up to 6.0 times per second by Deployment shop/op"},

		"a status loop":           {writing(0, status), "reconcile loop: the status of widgets shop/state is rewritten 4.0 times per second by op"},
		"the status of a rollout": {rollout, ""},
		"recreation": {writing(0, sample.Object{Creates: 10, Deletes: 10, Managers: counts{"op": 10}}),
			"reconcile loop: widgets shop/state is deleted and op creates it again, 2.0 times per second"},
		"a sweep": {writing(1024, slices.Repeat([]sample.Object{updates("op", 4)}, 40)...),
			"reconcile loop: op keeps rewriting at least 40 widgets, at 32 writes per second; one of the objects is shop/state"},
		"a migration": {writing(1024, slices.Repeat([]sample.Object{updates("op", 1)}, 200)...), ""},
		"conflicts": {cluster{
			rates: series{requests("PUT", "widgets", 409): 8}, watches: watches{"widgets": watch()}, seen: seen("ci", "update", "widgets", 4),
		}, "reconcile loop: user ci sends 8.0 writes per second to widgets shop/state that fail with 409 Conflict"},

		"large lists": {listing(operator, 1, 1024, 1024),
			"relist storm: pods are listed 1.0 times per second by Deployment shop/op; the API server returns 1024 objects per second (4.0 MiB/s)"},
		"a paginated backup":  {listing(operator, 5, 500, 100_000), ""},
		"namespace deletion":  {listing("system:serviceaccount:kube-system:namespace-controller", 50, 0, 10), ""},
		"a burst of lists":    {cluster{rates: series{requests("LIST", "pods", 200): 99}, burst: true}, ""},
		"one sample of lists": {cluster{rates: series{requests("LIST", "pods", 200): 12}, seen: seen("ci", "list", "pods", 1)}, ""},
		"streaming lists": {cluster{seen: seen("ci", "watch", "pods", 9), rates: series{
			requests("WATCH", "pods", 200): 4, `apiserver_init_events_total{resource="pods"}`: 2048,
			`apiserver_watch_events_sizes_count{resource="pods"}`: 2048, `apiserver_watch_events_sizes_sum{resource="pods"}`: 2 << 20,
		}}, "relist storm: pods are streamed in full 4.0 times per second by user ci; the API server returns 2048 objects per second (2.0 MiB/s)"},

		"growing watches": {cluster{rates: series{open: 10}, seen: seen("ci", "watch", "pods", 3)},
			"watch leak: 150 watches of pods are open, and 10.0 more are opened per second, by user ci"},
		"standing watches": {cluster{rates: series{}, gauges: series{open: 900}},
			"watch leak: 900 watches of pods are open, from an unidentified client"},
		"clients reconnect": {cluster{rates: series{open: 10}, burst: true}, ""},

		"a fast leak": {creating("widgets", 0, 400),
			"object leak: op has created 400 widgets owned by Backup shop/db, and adds 10.0 per second"},
		"an installation":     {creating("widgets", 0, 150), ""},
		"short-lived objects": {creating("widgets", 45, 400), ""},
		"a batch of Jobs":     {creating("jobs.batch", 0, 3000), ""},
		"a slow leak": {cluster{rates: series{}, gauges: series{stored("jobs.batch"): 5000}, stock: family(4900, 0, 5*time.Hour)},
			"object leak: op has created 4900 jobs.batch objects owned by Backup shop/db over 5h"},
	} {
		t.Run(name, func(t *testing.T) {
			findings, sampled := tt.diagnose(t.Context())
			var got []string
			for _, f := range findings {
				if f.Status != checks.OutOfScope {
					got = append(got, f.Summary)
				}
				for _, r := range f.Remedies {
					if err := commandtest.LintEverywhere(r); err != nil {
						t.Error(err)
					}
				}
			}
			if strings.Join(got, "\n") != tt.want || !sampled {
				t.Errorf("got %q (sampled: %t), want %q", got, sampled, tt.want)
			}
		})
	}
}

func TestHeartbeatsAndRolloutsAreNotSampled(t *testing.T) {
	findings, sampled := cluster{
		rates: series{
			requests("PUT", load.Leases, 200): 100 + 20, requests("PATCH", "nodes", 200): 3.3,
			requests("POST", "pods", 201): 2, requests("DELETE", "pods", 200): 2, requests("PATCH", "pods", 200): 10,
			`apiserver_request_total{verb="PUT",resource="deployments.apps",subresource="status",code="200"}`: 6,
		},
		gauges: series{
			stored("nodes"): 1000, stored(load.Leases): 1040, stored("pods"): 20_000, stored("secrets"): 30_000,
			`apiserver_longrunning_requests{verb="WATCH",resource="secrets"}`: 40_000,
		},
	}.diagnose(t.Context())
	if sampled || len(findings) > 0 {
		t.Errorf("sampled: %t, findings: %+v", sampled, findings)
	}
}

func TestMissingPermissionsAreNeitherOKNorUnknown(t *testing.T) {
	for want, c := range map[int]cluster{len(All): {}, 2: {rates: series{requests("PUT", "widgets", 200): 6}}} {
		findings, _ := c.diagnose(t.Context())
		if len(findings) != want || slices.ContainsFunc(findings, func(f checks.Finding) bool { return f.Status != checks.OutOfScope }) {
			t.Errorf("got %+v, want %d findings that are out of scope", findings, want)
		}
	}
}

func TestFlowSchemaIsOfferedOnlyWhereItHelps(t *testing.T) {
	for _, tt := range []struct {
		user, schema, resource string
		inFlight               int
		want                   bool
	}{
		{operator, "service-accounts", "pods", 10, true},
		{"https://issuer.example#ci", "global-default", "events", 10, true},
		{operator, "service-accounts", "pods", 1, false},
		{operator, "service-accounts", load.Leases, 10, false},
		{operator, "custom", "pods", 10, false},
		{"admin", "exempt", "pods", 10, false},
		{"system:cloud-controller-manager", "global-default", "pods", 10, false},
		{"system:serviceaccount:kube-system:cilium", "kube-system-service-accounts", "pods", 10, true},
		{"system:serviceaccount:kube-system:job-controller", "kube-system-service-accounts", "pods", 10, false},
		{"o'brien", "global-default", "pods", 10, false},
		{"*", "global-default", "pods", 10, false},
	} {
		c := cluster{rates: series{requests("LIST", tt.resource, 200): 50}, seen: seen(tt.user, "list", tt.resource, 100*tt.inFlight)}
		c.seen[0].Schema, c.seen[0].Level = tt.schema, tt.schema
		findings, _ := c.diagnose(t.Context())
		if len(findings) != 1 {
			t.Fatalf("%+v: got %+v", tt, findings)
		}
		got := slices.ContainsFunc(findings[0].Remedies, func(r checks.Remedy) bool {
			x, ok := r.Action.(*edit.Throttle)
			return ok && x.User == tt.user && x.Resource == tt.resource && slices.Equal(x.Verbs, []string{"list"})
		})
		if got != tt.want {
			t.Errorf("%+v: got %+v", tt, findings[0].Remedies)
		}
	}
}

func TestObjectRefHasTheKind(t *testing.T) {
	for resource, kind := range map[string]condition.RefKind{
		"configmaps": "ConfigMap", "secrets": "Secret", deployments: "Deployment", "jobs.example.com": "jobs.example.com",
	} {
		want := condition.Ref{Kind: kind, Namespace: "shop", Name: "state"}
		if got := objectRef(resource, object); got != want {
			t.Errorf("%s: got %+v, want %+v", resource, got, want)
		}
	}
}

// The client writes 80 times per second during the watch, which is more than all clients did in the window.
func TestFloodTakesPartAndWholeFromOneSample(t *testing.T) {
	c := cluster{
		rates:   series{requests("POST", "widgets", 201): 60},
		watches: map[string]sample.Changes{"widgets": {Seconds: 5, Events: 410, Managers: counts{"op": 400, "other": 10}}},
	}
	flood := &checks.Check{ID: "flood", Needs: needs, Run: func(p *checks.Pass) {
		culprit.Flood(p, p.Warn(target("create", "widgets"), "60 writes per second"), "widgets")
	}}
	snap := collectors.Collect(t.Context(), c, now, 10*time.Second, collectors.Options{}, load.Attribution).Snapshot
	snap = load.With(snap, load.Investigate(t.Context(), snap, load.Options{Source: c}))
	want := []checks.Note{{Role: checks.NoteReason, Text: "op made 400 of the 410 changes that ktriage saw in 5s"}}
	if got := checks.Run(snap, []*checks.Check{flood}); len(got) != 1 || !slices.Equal(got[0].Notes, want) {
		t.Errorf("got %+v, want the notes %+v", got, want)
	}
}
