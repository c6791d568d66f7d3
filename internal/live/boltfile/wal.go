package boltfile

import (
	"bufio"
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
	"strconv"
)

// This file reads the format of go.etcd.io/etcd/server/v3/storage/wal. That package would link etcd's server, Raft and
// the Prometheus client, so the tests read the files of a real etcd instead.

// The types of a walpb.Record.
const (
	metadataRecord = iota + 1
	entryRecord
	stateRecord
	crcRecord
	snapshotRecord
)

// A raftLog is the end of a member's WAL.
type raftLog struct {
	cluster, member string // hexadecimal
	commit          uint64
	// after is the index before that of requests[0], and last the highest that the log knows.
	after, last uint64
	// requests has the data of each later entry. It is nil for one that is no request.
	requests [][]byte

	crc uint32
}

// readWAL reads the entries after an index. With an error, the log has what came before the flaw.
func readWAL(ctx context.Context, dir string, after uint64) (*raftLog, error) {
	log := &raftLog{after: after}
	segments, err := segmentsAfter(dir, after)
	for i, file := range segments {
		if err := log.readSegment(ctx, file, i == len(segments)-1); err != nil {
			return log, fmt.Errorf("%s: %w", filepath.Base(file), err)
		}
	}
	return log, err
}

// segmentsAfter returns the files that can have entries after an index. Each is named after its sequence number and first index.
func segmentsAfter(dir string, after uint64) (files []string, _ error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	var previous uint64
	for _, e := range entries {
		var sequence, first uint64
		if _, err := fmt.Sscanf(e.Name(), "%016x-%016x.wal", &sequence, &first); err != nil || filepath.Ext(e.Name()) != ".wal" {
			continue
		}
		if first <= after {
			files = nil
		} else if len(files) > 0 && sequence != previous+1 {
			return nil, fmt.Errorf("the file before %s is missing", e.Name())
		}
		files, previous = append(files, filepath.Join(dir, e.Name())), sequence
	}
	if len(files) == 0 {
		return nil, errors.New("it has no files")
	}
	return files, nil
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

func (l *raftLog) readSegment(ctx context.Context, file string, isLast bool) error {
	f, err := os.Open(file)
	if err != nil {
		return err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return err
	}
	r := bufio.NewReader(f)
	for offset := int64(0); context.Cause(ctx) == nil; {
		var frame uint64
		if err := binary.Read(r, binary.LittleEndian, &frame); errors.Is(err, io.EOF) || (err == nil && frame == 0) {
			return nil // the rest is preallocated
		} else if err != nil {
			return err
		}
		offset += 8
		size, padding := int64(frame&(1<<56-1)), int64(0)
		if frame>>63 == 1 {
			padding = int64(frame >> 56 & 7)
		}
		if offset+size+padding > info.Size() {
			return fmt.Errorf("the record at byte %d ends after the file", offset)
		}
		data := make([]byte, size+padding)
		if _, err := io.ReadFull(r, data); err != nil {
			return err
		}
		record, isValid := l.verify(data[:size])
		switch {
		case !isValid && isLast && isTorn(data, offset):
			return nil // it was never synced, so never acknowledged
		case !isValid:
			return fmt.Errorf("the record at byte %d does not match its CRC", offset)
		}
		if err := l.add(record[1].varint, record[3].bytes); err != nil {
			return err
		}
		offset += size + padding
	}
	return context.Cause(ctx)
}

// verify decodes a walpb.Record, whose CRC covers all records so far.
func (l *raftLog) verify(data []byte) (record message, isValid bool) {
	record, isValid = parseMessage(data)
	if record[1].varint != crcRecord {
		l.crc = crc32.Update(l.crc, castagnoli, record[3].bytes)
	} else if l.crc == 0 { // it continues a file that was not read
		l.crc = uint32(record[2].varint)
	}
	return record, isValid && l.crc == uint32(record[2].varint)
}

// isTorn reports whether one of the sectors of a record at an offset was never written.
func isTorn(data []byte, offset int64) bool {
	for len(data) > 0 {
		n := min(len(data), int(sector-offset%sector))
		if bytes.Count(data[:n], []byte{0}) == n {
			return true
		}
		data, offset = data[n:], offset+int64(n)
	}
	return false
}

func (l *raftLog) add(recordType uint64, data []byte) error {
	m, ok := parseMessage(data)
	switch {
	case !ok:
		return errors.New("a record cannot be decoded")
	case recordType == metadataRecord: // etcdserverpb.Metadata
		l.member, l.cluster = strconv.FormatUint(m[1].varint, 16), strconv.FormatUint(m[2].varint, 16)
	case recordType == stateRecord: // raftpb.HardState
		l.commit = m[3].varint
	case recordType == snapshotRecord: // walpb.Snapshot
		l.last = max(l.last, m[1].varint)
	case recordType == entryRecord:
		return l.addEntry(m)
	case recordType != crcRecord:
		return fmt.Errorf("a record has the unknown type %d", recordType)
	}
	return nil
}

// addEntry adds a raftpb.Entry. It replaces any with the same or a later index, as after a change of leader.
func (l *raftLog) addEntry(entry message) error {
	const normal = 0
	index, request := entry[3].varint, entry[4].bytes
	if l.last = index; index <= l.after {
		l.requests = nil
		return nil
	}
	position := index - l.after - 1
	if position > uint64(len(l.requests)) {
		return fmt.Errorf("the entries before %d are missing", index)
	}
	if entry[1].varint != normal {
		request = nil
	}
	l.requests = append(l.requests[:position], request)
	return nil
}
