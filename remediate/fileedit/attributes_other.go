//go:build !linux

package fileedit

import (
	"errors"
	"io/fs"
	"os"
	"time"
)

var errPlatform = errors.New("a node's files can be edited only on Linux; add --ssh=HOST")

func attributesOf(string) (attributes, error) { return attributes{}, errPlatform }

func (attributes) apply(*os.File) error { return errPlatform }

func changeTime(info fs.FileInfo) time.Time { return info.ModTime() }
