package evidence_test

import (
	"context"
	"fmt"
	"log"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/collectors/evidence"
)

// This example collects one fact from the saved metrics of two etcd members.
// The second file lacks the metrics, so its answer is a gap instead of a zero.
func Example() {
	ctx := context.Background()
	saved := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	source, err := evidence.New(ctx, []evidence.File{
		evidence.Bytes("cp-1.txt", saved, []byte("etcd_server_has_leader 1\nprocess_open_fds 120\nprocess_max_fds 65536\n")),
		evidence.Bytes("cp-2.txt", saved, []byte("etcd_server_has_leader 1\netcd_server_is_leader 0\n")),
	}, evidence.Options{})
	if err != nil {
		log.Fatal(err)
	}

	collected := collectors.Collect(ctx, source, source.At, source.Window, collectors.Options{}, etcd.OpenFiles)
	answers, gap := etcd.OpenFiles.Answers(collected.Snapshot)
	if gap != nil {
		log.Fatal(gap)
	}
	for _, a := range answers {
		if a.Gap != nil {
			fmt.Printf("%s: %s\n", a.Target, a.Gap.Reason)
			continue
		}
		fmt.Printf("%s: %.0f of %.0f file descriptors are open\n", a.Target, a.Value.Open, a.Value.Limit)
	}
	// Output:
	// etcd/cp-1: 120 of 65536 file descriptors are open
	// etcd/cp-2: absent
}
