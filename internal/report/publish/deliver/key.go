package deliver

import (
	"crypto/sha256"
	"fmt"
	"slices"

	"github.com/ktriage/ktriage/internal/report"
)

// Key returns a digest of some values.
func Key(parts ...any) string {
	return fmt.Sprintf("%.16x", sha256.Sum256(fmt.Appendln(nil, parts...)))
}

// anchor names the stored state in which a run finds its changes. A simultaneous run, or one after a run that stored nothing,
// has the same anchor, and so gives the same change the same key. A problem that comes back follows another state.
//
// If no run can be stored, nothing shows that a problem has come back. The anchor therefore changes once a day.
func anchor(r, before *report.Report) string {
	if before == nil {
		return Key(r.Stamp().Cluster, r.StartedAt.Truncate(day).Unix())
	}
	return Key(before.Stamp().Cluster, serial(before), before.StartedAt.UnixNano(), r.StartedAt.Sub(before.StartedAt).Round(day))
}

// noticeKey identifies a notice that a run has found after an anchor.
func noticeKey(anchor string, x report.Incident, notice report.Notice) string {
	subject := x.ID
	if subject == "" { // from a release without identities
		subject = string(x.Problem.Check) + " " + x.Problem.Target.String()
	}
	return Key(anchor, subject, notice, x.Worst)
}

// keyOf returns the key of the notice that a receiver is owed. An older release stored none.
func keyOf(x report.Incident, to report.Receiver) string {
	if key := x.Keys[to]; key != "" {
		return key
	}
	return noticeKey(fmt.Sprint(x.Since.UnixNano()), x, x.Owed[to])
}

// key identifies a message by its changes. One without any is only a sign of life, which each run gives anew.
func (u Update) key(r *report.Report) string {
	var keys []string
	if u.Access != "" {
		keys = append(keys, u.AccessKey)
	}
	for _, n := range u.News {
		keys = append(keys, n.Key)
	}
	for _, e := range u.Episodes {
		keys = append(keys, e.Key)
	}
	for _, x := range slices.Concat(u.Gone, u.Unseen) {
		keys = append(keys, x.Key)
	}
	if len(keys) == 0 {
		return Key(r.Stamp().Cluster, r.StartedAt.UnixNano())
	}
	slices.Sort(keys)
	return Key(keys)
}
