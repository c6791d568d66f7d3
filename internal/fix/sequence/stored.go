package sequence

import (
	"encoding/json"
	"fmt"

	"github.com/ktriage/ktriage/internal/analysis/command"
)

// A StoredFix is written to a journal as the arguments of its command.
type StoredFix struct{ command.Fix }

// MarshalJSON implements json.Marshaler.
func (s StoredFix) MarshalJSON() ([]byte, error) { return json.Marshal(s.Args()) }

// UnmarshalJSON implements json.Unmarshaler.
func (s *StoredFix) UnmarshalJSON(text []byte) error {
	var args command.Args
	if err := json.Unmarshal(text, &args); err != nil {
		return err
	}
	if len(args) < 2 || !args.Is("fix") {
		return fmt.Errorf("%s is not a command of ktriage fix", args)
	}
	fix, err := command.DecodeFix(args)
	if err != nil {
		fix = command.Fix{Action: foreignAction(args.WithoutRoute()), Route: args.Route()}
	}
	s.Fix = fix
	return nil
}

// A foreignAction has flags that this version does not take in a plan. Its step can be undone, but not applied.
type foreignAction []string

func (a foreignAction) Args() []string { return a }
