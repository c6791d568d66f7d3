//go:build !unix

package boltfile

import "errors"

func freeBytes(string) (int64, error) { return 0, errors.ErrUnsupported }
