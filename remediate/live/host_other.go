//go:build !unix

package live

import (
	"errors"
	"os"
)

func lockFile(*os.File) error { return nil }

func room(string) (int64, error) { return 0, errors.ErrUnsupported }
