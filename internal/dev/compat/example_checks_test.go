// This is checks/example_test.go of release 0af444ad. Do not adapt it to a changed API.

package compat

import (
	"context"
	"fmt"
	"log"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/etcd"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/evidence"
)

// This example runs two checks on the saved metrics of an etcd member. The metrics
// lack what the second check reads, so its finding is unknown.
func Example_checks() {
	const metrics = `etcd_server_has_leader 1
etcd_mvcc_db_total_size_in_bytes 2.1e+09
etcd_mvcc_db_total_size_in_use_in_bytes 2.0e+09
etcd_server_quota_backend_bytes 2.147483648e+09
`
	ctx := context.Background()
	saved := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	files := []evidence.File{evidence.Bytes("cp-1.txt", saved, []byte(metrics))}
	source, err := evidence.New(ctx, files, evidence.Options{})
	if err != nil {
		log.Fatal(err)
	}

	chosen := []*checks.Check{etcd.DBQuotaUsage, etcd.WALFsyncSlow} // suite.All returns every check
	collected := collectors.Collect(ctx, source, source.At, source.Window, collectors.Options{}, checks.Facts(chosen)...)
	for _, f := range checks.Run(collected.Snapshot, chosen) {
		fmt.Printf("%s %s %s: %s\n", f.Status, f.Check, f.Target, f.Summary)
	}
	// Output:
	// critical etcd-db-quota-usage etcd/cp-1: database fills 98% of its 2.0 GiB quota; 95.4 MiB of the database is free pages
	// unknown etcd-wal-fsync-slow etcd/cp-1: the /metrics response does not include etcd_disk_wal_fsync_duration_seconds
}
