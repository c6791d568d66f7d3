package interpret

import (
	"strings"
	"time"

	"github.com/ktriage/ktriage/internal/parse/needle"
)

// Topics say what else than the catalogue's messages a line may have. The prefilter finds their literals
// in its one pass, so that only those lines need to be searched again.
type Topics uint8

// The topics.
const (
	HasVersion    Topics = 1 << iota // for VersionReader
	HasDuration                      // for Duration
	HasRange                         // for LargeRange
	HasTrace                         // for Trace and StepReader
	HasScheduling                    // NodesAvailable or PodBound

	AllTopics = ^Topics(0)
)

// Has reports whether t includes one of the topics.
func (t Topics) Has(topics Topics) bool { return t&topics != 0 }

// Parts of the scheduler's messages about a pod.
const NodesAvailable, PodBound = "odes are available", "Successfully bound pod"

// traceMark is too short for the prefilter. etcd writes the word in lower case.
var traceMark = needle.New("race[")

// topicWords are lower-case literals, one of which a line with the topic has.
type topicWords struct {
	topic    Topics
	literals []string
}

func topicLiterals() []topicWords {
	var durations, versions []string
	for _, label := range durationLabels {
		durations = append(durations, lowerASCII(label.Text))
	}
	for _, f := range versionForms {
		versions = append(versions, mostSelective(f.pattern.required())...)
	}
	return []topicWords{
		{HasVersion, versions}, {HasDuration, durations}, {HasRange, []string{rangeEnd.Text}},
		{HasScheduling, []string{NodesAvailable, lowerASCII(PodBound)}},
	}
}

var durationLabels = needle.All(
	`"took":"`, "total time: ", "took too long (", "sync duration of ", `"time spent":"`, "Waited for ", "request took ",
	` delay="`, "took too long [", `"exceeded-duration":"`, ` latency="`,
)

// Duration returns how long a line says that something took, or 0.
func Duration(s string) time.Duration {
	for _, label := range durationLabels {
		if i := label.Index(s); i >= 0 {
			rest := s[i+len(label.Text):]
			if end := strings.IndexAny(rest, `"), `); end >= 0 {
				rest = rest[:end]
			}
			if d, err := time.ParseDuration(rest); err == nil && d > 0 {
				return d
			}
		}
	}
	return 0
}
