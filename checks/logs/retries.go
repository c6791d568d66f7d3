package logs

import (
	"slices"

	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

// isRetryOf reports whether an Event only shows that an object's failed operation is tried again.
func isRetryOf(retry, failure logs.Hit) bool {
	e := interpret.Lookup(retry.Entry)
	isOfOperation := e != nil && e.Yields != "" && (e.Yields == failure.Entry || e.Yields == failure.Operation)
	overlaps := !failure.First.After(retry.Last) && !retry.First.After(failure.Last)
	return isOfOperation && retry.Object != "" && retry.Object == failure.Object && overlaps
}

// whileRetried lets a failure last as long as its retries. The kubelet drops Events that repeat, so its own may have stopped.
func whileRetried(failure logs.Hit, all []logs.Hit) logs.Hit {
	for _, retry := range all {
		if !isRetryOf(retry, failure) || !retry.Last.After(failure.Last) {
			continue
		}
		failure.Last, failure.Episodes = retry.Last, slices.Clone(failure.Episodes)
		if n := len(failure.Episodes); n > 0 {
			failure.Episodes[n-1].Last = retry.Last
		}
	}
	return failure
}
