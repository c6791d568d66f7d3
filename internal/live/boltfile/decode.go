package boltfile

import (
	"bytes"
	"encoding/json"

	"google.golang.org/protobuf/encoding/protowire"
)

// A message holds the first fields of a protobuf message, by number, without copying them.
type message [7]struct {
	bytes  []byte
	varint uint64
}

func parseMessage(b []byte) (m message, ok bool) {
	for len(b) > 0 {
		number, kind, n := protowire.ConsumeTag(b)
		if n < 0 {
			return m, false
		}
		b = b[n:]
		switch kept := int(number) < len(m); {
		case kept && kind == protowire.BytesType:
			m[number].bytes, n = protowire.ConsumeBytes(b)
		case kept && kind == protowire.VarintType:
			m[number].varint, n = protowire.ConsumeVarint(b)
		default:
			n = protowire.ConsumeFieldValue(number, kind, b)
		}
		if n < 0 {
			return m, false
		}
		b = b[n:]
	}
	return m, true
}

// wellFormed reports whether a value has the syntax of one of the API server's
// storage encodings. It knows no schema.
func wellFormed(value []byte) bool {
	if b, ok := bytes.CutPrefix(value, []byte("k8s\x00")); ok {
		unknown, envelopeOK := parseMessage(b) // runtime.Unknown: type, then object
		object, objectOK := parseMessage(unknown[2].bytes)
		_, metadataOK := parseMessage(object[1].bytes)
		return envelopeOK && objectOK && metadataOK && len(unknown[1].bytes) > 0 && len(unknown[2].bytes) > 0
	}
	const cborTag = "\xd9\xd9\xf7"
	return bytes.HasPrefix(value, []byte(cborTag)) || bytes.HasPrefix(bytes.TrimSpace(value), []byte("{")) && json.Valid(value)
}
