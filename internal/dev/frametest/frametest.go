// Package frametest writes etcd values as an API server with --storage-compression-config does.
package frametest

import (
	"bytes"
	"compress/flate"
	"encoding/binary"
	"hash/crc32"
)

// Compressed returns the DEFLATE frame of a serialized object.
func Compressed(plain string) string { return Frame(1, Deflated(len(plain), plain)) }

// Deflated returns the body of a DEFLATE frame that declares a size.
func Deflated(size int, plain string) string {
	body := bytes.NewBuffer(binary.AppendUvarint(nil, uint64(size)))
	w, _ := flate.NewWriter(body, flate.BestSpeed) // the level is valid, and a buffer takes every write
	_, _ = w.Write([]byte(plain))
	_ = w.Close()
	return body.String()
}

// Frame returns a body behind a valid header.
func Frame(algorithm byte, body string) string {
	head := append([]byte("\x00k8s"), algorithm)
	checksum := crc32.Checksum([]byte(string(head)+body), crc32.MakeTable(crc32.Castagnoli))
	return string(binary.LittleEndian.AppendUint32(head, checksum)) + body
}
