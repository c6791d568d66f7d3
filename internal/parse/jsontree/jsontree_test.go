package jsontree

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"reflect"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/internal/dev/fuzzseed"
)

type Embedded struct{ Name, Inner string }

type sample struct {
	Embedded
	Name  string
	Small int8 `json:"n,omitempty"`
	On    *bool
	Data  []byte
	At    *time.Time
	Any   any
	Map   map[string][]string
	More  []sample
}

func FuzzAgreesWithEncodingJSON(f *testing.F) {
	fuzzseed.Add(f)
	for _, s := range []string{
		`{"name":"a\n\u00fc…","INNER":"b","n":12,"on":false,"data":"aGk=","at":"2026-01-02T03:04:05Z","any":[1.5e3],"map":{"k":["v"],"e":[]},"more":[{"n":-1},null]}`,
		`{"n":300,"name":1,"inner":"still read"}`, `{"on":null,"more":{}}`, "\n    [1 ,\t2]\r\n", `{"a":01}`, `{"a":"\x"}`, `{"a":tru`, `[1,]`, `{"a" 1}`, `{} x`, `"` + "\xff" + `"`, ``,
	} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, text string) {
		v, err := new(Parser).Parse([]byte(text))
		if valid := json.Valid([]byte(text)); valid != (err == nil) {
			t.Fatalf("%q: got the error %v, but valid is %t", text, err, valid)
		}
		// encoding/json merges repeated arrays, and stops at the error of a custom type.
		lower := strings.ToLower(text)
		if err != nil || strings.Count(lower, "more") > 1 {
			return
		}
		var got, want sample
		_, err = (&Decoder{Limit: 1 << 30}).Decode(v, &got)
		wantErr := json.Unmarshal([]byte(text), &want)
		if (err == nil) != (wantErr == nil) {
			t.Fatalf("%q: got the error %v, want %v", text, err, wantErr)
		}
		if diff := cmp.Diff(want, got); diff != "" && (err == nil || !strings.Contains(lower, `"at"`)) {
			t.Errorf("%q (-want +got):\n%s", text, diff)
		}
	})
}

func TestDecoderSkipsFieldsAndBoundsMemory(t *testing.T) {
	d := Decoder{Limit: 10_000, Keep: func(_ reflect.Type, f reflect.StructField) bool { return f.Name != "Inner" }}
	decode := func(text string) (s sample, err error) {
		v, err := new(Parser).Parse([]byte(text))
		if err != nil {
			t.Fatal(err)
		}
		_, err = d.Decode(v, &s)
		return s, err
	}
	if s, err := decode(`{"name":"a","inner":"b"}`); err != nil || s.Name != "a" || s.Inner != "" {
		t.Errorf("got %+v, %v; want only the name", s, err)
	}
	for _, text := range []string{`{"more":[` + strings.Repeat("{},", 100) + "{}]}", `{"unread":[` + strings.Repeat("0,", MaxNodes) + "0]}"} {
		if _, err := decode(text); !errors.Is(err, ErrTooLarge) {
			t.Errorf("%.20s: got %v, want %v", text, err, ErrTooLarge)
		}
	}
}

func TestStream(t *testing.T) {
	long := `"` + strings.Repeat("x", 5000) + `"`
	for _, c := range []struct {
		name  string
		input io.Reader
		want  string
	}{
		{"values with their lines", strings.NewReader("{\"a\":[\n1,\n\n" + long + ",\n{\"b\":2}], \"c\":[]}"), "a 1:1 3:5002 4:7 c <nil>"},
		{"a number across two reads", strings.NewReader(`{"a":[` + strings.Repeat(" ", 2040) + "12345]}"), "a 0:5 <nil>"},
		{"a value over the limit", strings.NewReader(`{"a":[[` + long + "," + long + "]]}"), "a the value is too long"},
		{"the end of the input", strings.NewReader(`{"a":[1,{"b"`), "a 0:1 unexpected EOF"},
		{"a missing comma", strings.NewReader(`{"a":[1 2]}`), `a 0:1 invalid character '2', want ','`},
		{"a trailing comma", strings.NewReader(`{"a":[1,]}`), "a 0:1 invalid character ']' looking for beginning of value"},
		{"the reader's error", io.MultiReader(strings.NewReader(`{"a":[{`), iotest.ErrReader(errors.New("timeout"))), "a timeout"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s, got := NewStream(c.input, 6000), ""
			err := s.Members(func(key string) error {
				got += key + " "
				return s.Elements(func() error {
					line := s.Line()
					v, err := s.Next()
					if err == nil {
						got += fmt.Sprintf("%d:%d ", line, len(v.Raw()))
					}
					return err
				})
			})
			if got += fmt.Sprint(err); got != c.want {
				t.Errorf("got %s, want %s", got, c.want)
			}
		})
	}
}
