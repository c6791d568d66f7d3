package secretfree

import (
	_ "embed"
	"strings"
	"sync"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/kube/lifecycle"
)

//go:embed names.txt
var namesText string

// A list is a section of names.txt. Each type of file has one with its keys.
type list string

type entry struct {
	list list
	name string
}

var names = sync.OnceValue(func() map[entry]bool {
	listed := map[entry]bool{}
	var current list
	for line := range strings.Lines(namesText) {
		line, _, _ = strings.Cut(line, "#")
		for word := range strings.FieldsSeq(line) {
			if strings.HasPrefix(word, "[") {
				current = list(strings.Trim(word, "[]"))
			} else {
				listed[entry{current, word}] = true
			}
		}
	}
	for _, field := range lifecycle.KubeletFields() {
		for key := range strings.SplitSeq(field, ".") {
			listed[entry{list(host.KubeletFile), key}] = true
		}
	}
	return listed
})

func isListed(l list, name string) bool { return names()[entry{l, name}] }
