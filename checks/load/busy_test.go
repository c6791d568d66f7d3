package load

import (
	"slices"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/load"
	"github.com/ktriage/ktriage/internal/model/sample"
)

func TestAnUnreadAPIServerIsNotOK(t *testing.T) {
	snap := collectors.Collect(t.Context(), cluster{}, now, 0, collectors.Options{}, load.Attribution).Snapshot
	got := checks.Run(load.With(snap, &load.Survey{Unread: []string{"apiserver/cp-2"}}), []*checks.Check{relistStorm})
	const want = "no relist storm seen, but the request rates of apiserver/cp-2 are unknown"
	if len(got) != 1 || got[0].Status != checks.OutOfScope || got[0].Summary != want {
		t.Errorf("got %+v, want out of scope: %s", got, want)
	}
}

// Each harmless load is followed by the fault that it resembles.
func TestBusyClustersAreToldFromRunawayClients(t *testing.T) {
	type watches = map[string]sample.Changes
	const claims = "nodeclaims.karpenter.sh"
	family := func(count int, age time.Duration) []sample.Family {
		origin := sample.Origin{Manager: "op", OwnerKind: "Pool", Owner: "default"}
		return []sample.Family{{Origin: origin, Count: count, Oldest: now.Add(-age), Newest: now}}
	}
	adding := func(count int) cluster {
		return cluster{
			rates: series{requests("POST", claims, 201): 2}, stock: family(count, time.Hour),
			gauges:  series{stored("nodes"): 300, stored("pods"): 4000},
			watches: watches{"nodeclaims": {Seconds: 5, Events: 10, Managers: counts{"op": 10}, Families: family(10, 0)}},
		}
	}
	updating := func(creates float64) cluster {
		objects := slices.Repeat([]sample.Object{{Updates: 4, Managers: counts{"op": 4}}}, 30)
		return cluster{
			rates:   series{requests("POST", claims, 201): creates, requests("PATCH", claims, 200): 24},
			watches: watches{"nodeclaims": watch(objects...)},
		}
	}
	holding := func(age time.Duration) cluster {
		return cluster{rates: series{}, gauges: series{stored("applications"): 3000, stored("pods"): 60}, stock: family(3000, age)}
	}
	polling := func(nodes float64) cluster {
		return cluster{
			rates: series{requests("LIST", "pods", 200): 17}, gauges: series{stored("nodes"): nodes},
			seen: seen(operator, "list", "pods", 20),
		}
	}
	watching := func(pods float64) cluster {
		return cluster{rates: series{}, gauges: series{
			`apiserver_longrunning_requests{verb="WATCH",resource="configmaps"}`: 3000, stored("pods"): pods,
		}}
	}
	secret := func(sightings []sample.Sighting) cluster {
		w := watch(sample.Object{Updates: 25, Managers: counts{"": 25}})
		w.Objects[0].Namespace = ""
		return cluster{rates: series{requests("PUT", "secrets", 200): 5}, watches: watches{"secrets": w}, seen: sightings}
	}
	for _, tt := range []struct {
		name string
		cluster
		check *checks.Check
		want  checks.Status
	}{
		{"a node autoscaler scales up", adding(340), objectLeak, checks.OK},
		{"more claims than nodes and pods", adding(5000), objectLeak, checks.Warning},
		{"new objects settle", updating(4), reconcileLoop, checks.OK},
		{"old objects never settle", updating(0), reconcileLoop, checks.Warning},
		{"a GitOps hub's inventory of a year", holding(365 * 24 * time.Hour), objectLeak, checks.Info},
		{"as many in two days", holding(48 * time.Hour), objectLeak, checks.Warning},
		{"an agent on each node lists once a minute", polling(1000), relistStorm, checks.OK},
		{"as many lists with three nodes", polling(3), relistStorm, checks.Warning},
		{"the API server failed to count the pods", watching(-1), watchLeak, checks.OutOfScope},
		{"as many watches with ten pods", watching(10), watchLeak, checks.Warning},
		{"a pull secret is renewed in each namespace", secret(nil), hotObject, checks.Info},
		{"one Secret is rewritten", secret(seen(operator, "update", "secrets", 4)), hotObject, checks.Warning},
	} {
		findings, _ := tt.diagnose(t.Context())
		got := checks.Finding{Status: checks.OK}
		if i := slices.IndexFunc(findings, func(f checks.Finding) bool { return f.Check == tt.check.ID }); i >= 0 {
			got = findings[i]
		}
		if got.Status != tt.want {
			t.Errorf("%s: got %s %q, want %s", tt.name, got.Status, got.Summary, tt.want)
		}
	}
}
