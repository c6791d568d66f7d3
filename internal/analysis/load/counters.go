package load

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/metrics"
	"github.com/ktriage/ktriage/internal/model/sample"
)

const (
	requestsTotal = "apiserver_request_total"
	requestBytes  = "apiserver_request_body_size_bytes_sum"
	eventSizes    = "apiserver_watch_events_sizes"
	storageEvents = "apiserver_storage_events_received_total"
	initialEvents = "apiserver_init_events_total"
	listedObjects = "apiserver_storage_list_returned_objects_total"
	cachedObjects = "apiserver_cache_list_returned_objects_total" // part of listedObjects from 1.37
	openRequests  = "apiserver_longrunning_requests"
	executions    = "apiserver_flowcontrol_request_execution_seconds_count"
	objectCounts  = "apiserver_resource_objects"
	oldCounts     = "apiserver_storage_objects" // before 1.34
	storedBytes   = "apiserver_resource_size_estimate_bytes"
)

func families() []metrics.Select {
	by := func(name string, labels ...string) metrics.Select {
		return metrics.Select{Name: name, By: append(labels, "group", "resource")}
	}
	return []metrics.Select{
		by(requestsTotal, "verb", "subresource", "code", "dry_run"), by(apiserver.ResponseBytes, "verb", "subresource"),
		by(requestBytes), by(eventSizes + "_sum"), by(eventSizes + "_count"), by(storageEvents), by(initialEvents),
		by(listedObjects, "storage"), by(cachedObjects, "resource_prefix"), by(openRequests, "verb"),
		by(objectCounts), by(oldCounts), by(storedBytes),
		{Name: executions, By: []string{"flow_schema", "type"}}, {Name: metrics.StartTime},
	}
}

type scrapes struct{ metrics.Window }

var counters = apiserver.WindowFact("load.counters", "request, byte and watch counters of each API server, by resource",
	readCounters, families()...)

func readCounters(w metrics.Window) (scrapes, error) {
	switch {
	case !w.Has(apiserver.ResponseBytes):
		return scrapes{}, collectors.Gapf(collectors.NotAsked, "the metrics lack %s, as those of an older capture do", apiserver.ResponseBytes)
	case !w.OK():
		return scrapes{}, collectors.Gapf(collectors.Malformed, "a rate needs two comparable samples: %s", w.Broken)
	}
	return scrapes{w}, nil
}

// Traffic is the load on one resource. Rates are per second.
type Traffic struct {
	Creates      float64 `json:"createsPerSecond"`
	Updates      float64 `json:"updatesPerSecond"` // including those that change nothing
	Deletes      float64 `json:"deletesPerSecond"`
	Conflicts    float64 `json:"conflictsPerSecond"`
	Edits        float64 `json:"editsPerSecond,omitempty"`    // the updates of an object itself or of its scale
	Rejected     float64 `json:"rejectedPerSecond,omitempty"` // writes that admission or validation refused
	Changes      float64 `json:"changesPerSecond"`            // in etcd, through any API server
	RequestBytes float64 `json:"requestBytesPerSecond"`

	Gets          float64 `json:"getsPerSecond"`
	Lists         float64 `json:"listsPerSecond"`
	RejectedLists float64 `json:"rejectedListsPerSecond"`
	GetBytes      float64 `json:"getBytesPerSecond"`
	ListBytes     float64 `json:"listBytesPerSecond"` // after compression
	Listed        float64 `json:"listedObjectsPerSecond"`
	FromCache     float64 `json:"listedFromCachePerSecond"`

	Watches       float64 `json:"openWatches"`
	WatchGrowth   float64 `json:"watchGrowthPerSecond"`
	WatchesEnded  float64 `json:"watchesEndedPerSecond"`
	InitialEvents float64 `json:"initialEventsPerSecond"`
	WatchEvents   float64 `json:"watchEventsPerSecond"`
	WatchBytes    float64 `json:"watchBytesPerSecond"`

	Objects     float64 `json:"objects"`               // up to a minute old
	StoredBytes float64 `json:"storedBytes,omitempty"` // from 1.34

	unfinished float64 // writes that were throttled or timed out
}

// Writes is the rate of successful writes.
func (t Traffic) Writes() float64 { return max(t.Changes, t.Creates+t.Updates+t.Deletes) }

// ListVolume estimates the uncompressed bytes per second that LIST requests return.
func (t Traffic) ListVolume() float64 { return max(t.ListBytes, t.Listed*t.meanSize()) }

