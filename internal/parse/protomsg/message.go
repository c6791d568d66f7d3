// Package protomsg reads single fields of a protobuf message without its generated code.
package protomsg

import "google.golang.org/protobuf/encoding/protowire"

// A Message is encoded protobuf. A field that is missing, or that follows a damaged one, reads as empty.
type Message []byte

// All returns the values of a field: the content of a string or message, or an encoded number.
func (m Message) All(field protowire.Number) (values []Message) {
	for len(m) > 0 {
		num, typ, n := protowire.ConsumeField(m)
		if n < 0 {
			break
		}
		if value := m[protowire.SizeTag(num):n]; num == field {
			if typ == protowire.BytesType {
				value, _ = protowire.ConsumeBytes(value)
			}
			values = append(values, value)
		}
		m = m[n:]
	}
	return values
}

// Check returns an error if a field is damaged. It does not look into nested messages.
func (m Message) Check() error {
	for len(m) > 0 {
		_, _, n := protowire.ConsumeField(m)
		if n < 0 {
			return protowire.ParseError(n)
		}
		m = m[n:]
	}
	return nil
}

// One returns the first value of a field.
func (m Message) One(field protowire.Number) Message { return append(m.All(field), nil)[0] }

// Number returns the value of a varint field.
func (m Message) Number(field protowire.Number) uint64 {
	v, _ := protowire.ConsumeVarint(m.One(field))
	return v
}

// Entry returns the value of a key in a field that is a map of strings.
func (m Message) Entry(field protowire.Number, key string) string {
	for _, pair := range m.All(field) {
		if string(pair.One(1)) == key {
			return string(pair.One(2))
		}
	}
	return ""
}
