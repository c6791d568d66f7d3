// Package etcdvalue reads the values that the API server stores in etcd.
package etcdvalue

import (
	"bytes"
	"compress/flate"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io"
)

// The reasons why a value cannot be read.
var (
	ErrEncrypted        = errors.New("the value is encrypted")
	ErrUnknownAlgorithm = errors.New("the value is compressed with an unknown algorithm")
	ErrDamaged          = errors.New("the value's compression frame is damaged")
)

// A frame of --storage-compression-config is the magic, the algorithm, a CRC32C of all other bytes, and the body.
// Source: k8s.io/apiserver, pkg/storage/value/compression/format.go.
const (
	frameMagic     = "\x00k8s"
	checksumOffset = 5
	headerSize     = 9

	algorithmStored  = 0
	algorithmDeflate = 1

	// maxInflated is the API server's own limit, MaxPlaintextBytes.
	maxInflated = 1472 << 10
)

// Unframe returns the serialized object of a stored value. That is the value itself, unless it is compressed.
func Unframe(value []byte) ([]byte, error) {
	switch {
	case bytes.HasPrefix(value, []byte("k8s:enc:")): // encryption wraps the frame
		return nil, ErrEncrypted
	case len(value) == 0 || value[0] != frameMagic[0]: // no serializer begins with that byte
		return value, nil
	case len(value) < headerSize || !bytes.HasPrefix(value, []byte(frameMagic)):
		return nil, ErrDamaged
	}
	body, table := value[headerSize:], crc32.MakeTable(crc32.Castagnoli)
	checksum := crc32.Update(crc32.Checksum(value[:checksumOffset], table), table, body)
	if checksum != binary.LittleEndian.Uint32(value[checksumOffset:]) {
		return nil, ErrDamaged
	}
	switch value[len(frameMagic)] {
	case algorithmStored:
		return body, nil
	case algorithmDeflate:
		return inflate(body)
	}
	return nil, ErrUnknownAlgorithm
}

// IsOpaque reports whether an error of [Unframe] is about a value that may well be intact.
func IsOpaque(err error) bool {
	return errors.Is(err, ErrEncrypted) || errors.Is(err, ErrUnknownAlgorithm)
}

// inflate reads a length in its shortest encoding, and a DEFLATE stream of exactly that length which ends with the body.
func inflate(body []byte) ([]byte, error) {
	size, width := binary.Uvarint(body)
	if size == 0 || size > maxInflated || width != len(binary.AppendUvarint(nil, size)) {
		return nil, ErrDamaged
	}
	stream := bytes.NewReader(body[width:])
	plain, err := io.ReadAll(io.LimitReader(flate.NewReader(stream), int64(size)+1))
	if err != nil || uint64(len(plain)) != size || stream.Len() > 0 {
		return nil, ErrDamaged
	}
	return plain, nil
}