// StreamVolume estimates the bytes per second of the objects that new watches start with.
func (t Traffic) StreamVolume() float64 { return t.InitialEvents * ratio(t.WatchBytes, t.WatchEvents) }

func (t Traffic) meanSize() float64 { return ratio(t.StoredBytes, t.Objects) }

// writeSize estimates the size of the objects being written. A patch is small, but its watch event is not.
func (t Traffic) writeSize() float64 {
	sent := ratio(t.RequestBytes, t.Creates+t.Updates+t.Conflicts)
	return cmp.Or(max(sent, ratio(t.WatchBytes, t.WatchEvents)), t.meanSize())
}

func ratio(a, b float64) float64 {
	if b <= 0 {
		return 0
	}
	return a / b
}

// An interval is the traffic of all reachable API servers between two scrapes.
type interval struct {
	length       time.Duration
	resources    map[string]*Traffic
	watchSchemas map[string]float64 // watches started per second, by FlowSchema
	uncounted    []*Traffic         // whose objects a server failed to count, as it does while etcd is down
}

func (in interval) of(resource string) Traffic { return *cmp.Or(in.resources[resource], &Traffic{}) }

// sizeKnown reports false if the pods or the nodes could not be counted.
func (in interval) sizeKnown() bool {
	return !slices.ContainsFunc(in.uncounted, func(t *Traffic) bool {
		return t.Objects == 0 && (t == in.resources["pods"] || t == in.resources["nodes"])
	})
}

func (in *interval) add(w metrics.Window) {
	if in.resources == nil {
		in.resources, in.watchSchemas = map[string]*Traffic{}, map[string]float64{}
	}
	in.length = max(in.length, w.Elapsed())
	each := func(family string, add func(t *Traffic, x metrics.Series, rate float64)) {
		for _, d := range deltas(w, family) {
			add(in.row(d), d, d.Value/w.Elapsed().Seconds())
		}
	}
	isOnlyOwn := in.addRequestsOfOthers(w)
	each(apiserver.ResponseBytes, func(t *Traffic, x metrics.Series, rate float64) {
		switch verb := x.Get("verb"); {
		case isOnlyOwn[requestKind{resource: t, verb: verb}]:
		case verb == "LIST":
			t.ListBytes += rate
		case verb == "GET":
			t.GetBytes += rate
		}
	})
	each(requestBytes, func(t *Traffic, _ metrics.Series, rate float64) { t.RequestBytes += rate })
	each(eventSizes+"_sum", func(t *Traffic, _ metrics.Series, rate float64) { t.WatchBytes += rate })
	each(eventSizes+"_count", func(t *Traffic, _ metrics.Series, rate float64) { t.WatchEvents += rate })
	each(initialEvents, func(t *Traffic, _ metrics.Series, rate float64) { t.InitialEvents += rate })
	each(storageEvents, func(t *Traffic, x metrics.Series, rate float64) {
		if x.Get("resource") != "events" { // they have no watch cache, so each watcher counts them again
			t.Changes = max(t.Changes, rate)
		}
	})
	merged := false
	eachListed := func(family string, add func(t *Traffic, x metrics.Series, rate float64)) {
		each(family, func(t *Traffic, x metrics.Series, rate float64) {
			if isOnlyOwn[requestKind{resource: t, verb: "LIST"}] {
				rate = 0
			}
			add(t, x, rate)
		})
	}
	eachListed(listedObjects, func(t *Traffic, x metrics.Series, rate float64) {
		t.Listed += rate
		if storage := x.Get("storage"); storage != "" && storage != "etcd" {
			t.FromCache, merged = t.FromCache+rate, true
		}
	})
	if !merged {
		eachListed(cachedObjects, func(t *Traffic, _ metrics.Series, rate float64) {
			t.Listed, t.FromCache = t.Listed+rate, t.FromCache+rate
		})
	}
	each(openRequests, func(t *Traffic, x metrics.Series, rate float64) {
		if x.Get("verb") == "WATCH" {
			t.WatchGrowth += rate
		}
	})
	each(executions, func(_ *Traffic, x metrics.Series, rate float64) {
		if x.Get("type") == "watch" {
			in.watchSchemas[x.Get("flow_schema")] += rate
		}
	})
	for _, x := range w.Last.Series(openRequests, metrics.Eq("verb", "WATCH")) {
		in.row(x).Watches += x.Value
	}
	for _, x := range w.Last.Series(w.Last.First(objectCounts, oldCounts)) {
		in.row(x).Objects = max(in.row(x).Objects, x.Value)
		if x.Value < 0 {
			in.uncounted = append(in.uncounted, in.row(x))
		}
	}
	for _, x := range w.Last.Series(storedBytes) {
		in.row(x).StoredBytes = max(in.row(x).StoredBytes, x.Value)
	}
}

