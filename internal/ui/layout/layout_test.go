package layout

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/internal/ui/term"
)

func sample(color bool) string {
	s := Screen{Width: 40, Color: color}
	s.Gap()
	s.Headline(Critical, "CRITICAL", "Writes fail\x1b[2J")
	s.Gap()
	s.Row("Fix", "", "Stop the backup, which takes all of the disk:")
	s.Command("", "ssh cp-1 sudo systemctl stop backup.service")
	s.Gap()
	s.Table(Table{Title: "etcd", Headings: []string{"member-one", "member-two", "member-three"}, Right: []int{1}, Rows: [][]Cell{
		{{Text: "fsync"}, {"9s !", Warning}, {Text: "1ms"}, {Text: "2ms"}}, Cells("leader", "yes"),
	}})
	s.Table(Table{Title: "Pods", Prose: true, Rows: [][]Cell{Cells("web", "", "It waits for a node with enough memory.")}})
	s.Gap()
	return s.String()
}

func TestParts(t *testing.T) {
	const want = `CRITICAL  Writes fail\u001b[2J

Fix       Stop the backup, which takes
          all of the disk:
            ssh cp-1 sudo systemctl stop backup.service

etcd      member-one  member-two
  fsync         9s !  1ms
  leader         yes

etcd      member-three
  fsync   2ms
Pods
  web  It waits for a node with enough
       memory.
`
	if got := sample(false); got != want {
		t.Errorf("got:\n%s\nwant:\n%s", got, want)
	}
	var uncoloured strings.Builder
	for _, text := range term.Spans(sample(true)) {
		uncoloured.WriteString(text)
	}
	if sample(true) == want || uncoloured.String() != want {
		t.Errorf("colour is missing, or changes the layout:\n%s", sample(true))
	}
}

func TestSentence(t *testing.T) {
	for clause, want := range map[string]string{
		"writes fail": "Writes fail.", "etcd's disk is slow": "etcd's disk is slow.", "maxPods is 3": "maxPods is 3.",
		"cp-1 is down": "cp-1 is down.", "did you mean a?": "Did you mean a?", "": "",
	} {
		if got := Sentence(clause); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
