package boltfile

import (
	"fmt"
	"runtime/debug"
	"time"

	bolt "go.etcd.io/bbolt"
)

// ClusterVersion returns the version that a stopped member's database records for its cluster, such as "3.5.0". It may be
// empty. Source: go.etcd.io/etcd/server/v3/storage/schema.
func ClusterVersion(path string) (version string, err error) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("bbolt cannot read %s: %v", path, r)
		}
	}()
	db, err := bolt.Open(path, 0, &bolt.Options{ReadOnly: true, Timeout: 200 * time.Millisecond})
	if err != nil {
		return "", err
	}
	defer db.Close()
	err = db.View(func(tx *bolt.Tx) error {
		if cluster := tx.Bucket([]byte("cluster")); cluster != nil {
			version = string(cluster.Get([]byte("clusterVersion")))
		}
		return nil
	})
	return version, err
}
