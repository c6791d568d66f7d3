package audit

import (
	"strconv"
	"testing"
	"time"
)

func TestHotObjectSurvivesPruning(t *testing.T) {
	var tally Tally
	for i := range 4 * maxCells {
		e := Event{Verb: "update", Resource: "nodes", Name: strconv.Itoa(i), Code: 200, At: time.Unix(60, 0)}
		if i%100 == 0 {
			e.Name = "hot"
		}
		tally.Add(&e)
	}
	b := tally.Summary().ObjectWrites[0]
	if b.Subject != "nodes hot" || b.Requests != 4*maxCells/100 || len(tally.objects) > maxCells {
		t.Errorf("got %+v in %d cells", b, len(tally.objects))
	}
}

func TestAnUnrecordedWaitIsNotWork(t *testing.T) {
	list := func(user string, minute int64, took, queued time.Duration) Event {
		at := time.Unix(60*minute+30, 0)
		return Event{User: user, Verb: "list", Resource: "pods", URI: "/api/v1/pods", Code: 200, At: at, Received: at.Add(-took), Queued: queued}
	}
	const ms = time.Millisecond
	brief, waited := list("a", 1, 300*ms, 0), list("b", 1, 900*ms, 890*ms)
	for name, c := range map[string]struct {
		events []Event
		want   int64
	}{
		"nothing is queued":              {[]Event{brief}, 1},
		"others are queued":              {[]Event{brief, waited}, 0},
		"it is as slow without a queue":  {[]Event{brief, brief, waited, list("a", 2, 300*ms, 0)}, 2},
		"a recorded wait shows its work": {[]Event{brief, list("a", 1, 900*ms, 600*ms)}, 2},
	} {
		var tally Tally
		for _, e := range c.events {
			tally.Add(&e)
		}
		var got int64
		if lists := tally.Summary().ExpensiveLists; len(lists) > 0 {
			got = lists[0].Requests
		}
		if got != c.want {
			t.Errorf("%s: got %d expensive LISTs, want %d", name, got, c.want)
		}
	}
}

func TestOverlappingLogsCountEachRequestOnce(t *testing.T) {
	var tally Tally
	add := func(id string, second int) {
		e, _ := Parse(`{"auditID":"` + id + `","stage":"ResponseComplete","verb":"get","stageTimestamp":"` + time.Unix(int64(60+second), 0).UTC().Format(time.RFC3339) + `"}`)
		tally.Add(&e)
	}
	for _, file := range [][2]int{{0, 300}, {100, 400}} {
		for i := file[0]; i < file[1]; i++ {
			add(strconv.Itoa(i), i)
		}
	}
	add("chosen-by-the-client", 1)
	add("chosen-by-the-client", 2)
	if got := tally.Summary().Requests; got != 402 {
		t.Errorf("got %d requests, want 402", got)
	}
}
