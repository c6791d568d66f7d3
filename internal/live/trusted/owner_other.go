//go:build !unix

package trusted

import (
	"io/fs"
	"os"
)

const openFlags = os.O_RDONLY

func onlyOwnerWrites(_, _ fs.FileInfo) bool { return false }
