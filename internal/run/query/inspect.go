package query

import (
	"fmt"
	"os"

	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/report/view/captureview"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/ui/layout"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// Inspect prints the contents and redactions of a capture.
func Inspect(env *run.Env, s *layout.Screen, file string) error {
	r, err := env.OpenSaved(file)
	if err != nil {
		return usererr.Usagef("--inspect: %w", err)
	}
	defer r.Close()
	rec, err := capture.Open(r)
	if err != nil {
		return usererr.Hint(fmt.Errorf("--inspect %s: %w", file, err), "it shows what ktriage capture -o FILE.tar.gz wrote")
	}
	captureview.Show(s, file, rec)
	if _, isFile := r.(*os.File); isFile && file != "-" {
		s.Row("More", "To read a raw reply:")
		s.Command("", "tar -xOzf "+command.Quote(file)+" requests/00001.body")
	}
	return s.Print(env.Stdout)
}
