package top

import (
	"os"

	"github.com/gdamore/tcell/v3"
)

// device opens the console.
func device(*os.File) (tcell.Tty, error) { return tcell.NewDevTty() }
