package machine

import (
	"encoding/binary"
	"os"
	"path/filepath"

	"github.com/ktriage/ktriage/internal/parse/protomsg"
)

// walMetadata returns the encoded member and cluster ID with which each file of a WAL begins, or nil.
// Source: etcd, server/storage/wal/encoder.go and walpb/record.proto.
func walMetadata(dir string) []byte {
	entries, _ := os.ReadDir(dir)
	for _, e := range entries {
		if filepath.Ext(e.Name()) == ".wal" {
			start, _ := readSome(filepath.Join(dir, e.Name()), 256)
			return metadataOf(start)
		}
	}
	return nil
}

func metadataOf(wal []byte) []byte {
	const headerSize, metadataType, typeField, dataField = 8, 1, 1, 3
	for len(wal) >= headerSize {
		header := binary.LittleEndian.Uint64(wal)
		size, padding := header&(1<<56-1), header>>56&7
		if size == 0 || headerSize+size+padding > uint64(len(wal)) {
			return nil
		}
		record := protomsg.Message(wal[headerSize : headerSize+size])
		wal = wal[headerSize+size+padding:]
		if record.Number(typeField) == metadataType {
			return record.One(dataField)
		}
	}
	return nil
}
