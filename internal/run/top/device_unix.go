//go:build !windows

package top

import (
	"os"

	"github.com/gdamore/tcell/v3"
)

// device opens the terminal behind file. Standard input is reached through
// /dev/tty, because its own device belongs to another user after su.
func device(file *os.File) (tcell.Tty, error) {
	if file != os.Stdin {
		return tcell.NewDevTtyFromDev(file.Name())
	}
	if tty, err := tcell.NewDevTty(); err == nil {
		return tty, nil
	}
	return tcell.NewStdIoTty() // there is no controlling terminal
}
