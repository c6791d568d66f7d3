package deliver

import (
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/parse/phrase"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/ui/term"
)

const (
	// Namespace is where Events about the control plane are.
	Namespace = "kube-system"
	// maxMessage bounds an Event's message in bytes; the API server's own bound is
	// 1024.
	maxMessage = 1000
	// MaxEvents is how many Events one run leaves. A cluster that has more news
	// than that is not helped by more writes.
	MaxEvents = 20

	endedReason = "ControlPlaneProblemEnded"
)

// Events are those that a run leaves: one for each problem that is news, then one
// for each that had an episode since the run before, and one for each that has ended.
// Each is named after its key, so the API server refuses a second one for the same change.
func Events(r *report.Report, u Update, now time.Time) []*corev1.Event {
	type item struct {
		report.Problem
		key, reason, state, note string
	}
	var items []item
	for _, n := range u.News {
		x := item{n.Problem, n.Key, "ControlPlaneProblem", n.Status.String(), concerns(n.Incident)}
		if n.Kind == report.Worse {
			x.reason = "ControlPlaneProblemWorse"
		}
		if n.Unsure {
			x.note += "; it was unknown in the previous run, so it may be older"
		}
		items = append(items, x)
	}
	for _, e := range u.Episodes {
		x := item{e.Problem, e.Key, "ControlPlaneEpisode", string(e.State), ""}
		if u.IsLate {
			x.state = e.Status.String() + " in an older run"
		}
		if len(e.New) > 0 {
			x.note = "; " + during(e.New)
		}
		items = append(items, x)
	}
	for _, x := range u.Gone {
		items = append(items, item{x.Problem, x.Key, endedReason, "ended (was " + x.Worst.String() + ")", concerns(x.Incident)})
	}
	var out []*corev1.Event
	switch u.Access {
	case AccessLost:
		out = append(out, event(u.AccessKey, "ControlPlaneUnchecked", corev1.EventTypeWarning, "ktriage cannot list any object, so it cannot check the cluster", now))
	case AccessRestored:
		out = append(out, event(u.AccessKey, "ControlPlaneChecked", corev1.EventTypeNormal, "ktriage can check the cluster again", now))
	}
	room := MaxEvents - len(out)
	for _, n := range items[:min(len(items), room)] {
		f, tail := faultOf(r, n.Problem), ""
		message := n.state + ": " + f.summary()
		if n.reason == endedReason {
			message = n.state + ": " + f.headline()
		}
		if k := len(n.Symptoms); k > 0 {
			tail += fmt.Sprintf(" (explains %s)", checks.Count(k, "other finding"))
		}
		tail += n.note
		if rest := len(items) - room; rest > 0 && len(out) == MaxEvents-1 {
			tail += fmt.Sprintf("; %s more that have changed have no Event", checks.Count(rest, "problem"))
		}
		tail += "; full report: ktriage doctor; rule: ktriage explain " + cut(term.Clean(string(n.Check)), 80)
		message = cut(term.Clean(message), maxMessage-len(tail)) + tail
		kind := corev1.EventTypeWarning
		if n.reason == endedReason {
			kind = corev1.EventTypeNormal
		}
		out = append(out, event(n.key, n.reason, kind, message, now))
	}
	return out
}

func event(key, reason, kind, message string, now time.Time) *corev1.Event {
	t := metav1.NewTime(now)
	return &corev1.Event{
		TypeMeta:       metav1.TypeMeta{APIVersion: "v1", Kind: "Event"},
		ObjectMeta:     metav1.ObjectMeta{Name: "ktriage-" + key, Namespace: Namespace},
		InvolvedObject: corev1.ObjectReference{APIVersion: "v1", Kind: "Namespace", Namespace: Namespace, Name: Namespace},
		Reason:         reason, Message: message, Type: kind, FirstTimestamp: t, LastTimestamp: t, Count: 1,
		Source: corev1.EventSource{Component: "ktriage"},
	}
}

func concerns(x report.Incident) string {
	return phrase.Prefixed("; this concerns ", cut(term.Clean(scope(x)), maxMessage/4))
}

// cut shortens text to so many bytes, between characters.
func cut(s string, most int) string {
	if len(s) <= most {
		return s
	}
	return strings.ToValidUTF8(s[:most-len("…")], "") + "…"
}
