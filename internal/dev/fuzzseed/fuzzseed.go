// Package fuzzseed reads the inputs that fuzzing has found for a target. They are packed into one file,
// testdata/seeds/TARGET.txt, which make fuzz extends.
//
// Each line is one input. It has the values as go test writes them, such as string("a") or int64(3), separated by tabs.
package fuzzseed

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/internal/dev/tier"
)

// Add adds the packed inputs of a target to its corpus, or a sample of them under make test. A new target has none.
func Add(f *testing.F) {
	f.Helper()
	path := filepath.Join("testdata", "seeds", f.Name()+".txt")
	text, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		f.Fatal(err)
	}
	for _, line := range tier.Sample(slices.Collect(strings.Lines(string(text))), 8) {
		var values []any
		for field := range strings.SplitSeq(strings.TrimSpace(line), "\t") {
			value, err := parse(field)
			if err != nil {
				f.Fatalf("%s: %s: %v", path, field, err)
			}
			values = append(values, value)
		}
		f.Add(values...)
	}
}

// scalars are the types that fmt.Sscan reads.
var scalars = []any{false, int(0), int16(0), int32(0), int64(0), uint(0), uint16(0), uint32(0), uint64(0)}

func parse(field string) (any, error) {
	kind, literal, _ := strings.Cut(strings.TrimSuffix(field, ")"), "(")
	switch kind {
	case "string":
		return strconv.Unquote(literal)
	case "[]byte":
		s, err := strconv.Unquote(literal)
		return []byte(s), err
	}
	for _, zero := range scalars {
		if t := reflect.TypeOf(zero); t.Name() == kind {
			value := reflect.New(t)
			_, err := fmt.Sscan(literal, value.Interface())
			return value.Elem().Interface(), err
		}
	}
	return nil, fmt.Errorf("the type %q is not supported", kind)
}
