package interpret

import (
	"testing"

	"github.com/ktriage/ktriage/internal/parse/logline"
)

func TestTopics(t *testing.T) {
	long := Scanner{repeats: repeats{lines: repeatSlots}}
	for range 3 { // the third time, from its cache
		for _, c := range []struct {
			message string
			want    Topics
		}{
			{`"Watch closed" resource="pods" items=12`, 0},
			{`"Kubelet version" kubeletVersion="v1.34.0"`, HasVersion},
			{`Waited for 1.2s due to client-side throttling`, HasDuration},
			{`Trace[12]: "List" (total time: 600ms):`, HasTrace | HasDuration},
			{`key:\"/registry/pods/\" range_end:\"/registry/pods0\"`, HasRange},
			{`0/3 nodes are available`, HasScheduling},
			{`"Successfully bound pod to node"`, HasScheduling},
		} {
			long.Classify(Kubelet, new(logline.Parse("I0102 03:04:05.000000 1 a.go:1] "+c.message)))
			if got := long.Topics(); got != c.want {
				t.Errorf("%s: got %05b, want %05b", c.message, got, c.want)
			}
		}
	}
}
