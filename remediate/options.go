package remediate

import (
	"fmt"
	"strings"
	"time"

	"github.com/ktriage/ktriage/internal/edit"
)

// Options are what an operator decides. They are part of a plan.
type Options = edit.RecipeOptions

// A Duration is a time.Duration that JSON writes as "36s".
type Duration = edit.Duration

// The defaults.
const (
	// DefaultMaxStall is how long a component may not renew its lease before
	// it gives up leading: client-go's renewDeadline.
	DefaultMaxStall = Duration(10 * time.Second)
	// DefaultValid is how long a plan may lie before it is applied.
	DefaultValid = Duration(time.Hour)
)

// CheckOptions refuses options that make no sense, before anything is asked.
func CheckOptions(o Options) error {
	if _, err := ParseRule(o.Rule); o.Rule != "" && err != nil {
		return fmt.Errorf("--rule: %w", err)
	}
	if _, err := ParseWindow(o.Window); o.Window != "" && err != nil {
		return fmt.Errorf("--window: %w", err)
	}
	for _, d := range []struct {
		flag string
		d    Duration
	}{
		{"--keep", o.Keep}, {"--min-interval", o.MinInterval}, {"--max-stall", o.MaxStall},
		{"--settle", o.Settle}, {"--require-snapshot", o.RequireSnapshot},
	} {
		if d.d < 0 {
			return fmt.Errorf("%s %s is negative", d.flag, d.d)
		}
	}
	switch {
	case o.Quota < 0:
		return fmt.Errorf("--quota-backend-bytes %d is negative", o.Quota)
	case o.Retain < 0:
		return fmt.Errorf("--retain %d is negative", o.Retain)
	case o.SettleLimit <= 0:
		return fmt.Errorf("--settle-timeout must be above 0, got %s", o.SettleLimit)
	case o.Aggressive && o.Keep != 0 && o.Keep != edit.DefaultKeep:
		return fmt.Errorf("--aggressive keeps no history: it cannot be used with --keep %s", o.Keep)
	case !o.Aggressive && o.Keep != 0 && o.Keep < minKeep:
		return fmt.Errorf("--keep %s is less than %s, below which API server watches begin to fail; see --aggressive", o.Keep, minKeep)
	}
	switch {
	case o.DeleteEvents && (o.OlderThan != 0 || len(o.Reasons) > 0):
		return fmt.Errorf("--delete-events deletes Events of any age and reason: to select some, use events-prune")
	case o.OlderThan < 0 || o.OlderThan > 0 && o.OlderThan < minOlderThan:
		return fmt.Errorf("--older-than %s is less than %s: newer Events may still be read and updated", o.OlderThan, minOlderThan)
	case o.DeleteEvents && o.Namespaces != nil && len(o.Namespaces) == 0:
		return fmt.Errorf("--namespaces is empty: leave it out to delete the Events of all namespaces")
	case o.Rate < 0 || o.Rate > maxRate:
		return fmt.Errorf("--rate %d is not between 1 and %d deletions a second", o.Rate, maxRate)
	}
	for _, names := range [][]string{o.Namespaces, o.Reasons} {
		for _, n := range names {
			if strings.TrimSpace(n) == "" || strings.ContainsAny(n, ", /\t\n'\"\\") {
				return fmt.Errorf("%q is not the name of a namespace or a reason", n)
			}
		}
	}
	for _, m := range o.Members {
		if strings.TrimSpace(m) == "" {
			return fmt.Errorf("--members is empty")
		}
	}
	return nil
}

// minKeep is the interval in which API servers compact by default: what they
// themselves keep at least.
const minKeep = Duration(5 * time.Minute)
