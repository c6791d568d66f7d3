package objects

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// protobufMagic opens every protobuf body of the Kubernetes API.
var protobufMagic = []byte("k8s\x00")

// A protobufObject can be read from protobuf. It keeps nothing of the bytes.
type protobufObject interface{ Unmarshal([]byte) error }

// The numbers of the fields that are read. What a body is stands before the list
// itself, and every list of the API has its metadata and its items under the same
// numbers. Source: k8s.io/apimachinery, pkg/runtime/generated.proto, Unknown.
const (
	fieldType = 1
	fieldRaw  = 2

	fieldListMeta = 1
	fieldItems    = 2
)

// decodeProtobuf reads a list item by item.
func decodeProtobuf(k Kind, body io.Reader, each func(Object) error) (Page, error) {
	if !k.protobuf {
		return Page{}, fmt.Errorf("%ss cannot be read as protobuf", k.Name)
	}
	m := &message{in: bufio.NewReaderSize(body, 64<<10), left: MaxPage}
	magic, err := m.in.Peek(len(protobufMagic))
	if !bytes.Equal(magic, protobufMagic) {
		if err != nil && err != io.EOF {
			return Page{}, fmt.Errorf("the list breaks off: %w", err)
		}
		return Page{}, errors.New("the body is not protobuf of the Kubernetes API")
	}
	m.in.Discard(len(magic))
	var is runtime.TypeMeta
	for {
		number, size, err := m.field()
		switch {
		case err == io.EOF:
			return Page{}, errors.New("the body holds no list")
		case err != nil:
			return Page{}, fmt.Errorf("read envelope: %w", err)
		}
		switch number {
		case fieldType:
			b, err := m.bytes(size)
			if err == nil {
				err = is.Unmarshal(b)
			}
			if err != nil {
				return Page{}, fmt.Errorf("read envelope: %w", err)
			}
		case fieldRaw:
			if !k.isList(is.Kind) {
				return Page{}, fmt.Errorf("the body is a %s, not a %sList", is.Kind, k.Name)
			}
			m.left = size
			return decodeItemsOf(k, m, each)
		default:
			if _, err := m.bytes(size); err != nil {
				return Page{}, fmt.Errorf("read envelope: %w", err)
			}
		}
	}
}

func decodeItemsOf(k Kind, m *message, each func(Object) error) (Page, error) {
	var page Page
	var item []byte
	omit := omissionOf(k.New())
	for i := 0; ; {
		number, size, err := m.field()
		switch {
		case err == io.EOF && m.left == 0:
			return page, nil
		case err != nil:
			return page, fmt.Errorf("read %sList: the list breaks off after %d items: %w", k.Name, i, unexpected(err))
		}
		b, err := m.bytes(size)
		if err != nil {
			return page, fmt.Errorf("read %sList: the list breaks off in item %d: %w", k.Name, i, err)
		}
		switch number {
		case fieldListMeta:
			var meta metav1.ListMeta
			if err := meta.Unmarshal(b); err != nil {
				return page, fmt.Errorf("read list metadata: %w", err)
			}
			page.Continue = meta.Continue
		case fieldItems:
			o := k.New()
			item = omit.appendRest(item[:0], b)
			if err := o.(protobufObject).Unmarshal(item); err != nil {
				return page, fmt.Errorf("read item %d: %w", i, err)
			}
			i++
			Strip(o)
			if err := each(o); err != nil {
				return page, err
			}
		}
	}
}

// A message is protobuf that is still coming.
type message struct {
	in   *bufio.Reader
	left int // bytes until its end
	buf  bytes.Buffer
}

// Wire types of fields.
const (
	wireVarint = 0
	wireBytes  = 2
)

// field begins the next field and returns its number, and the size of what it holds.
// Those that are mere numbers are passed over. At the end it returns io.EOF.
func (m *message) field() (number, size int, err error) {
	for {
		if m.left == 0 {
			return 0, 0, io.EOF
		}
		tag, err := binary.ReadUvarint(m)
		if err != nil {
			return 0, 0, err
		}
		value, err := binary.ReadUvarint(m)
		if err != nil {
			return 0, 0, unexpected(err)
		}
		switch tag & 7 {
		case wireVarint:
		case wireBytes:
			if value > uint64(m.left) {
				return 0, 0, fmt.Errorf("a field of %d bytes in %d", value, m.left)
			}
			return int(tag >> 3), int(value), nil
		default:
			return 0, 0, fmt.Errorf("a field of wire type %d", tag&7)
		}
	}
}

// bytes returns what a field holds. It is good until the next call, and takes no
// memory before it has come.
func (m *message) bytes(size int) ([]byte, error) {
	m.buf.Reset()
	n, err := io.CopyN(&m.buf, m.in, int64(size))
	m.left -= int(n)
	return m.buf.Bytes(), unexpected(err)
}

// ReadByte is for the numbers between fields.
func (m *message) ReadByte() (byte, error) {
	if m.left == 0 {
		return 0, io.EOF
	}
	b, err := m.in.ReadByte()
	if err == nil {
		m.left--
	}
	return b, err
}

func unexpected(err error) error {
	if err == io.EOF {
		return io.ErrUnexpectedEOF
	}
	return err
}
