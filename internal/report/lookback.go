package report

import (
	"time"

	"github.com/ktriage/ktriage/internal/lookback"
)

// A LookBack describes what a run knows of the time before its window.
type LookBack struct {
	// Since is how far it looked back.
	Since time.Time `json:"since"`
	// Note says why the state of the previous run was not used, if there should have been one.
	Note string `json:"note,omitempty"`
	// Undated lists the counters that grew at an unknown time, perhaps before Since. They do not count for the status.
	Undated []lookback.Undated `json:"undated,omitempty"`
	// State lets the next run continue from this one. Its contents are not a contract.
	State *lookback.State `json:"state,omitempty"`
}
