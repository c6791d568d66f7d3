package boltfile

import (
	"encoding/binary"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"testing"

	bolt "go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/protobuf/proto"

	"github.com/ktriage/ktriage/collectors/keyspace"
)

// BenchmarkMillionKeys reports the live heap for a 2 GB file, which it writes first.
func BenchmarkMillionKeys(b *testing.B) {
	path := filepath.Join(b.TempDir(), "db")
	db := must(bolt.Open(path, 0o600, &bolt.Options{NoSync: true, NoGrowSync: true}))
	value := fmt.Appendf(nil, `{"data":"%01900d"}`, 0)
	for batch := range int64(100) {
		tx := must(db.Begin(true))
		must(tx.CreateBucketIfNotExists([]byte("meta")))
		keys := must(tx.CreateBucketIfNotExists([]byte("key")))
		keys.FillPercent = 1
		for i := range int64(10_000) {
			rev, k := batch*10_000+i+2, []byte{8: '_', revisionSize - 1: 0}
			binary.BigEndian.PutUint64(k, uint64(rev))
			kv := &mvccpb.KeyValue{Key: fmt.Appendf(nil, "/registry/pods/a/%d", rev), ModRevision: rev, Value: value}
			must(0, keys.Put(k, must(proto.Marshal(kv))))
		}
		must(0, tx.Commit())
	}
	must(0, db.Close())
	var s *scan
	for b.Loop() {
		s = newScan(keyspace.Options{Depth: 1})
		s.Size = must(os.Stat(path)).Size()
		must(0, s.read(b.Context(), must(os.Open(path))))
	}
	var m runtime.MemStats
	runtime.GC()
	runtime.GC() // empties the writer's page pool
	runtime.ReadMemStats(&m)
	b.ReportMetric(float64(m.HeapAlloc)/1e6, "heap-MB")
	b.ReportMetric(float64(s.Size)/1e6, "file-MB")
	b.ReportMetric(float64(len(s.seen)), "keys")
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}
