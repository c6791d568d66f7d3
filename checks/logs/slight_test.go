package logs

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/collectors/logs"
)

func TestSlightDelaysInALiveLog(t *testing.T) {
	const (
		slow   = `"apply request took too long" {"took":"900ms"}`
		slight = `"apply request took too long" {"took":"400ms"}`
		large  = `"apply request took too long" {"took":"900ms","prefix":"read-only range ","request":"key:\"/registry/pods/\" range_end:\"/registry/pods0\" ","response":"range_response_count:20000 size:200000000"}`
	)
	// pauses are short stalls, each of which delays 40 requests.
	pauses := func(seconds ...int) []int { return slices.Sorted(slices.Values(slices.Repeat(seconds, 40))) }
	for _, c := range []struct {
		name, line string
		seconds    []int
		want       string
	}{
		{"a few lines, minutes ago", slow, []int{100, 101, 102, 400, 401, 402}, "no problem"},
		{"short pauses do not add up", slow, pauses(100, 250, 400, 590), "no problem"},
		{"they have just begun", slow, every(2, 580, 598), "ongoing from 00:09:39 to 00:09:58"},
		{"a storm goes on", slow, every(1, 300, 599), "ongoing from 00:04:59 to 00:09:59"},
		{"a storm is over", slow, every(1, 300, 420), "ended from 00:04:59 to 00:07:00: it did not come back in the following 3m"},
		{"later lines do not prolong a storm", slow, append(every(1, 300, 420), 500, 501, 590, 591), "ended from 00:04:59 to 00:07:00: later delays were fewer or shorter"},
		{"nor do more lines than it had", slow, slices.Concat(pauses(100, 200), every(1, 300, 420), pauses(500, 590)), "ended from 00:04:59 to 00:07:00: later delays were fewer or shorter"},
		{"storms return", slow, slices.Concat(every(1, 100, 200), every(1, 270, 370), every(1, 440, 540)), "recurring from 00:01:39 to 00:09:00"},
		{"a stray line does not end them", slow, slices.Concat(every(1, 100, 200), every(1, 270, 370), every(1, 440, 540), []int{590}), "recurring from 00:01:39 to 00:09:00"},
		{"a storm resumes after a gap", slight, append(every(1, 200, 499), every(1, 511, 599)...), "ongoing from 00:03:19 to 00:09:59"},
		{"delays come and go", slight, slices.Concat(every(1, 390, 450), every(1, 465, 525), every(1, 540, 599)), "ongoing from 00:06:29 to 00:09:59"},
		{"two lines follow a storm", slow, append(every(1, 270, 577), 589, 599), "ongoing from 00:04:29 to 00:09:37"},
		{"a large range is read again and again", large, every(15, 300, 599), "ongoing from 00:05:00 to 00:09:45"},
	} {
		if got := liveCourse("etcd", c.line, c.seconds); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestSeriesOfSingleDelays(t *testing.T) {
	const (
		throttled = `Waited for 3.2s due to client-side throttling, not priority and fairness, request: GET:https://10.0.0.1:6443/api/v1/pods`
		trace     = `Trace[7]: "List" url:/api/v1/pods (total time: 1500ms):`
		slow      = `"apply request took too long" {"took":"900ms"}`
	)
	for _, c := range []struct {
		name, component, line string
		seconds               []int
		want                  string
	}{
		{"a client stays throttled", "kube-controller-manager", throttled, every(15, 240, 599), "ongoing from 00:04:00 to 00:09:45"},
		{"at an uneven pace", "kube-controller-manager", throttled, append(every(11, 400, 488), every(11, 503, 591)...), "ongoing from 00:06:40 to 00:09:51"},
		{"a poll is always slow", "kube-apiserver", trace, every(15, 240, 599), "ongoing from 00:04:00 to 00:09:45"},
		{"etcd answers all other requests in time", "etcd", slow, every(15, 240, 599), "no problem"},
	} {
		if got := liveCourse(c.component, c.line, c.seconds); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

// liveCourse describes the problem in ten minutes of a log that was read live, and that has a line at the given seconds.
func liveCourse(component, line string, seconds []int) string {
	l := read(logs.NewReader(component), klog("I", "fine", 0)+klog("W", line, seconds...)+klog("I", "fine", 600))
	l.Node = "cp-1"
	a := readings(&l, "")[0]
	if !a.status.Bad() {
		return "no problem"
	}
	x := a.history.Course()
	course := fmt.Sprintf("%s from %s to %s", x.Phase, x.First.Format(time.TimeOnly), x.Last.Format(time.TimeOnly))
	if a.ended {
		course += ": " + x.Reason
	}
	return course
}

func TestAKeyPairThatIsBeingReplaced(t *testing.T) {
	const line = `"Unhandled Error" err="key failed with : tls: private key does not match public key"`
	if got := liveCourse("kube-apiserver", line, []int{595}); got != "no problem" {
		t.Errorf("one line: got %q, want no problem", got)
	}
	if got := liveCourse("kube-apiserver", line, every(10, 300, 599)); !strings.HasPrefix(got, "ongoing") {
		t.Errorf("retries that keep failing: got %q, want an ongoing problem", got)
	}
}
