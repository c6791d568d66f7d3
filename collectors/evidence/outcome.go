package evidence

import (
	"path"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/parse/logline"
)

// outcome splits an Event's reason into its operation and whether that succeeded:
// FailedCreate and SuccessfulCreate are both "Create".
func outcome(reason string) (operation string, succeeded bool) {
	for _, word := range [...]string{"Successful", "Succeeded", "Failed"} {
		if rest := strings.TrimSuffix(strings.TrimPrefix(reason, word), word); rest != reason {
			return rest, word != "Failed"
		}
	}
	return "", false
}

// settle compares each message with the status of its object and with the later Events. It
// marks those that hold now, and moves those that are over to e.repaired.
func (e *Evidence) settle() {
	type attempt struct {
		objectRef
		operation string
	}
	succeeded := map[attempt]time.Time{}
	completed := map[objectRef]time.Time{} // by the family of a Job's pods
	firstSeen := map[objectRef]time.Time{}
	for _, m := range e.messages {
		if m.ref.kind == "job" && m.Reason == "Completed" {
			completed[objectRef{podKind, m.ref.namespace, m.ref.name}] = m.At
		}
		if _, ok := firstSeen[m.ref]; !ok {
			firstSeen[m.ref] = m.At
		}
		if operation, ok := outcome(m.Reason); ok && m.Format == logline.Event {
			succeeded[attempt{m.ref, operation}] = m.At
		}
	}
	replaced := map[objectRef]bool{}
	for ref, h := range e.health {
		replaced[ref.family()] = replaced[ref.family()] || h == healthy
	}
	exists := e.existence()
	reached := map[objectRef]health{} // by later events
	var kept []message
	for _, m := range slices.Backward(e.messages) {
		stage, now := m.stage(), e.health[m.ref]
		operation, success := outcome(m.Reason)
		at, retried := succeeded[attempt{m.ref, operation}]
		switch {
		case now == failed && (e.bundled || replaced[m.ref.family()]), now == gone && m.Format != logline.Event:
			continue
		case m.Format == logline.Status && m.ref.kind != nodeKind && now == healthy && m.Reason != "OOMKilled":
			continue
		case m.Format != logline.Event:
			m.Holds = now != healthy || m.ref.kind == nodeKind
		case now == gone, now == unknownHealth && !exists(m.ref, m.file):
			m.Repair = "its object no longer exists"
		case now == unknownHealth && completed[m.ref.family()].After(firstSeen[m.ref]): // a later pod is that of a new Job
			m.Repair = "its Job has completed"
		case now == healthy && !m.recurs(e.At):
			m.Repair = "its object is healthy now"
		case stage == pending && now > pending,
			stage != unknownHealth && stage < started && reached[m.ref] > stage &&
				(stage != sandboxed || now == unknownHealth && m.Count <= 1): // one container may start while another keeps failing
			m.Repair = "the object has since reached a later stage"
		case retried && !success && now != pending && !at.Before(m.At):
			m.Repair = "a later Event shows success"
		default:
			m.Holds = now != unknownHealth && now != healthy
		}
		if m.Repair == "" {
			reached[m.ref], kept = max(reached[m.ref], stage), append(kept, m)
		} else if m.Level >= logline.Warning {
			e.repaired = append(e.repaired, m)
		}
	}
	slices.Reverse(kept)
	slices.Reverse(e.repaired)
	e.messages = kept
}

// recurs reports whether an Event keeps occurring although its object is healthy between
// two occurrences, as with a failing probe or a node that cannot free disk space.
func (m *message) recurs(now time.Time) bool {
	const many = 10
	if stage := m.stage(); m.Count < many || stage != unknownHealth && stage < started || m.Reason == "FailedCreate" {
		return false
	}
	lasted := m.At.Sub(m.first)
	return lasted > logs.EpisodeGap && lasted/time.Duration(m.Count) <= logs.EpisodeGap && now.Sub(m.At) <= logs.EpisodeGap
}

// family is the same for the pods of one owner, which differ in a generated suffix.
func (r objectRef) family() objectRef {
	if i := strings.LastIndexByte(r.name, '-'); i > 0 && r.kind == podKind && len(r.name)-i-1 == len("x7k2p") {
		r.name = r.name[:i]
	}
	return r
}

// existence returns a function that is false for an object which a list of its kind and namespace lacks. An empty
// list names no namespace, so it stands for those of the Events that a dump has beside it.
func (e *Evidence) existence() func(r objectRef, file string) bool {
	listed, held := map[objectRef]bool{}, map[objectRef]bool{}
	for _, h := range e.objects {
		kind := strings.ToLower(h.kind.Name)
		for _, o := range h.items {
			held[objectRef{kind, o.GetNamespace(), o.GetName()}] = true
			if o.listed {
				listed[objectRef{kind: kind, namespace: o.GetNamespace()}] = true
			}
		}
	}
	podless := map[string]bool{}
	for _, dir := range e.podless {
		podless[dir] = true
	}
	return func(r objectRef, file string) bool {
		known := listed[objectRef{kind: r.kind, namespace: r.namespace}] || r.kind == podKind && e.bundled && podless[path.Dir(file)]
		return held[r] || !r.named() || !known
	}
}

// noteReplicas records that a workload has all the pods that it wants.
func (e *Evidence) noteReplicas(ref objectRef, desired, ready int) {
	if oneOf := []string{"deployment", "replicaset", "statefulset"}; slices.Contains(oneOf, ref.kind) && ready >= desired && e.health[ref] != pending {
		e.health[ref] = healthy
	}
}

// A repetition is one command in one file.
type repetition struct{ file, command string }

// relist compares the pods of a table with those that the same command printed earlier in
// the session. If no pod or sibling is in both, the context may have been switched.
func (e *Evidence) relist(in *input, pods []objectRef) {
	key := repetition{in.file.name, in.doc.Command.Text}
	if key.command == "" || strings.Contains(key.command, "|") || len(pods) == 0 {
		return
	}
	before, now, families := e.listings[key], map[objectRef]bool{}, map[objectRef]bool{}
	for _, ref := range pods {
		now[ref], families[ref.family()] = true, true
	}
	if slices.ContainsFunc(before, func(ref objectRef) bool { return families[ref.family()] }) {
		for _, ref := range before {
			if !now[ref] {
				e.health[ref] = gone
			}
		}
	}
	e.listings[key] = pods
}
