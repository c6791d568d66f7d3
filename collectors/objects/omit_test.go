package objects

import (
	"bytes"
	"reflect"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// fill gives every string, number, list and pointer in v a value.
func fill(v reflect.Value) {
	switch v.Kind() {
	case reflect.String:
		v.SetString("text")
	case reflect.Int32, reflect.Int64:
		v.SetInt(1)
	case reflect.Bool:
		v.SetBool(true)
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(v.Elem())
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 2, 2))
		fill(v.Index(0))
		fill(v.Index(1))
	case reflect.Map:
		if _, ok := v.Interface().(map[string]string); ok {
			v.Set(reflect.ValueOf(map[string]string{"kubernetes.io/key": "value"}))
		}
	case reflect.Struct:
		for i := range v.NumField() {
			if v.Field(i).CanSet() {
				fill(v.Field(i))
			}
		}
	}
}

func TestOnlyWhatStripRemovesIsOmitted(t *testing.T) {
	for _, k := range kinds {
		full := k.New()
		omit := omissionOf(full)
		if omit == nil {
			continue
		}
		fill(reflect.ValueOf(full).Elem())
		whole, err := full.(interface{ Marshal() ([]byte, error) }).Marshal()
		if err != nil {
			t.Fatal(err)
		}
		stripped := func(b []byte) Object {
			o := k.New()
			if err := o.(protobufObject).Unmarshal(b); err != nil {
				t.Fatalf("%s: %v", k.Name, err)
			}
			Strip(o)
			return o
		}
		rest := omit.appendRest(nil, whole)
		if len(rest) >= len(whole) {
			t.Errorf("%s: got %d of %d bytes, want fewer", k.Name, len(rest), len(whole))
		}
		if diff := cmp.Diff(stripped(whole), stripped(rest)); diff != "" {
			t.Errorf("%s: -want +got:\n%s", k.Name, diff)
		}
	}
}

func TestAMalformedMessageIsLeftToTheDecoder(t *testing.T) {
	omit := omission{{1, omission{{field: 2}}}, {field: 3}}
	for _, message := range []string{"\x80", "\x0a\x05ab", "\x0a\x03\x12\x05a", "\x1a", "\x18\x01", "\x1f"} {
		if got := omit.appendRest(nil, []byte(message)); !bytes.Equal(got, []byte(message)) {
			t.Errorf("got %q, want %q", got, message)
		}
	}
}
