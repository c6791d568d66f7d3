// Package mountpath relates paths in a container to its volume mounts.
package mountpath

import (
	"path"
	"slices"
	"strings"
)

// Covered reports whether file is one of the mount paths, or is below one.
func Covered(mountPaths []string, file string) bool {
	return slices.ContainsFunc(mountPaths, func(mount string) bool {
		return strings.HasPrefix(path.Clean(file)+"/", strings.TrimSuffix(path.Clean(mount), "/")+"/")
	})
}
