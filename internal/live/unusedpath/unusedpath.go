// Package unusedpath checks that a setting does not let a program write to a path of the node that holds something else.
package unusedpath

import (
	"fmt"
	"os"
	"path"
	"strings"

	"github.com/ktriage/ktriage/internal/analysis/filesettings"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// podLogDirectory matches NAMESPACE_NAME_UID. The UID of a static pod is a hash.
var podLogDirectory = lazyregexp.New(`^[^_]+_[^_]+_[0-9a-f-]{32,36}$`)

// CheckLogDirectory refuses a directory for the logs of pods that holds something else, which the kubelet would delete.
// A relative path starts beside the kubelet's configuration file. resolve says where this process finds a path of the node.
func CheckLogDirectory(dir, kubeletConfig string, resolve func(string) string) error {
	if dir == "" {
		return nil
	}
	if !path.IsAbs(dir) {
		dir = path.Join(path.Dir(kubeletConfig), dir)
	}
	entries, _ := os.ReadDir(resolve(dir)) // the kubelet creates a missing one
	for _, entry := range entries {
		if !podLogDirectory().MatchString(entry.Name()) && entry.Name() != "lost+found" {
			return fmt.Errorf("%s holds %s", dir, entry.Name())
		}
	}
	return nil
}

// CheckFile refuses a flag that lets a static pod overwrite a file of the node.
func CheckFile(pod *content.Pod, flag string, resolve func(string) string) error {
	for value := range strings.SplitSeq(filesettings.Flags(pod)[strings.TrimPrefix(flag, "--")], ",") {
		if value = strings.TrimPrefix(value, "file://"); !path.IsAbs(value) {
			value = path.Join("/", pod.Container().WorkingDir, value)
		}
		file := pod.OnNode(value)
		appendsToLog := strings.Contains(flag, "log") && (path.Ext(file) == ".log" || strings.HasPrefix(file, "/var/log/"))
		info, err := os.Stat(resolve(file))
		if hasContent := err == nil && info.Mode().IsRegular() && info.Size() > 0; hasContent && !appendsToLog {
			return fmt.Errorf("%s exists already", file)
		}
	}
	return nil
}
