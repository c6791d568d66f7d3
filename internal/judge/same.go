package judge

import (
	"bytes"
	"reflect"
	"unsafe"

	"github.com/ktriage/ktriage/checks"
)

// areSame is reflect.DeepEqual for findings. Most are untouched copies, and comparing their memory is far cheaper than reflection.
func areSame(a, b []checks.Finding) bool {
	if len(a) != len(b) {
		return false
	}
	for i := range a {
		if !bytes.Equal(memoryOf(&a[i]), memoryOf(&b[i])) && !reflect.DeepEqual(&a[i], &b[i]) {
			return false
		}
	}
	return true
}

func memoryOf(f *checks.Finding) []byte {
	return unsafe.Slice((*byte)(unsafe.Pointer(f)), unsafe.Sizeof(*f))
}
