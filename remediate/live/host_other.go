//go:build !unix

package live

import "errors"

func room(string) (int64, error) { return 0, errors.ErrUnsupported }
