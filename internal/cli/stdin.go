package cli

import (
	"os"
	"slices"

	"github.com/spf13/cobra"
)

// noteUnreadInput says that data on standard input was not read. It is called after the run, when a slow writer has written too.
func (a *app) noteUnreadInput(cmd *cobra.Command, from []string) {
	in, ok := a.Stdin.(*os.File)
	if !ok || slices.Contains(from, "-") {
		return
	}
	st, err := in.Stat()
	if err != nil || slices.ContainsFunc(from, func(name string) bool {
		named, err := os.Stat(name) // as /dev/stdin
		return err == nil && os.SameFile(st, named)
	}) {
		return
	}
	if st.Mode().IsRegular() && st.Size() > 0 || st.Mode()&os.ModeNamedPipe != 0 && hasData(in) {
		a.Note("standard input was not read; to diagnose what it has, run: %s -", cmd.CommandPath())
	}
}
