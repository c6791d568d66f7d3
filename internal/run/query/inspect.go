package query

import (
	"fmt"
	"strings"

	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/internal/report/view/captureview"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/ui/term"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// Inspect prints the contents and redactions of a capture.
func Inspect(env *run.Env, file string) error {
	r, err := env.OpenSaved(file)
	if err != nil {
		return usererr.Usagef("--inspect: %w", err)
	}
	defer r.Close()
	rec, err := capture.Open(r)
	if err != nil {
		return usererr.Hint(fmt.Errorf("--inspect %s: %w", file, err), "it shows what ktriage capture -o FILE.tar.gz wrote")
	}
	var b strings.Builder
	captureview.Write(&b, file, rec)
	for line := range strings.Lines(b.String()) {
		fmt.Fprintln(env.Stdout, term.Clean(strings.TrimSuffix(line, "\n")))
	}
	return nil
}
