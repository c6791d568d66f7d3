package cli

import (
	"testing"

	"github.com/ktriage/ktriage/internal/ui/layout"
)

func TestPageWrapsProseAndStartsWithWhatToDo(t *testing.T) {
	const page = "# id\n\nIt is full.\n\n## Why\none\ntwo three four [five](http://x)\n\n## What to do\n1. alpha beta\n   gamma delta\n\n    kubectl get pods -A -o wide\n"
	const want = "id  It is full.\n\nWhat to do\n  1. alpha beta\n     gamma delta\n\n    kubectl get pods -A -o wide\n\nWhy\n  one two three\n  four five\n  <http://x>\n"
	s := &layout.Screen{Width: 18}
	if drawPage(s, page, ""); s.String() != want {
		t.Errorf("got\n%s\nwant\n%s", s, want)
	}
}
