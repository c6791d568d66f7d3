package etcdfile

import (
	"encoding/binary"

	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// A Role is what a file is to etcd.
type Role int

// The roles.
const (
	Unrelated Role = iota
	Database
	Auxiliary // the WAL, Raft snapshots, and temporary files that may be half written
)

// HeadSize is how much of a file RoleOf needs.
const HeadSize = 32 << 10

var (
	memberDB  = lazyregexp.New(`(^|/)snap/db$`)
	walFile   = lazyregexp.New(`(^|/)[0-9a-f]{16}-[0-9a-f]{16}\.wal(\.broken)?$`)
	auxiliary = lazyregexp.New(`(^|/)([-0-9a-f]{16,33}\.snap(\.\w+)?|db\.tmp[.\d]*|snap/tmp\d+|wal/\d\.tmp)$`)
)

// RoleOf classifies a file by its slash-separated name and its first bytes. Names
// count because a damaged database may have lost its header, and because a WAL full
// of Secrets can pass for text.
func RoleOf(name string, head []byte) Role {
	switch {
	case walFile().MatchString(name), auxiliary().MatchString(name):
		return Auxiliary
	case memberDB().MatchString(name):
		return Database
	}
	const boltMagic = 0xED0CDAED
	for _, meta := range [...]int{0, 4 << 10, 16 << 10} { // either meta page
		if len(head) >= meta+20 && binary.NativeEndian.Uint32(head[meta+16:]) == boltMagic {
			return Database
		}
	}
	return Unrelated
}