// A requestKind is a verb on a resource.
type requestKind struct {
	resource *Traffic
	verb     string
}

// addRequestsOfOthers adds the requests that were not ktriage's own, and returns the kinds that only ktriage sent.
// Bytes and listed objects are not counted by client, so ktriage's share of them is known only for those kinds.
func (in *interval) addRequestsOfOthers(w metrics.Window) (isOnlyOwn map[requestKind]bool) {
	own, isOnlyOwn := apiserver.OwnSharesIn(w), map[requestKind]bool{}
	for _, x := range deltas(w, requestsTotal) {
		t, others := in.row(x), max(0, x.Value-own.Of(x).Certain)
		t.addRequests(x, others/w.Elapsed().Seconds())
		if kind := (requestKind{resource: t, verb: x.Get("verb")}); x.Value > 0 {
			wasOnlyOwn, isKnown := isOnlyOwn[kind]
			isOnlyOwn[kind] = others == 0 && (wasOnlyOwn || !isKnown)
		}
	}
	return isOnlyOwn
}

// deltas returns the series of a family with their growth as the value.
func deltas(w metrics.Window, family string) []metrics.Series {
	before := map[string]float64{}
	for _, x := range w.First.Series(family) {
		before[seriesKey(x)] += x.Value
	}
	var out []metrics.Series
	index := map[string]int{}
	for _, x := range w.Last.Series(family) {
		key := seriesKey(x)
		if i, ok := index[key]; ok {
			out[i].Value += x.Value
			continue
		}
		x.Value -= before[key]
		index[key], out = len(out), append(out, x)
	}
	return out
}

// seriesKey ignores labels that only other facts select: a later scrape lacks them.
func seriesKey(x metrics.Series) string {
	var key strings.Builder
	for _, label := range []string{
		"group", "resource", "resource_prefix", "subresource", "verb", "code", "dry_run", "storage", "flow_schema", "type",
	} {
		key.WriteString(x.Get(label) + "\x00")
	}
	return key.String()
}

// row returns the traffic of a series' resource, or a scratch value if that is not stored in etcd.
func (in *interval) row(x metrics.Series) *Traffic {
	op := apiserver.Operation{Group: x.Get("group"), Resource: x.Get("resource"), Subresource: x.Get("subresource")}
	// Before 1.34 some families name the key prefix: "/pods", "/example.com/reports".
	if prefix, ok := strings.CutPrefix(cmp.Or(x.Get("resource_prefix"), op.Resource), "/"); ok {
		op.Resource = prefix
		if group, resource, ok := strings.Cut(prefix, "/"); ok {
			op.Group, op.Resource = group, resource
		}
	}
	name := sample.ResourceName(op.Resource, op.Group)
	if !op.Stored() || !ValidResource(name) {
		return &Traffic{}
	}
	if in.resources[name] == nil {
		in.resources[name] = &Traffic{}
	}
	return in.resources[name]
}

func (t *Traffic) addRequests(x metrics.Series, rate float64) {
	switch verb, code := x.Get("verb"), x.Get("code"); {
	case x.Get("dry_run") != "":
	case verb == "GET":
		t.Gets += rate
	case verb == "LIST" && code == "429":
		t.RejectedLists += rate
	case code == "409":
		t.Conflicts += rate
	case (code == "400" || code == "403" || code == "422") && verb != "LIST" && verb != "WATCH":
		t.Rejected += rate
	case (code == "429" || code == "504") && verb != "LIST" && verb != "WATCH":
		t.unfinished += rate
	case !strings.HasPrefix(code, "2"):
	case verb == "LIST":
		t.Lists += rate
	case verb == "WATCH":
		t.WatchesEnded += rate
	case strings.HasPrefix(verb, "DELETE"):
		t.Deletes += rate
	case code == "201" && x.Get("subresource") == "":
		t.Creates += rate
	default:
		t.Updates += rate
		if sub := x.Get("subresource"); sub == "" || sub == "scale" {
			t.Edits += rate
		}
	}
}
