package graph

import (
	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/host"
)

const (
	staleFileKey condition.Key = "stale-file"
	staleInKey   condition.Key = "stale-in"
)

// SimilarFile marks the name of a file that is one typo away from a missing one, in the same directory.
const SimilarFile condition.Key = "similar-file"

// MarkStale records on a verdict that a process must not restart before a file is restored: it may hold the only copy of the content.
func MarkStale(v *checks.Verdict, f *host.File) {
	v.With(staleInKey, string(f.Role)).With(staleFileKey, f.Path)
}

// StaleOf reads what MarkStale wrote. The files of one finding are of one program.
func StaleOf(f checks.Finding) (program string, files []string) {
	if in := f.Values(staleInKey); len(in) > 0 {
		return in[0], f.Values(staleFileKey)
	}
	return "", nil
}
