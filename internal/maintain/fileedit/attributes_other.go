//go:build !linux

package fileedit

import (
	"errors"
	"os"
)

var errPlatform = errors.New("a node's files can be edited only on Linux; add --ssh=HOST")

func attributesOf(string) (attributes, error) { return attributes{}, errPlatform }

func (attributes) apply(*os.File) error { return errPlatform }
