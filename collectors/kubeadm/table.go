package kubeadm

import (
	_ "embed"
	"fmt"
	"strings"
	"sync"

	"github.com/ktriage/ktriage/internal/kube/lifecycle"
)

//go:embed table.txt
var table string

// The minor versions that the table covers.
const oldest, newest = lifecycle.Oldest, lifecycle.Newest

// A kind is what a row describes.
type kind string

const (
	flagRow      kind = "flag"
	podSubnetRow kind = "flag-if-pod-subnet"
	mountRow     kind = "mount" // named as its volume; the path is the same on the host and in the container
	probeRow     kind = "probe"
	fieldRow     kind = "field"
	settingRow   kind = "setting" // of the kubelet
)

// A row is one thing that kubeadm writes. Its value may have {variables}.
type row struct {
	program     string
	kind        kind
	name, value string
}

// A span is a row and the minor versions that write it.
type span struct {
	from, to int
	row
}

var spans = sync.OnceValue(func() (all []span) {
	for line := range strings.Lines(table) {
		if strings.HasPrefix(line, "#") {
			continue
		}
		var s span
		if _, err := fmt.Sscanf(line, "1.%d-1.%d %s %s %s %s", &s.from, &s.to, &s.program, &s.kind, &s.name, &s.value); err != nil {
			panic(fmt.Sprintf("kubeadm: table.txt: %q: %v", line, err))
		}
		all = append(all, s)
	}
	return all
})

// rows returns what a version writes for a program. Beyond the table the two nearest versions decide, and all of them
// if the version is 0: sure is what they have in common, and perhaps the rest.
func rows(program string, minor int) (sure, perhaps []row) {
	from, to := minor, minor
	switch {
	case minor <= 0:
		from, to = oldest, newest
	case minor < oldest:
		from, to = oldest, oldest+1
	case minor > newest:
		from, to = newest-1, newest
	}
	for _, s := range spans() {
		switch {
		case s.program != program || s.to < from || s.from > to:
		case s.from <= from && to <= s.to:
			sure = append(sure, s.row)
		default:
			perhaps = append(perhaps, s.row)
		}
	}
	return sure, perhaps
}
