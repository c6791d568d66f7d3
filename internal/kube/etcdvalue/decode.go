package etcdvalue

import (
	"bytes"
	"encoding/json"

	"k8s.io/apimachinery/pkg/runtime"
)

// Decode reads a built-in object that is stored as protobuf or JSON, compressed or not.
func Decode(value []byte, object interface{ Unmarshal([]byte) error }) error {
	plain, err := Unframe(value)
	if err != nil {
		return err
	}
	encoded, isProtobuf := bytes.CutPrefix(plain, []byte("k8s\x00"))
	if !isProtobuf {
		return json.Unmarshal(plain, object)
	}
	var envelope runtime.Unknown
	if err := envelope.Unmarshal(encoded); err != nil {
		return err
	}
	return object.Unmarshal(envelope.Raw)
}
