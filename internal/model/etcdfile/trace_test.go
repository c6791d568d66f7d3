package etcdfile

import (
	"strings"
	"testing"
)

// history applies one write per word, from revision 1: "a" puts a, and "-a" deletes it. Upper-case keys are routine.
func history(words string) (writes []Write) {
	current := map[string]Write{}
	for i, word := range strings.Fields(words) {
		key, deleted := strings.CutPrefix(word, "-")
		w := Write{Key: key, Revision: int64(i + 1), Deleted: deleted, Routine: key == strings.ToUpper(key)}
		if before := current[key]; !deleted {
			if w.Created, w.Version = before.Created, before.Version+1; w.Created == 0 {
				w.Created = w.Revision
			}
		}
		current[key], writes = w, append(writes, w)
	}
	return writes
}

func storeOf(writes []Write, compacted bool) Store {
	return func(key string, revision int64) (found Write, _ error) {
		switch {
		case revision > int64(len(writes)):
			return found, ErrFuture
		case revision > 0 && compacted:
			return found, ErrCompacted
		}
		for _, w := range writes {
			if w.Key == key && (revision == 0 || w.Revision <= revision) {
				if found = w; w.Deleted {
					found = Write{}
				}
			}
		}
		return found, nil
	}
}

func TestTrace(t *testing.T) {
	for name, tt := range map[string]struct {
		local, other  string
		before, after TraceResult // a compaction
	}{
		"equal":                       {"a L", "a L", Found, Found},
		"behind":                      {"a b L L", "a b L L L b", Found, Partial},
		"behind, routine keys gone":   {"L a P L", "L a P L -P L", Found, Partial},
		"behind, an old object gone":  {"L a b L", "L a b L -a L", Found, Partial},
		"behind, a busy object gone":  {"L a b a L", "L a b a L -a L", Found, Partial},
		"behind, a later Event shows": {"L a b E L", "L a b E L -b L", Found, Partial},
		"behind, the newest is gone":  {"L a b L", "L a b L -b L", Found, Absent},
		"behind after a deletion":     {"a b -b", "a b -b b", Found, Partial},
		"a creation is lost":          {"a L b L", "a L L L L L", Missing, Absent},
		"lost and created again":      {"a L b L", "a L L L L b", Missing, Absent},
		"created at another revision": {"a L b L", "a L L b L L", Missing, Missing},
		"an update is lost":           {"a L a L", "a L L L L L", Missing, Missing},
		"lost and updated once":       {"a L a L", "a L L L L a", Missing, Missing},
		"a deletion is lost":          {"a b L -b L", "a b L L L L", Missing, Missing},
		"deleted what it never had":   {"a b E -E", "a b c d", Missing, Partial},
		"ahead":                       {"a b c", "a b", Missing, Missing},
		"nothing in common":           {"L L", "M M M", Missing, Untraced},
	} {
		for compacted, want := range map[bool]TraceResult{false: tt.before, true: tt.after} {
			got, err := storeOf(history(tt.other), compacted).Trace(Identified{Latest: history(tt.local)}.Witnesses())
			if got.Result != want || err != nil {
				t.Errorf("%s, compacted %v: got %+v, %v, want %q", name, compacted, got, err, want)
			}
		}
	}
}
