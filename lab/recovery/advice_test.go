package recovery

import (
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

const discardVariable = "KTRIAGE_DISCARD_LOCAL_WRITES"

// A command is a line "on NODE: COMMAND" of a hint.
type command struct{ node, text string }

// An option is one of the ways forward that a hint offers.
type option struct {
	why      string
	commands []command
}

func (o option) mentions(word string) bool {
	return slices.ContainsFunc(o.commands, func(c command) bool { return strings.Contains(c.text, word) })
}

// discards is also true of an option that asks the operator to prefer one store's data to another's.
func (o option) discards() bool {
	return o.mentions(discardVariable) || o.mentions("--discard-local-writes") || strings.Contains(o.why, "is to be kept")
}

var commandLine = regexp.MustCompile(`^\s+on (\S+): (.+)$`)

// parseHint returns each run of command lines as an option.
func parseHint(text string) (options []option) {
	open, prose := false, ""
	for line := range strings.SplitSeq(text, "\n") {
		m := commandLine.FindStringSubmatch(line)
		if m == nil {
			open, prose = false, strings.TrimSpace(line)
			continue
		}
		if !open {
			open, options = true, append(options, option{why: prose})
		}
		last := &options[len(options)-1]
		last.commands = append(last.commands, command{m[1], m[2]})
	}
	return options
}

// A block is the script of a runbook step for one node.
type block struct {
	step         int
	node, script string
}

var runbookPart = regexp.MustCompile("(?ms)^## (\\d+)\\.|^On ([^\n]+):\n\n```bash\n(.*?)^```")

func parseRunbook(text string) (blocks []block) {
	step := 0
	for _, m := range runbookPart.FindAllStringSubmatch(text, -1) {
		if m[1] != "" {
			step, _ = strconv.Atoi(m[1])
			continue
		}
		for name := range strings.SplitSeq(m[2], ", ") {
			blocks = append(blocks, block{step, name, m[3]})
		}
	}
	return blocks
}

func TestParseHint(t *testing.T) {
	got := parseHint(`Error: no quorum on cp-1: cp-2 and cp-3 do not answer
Hint: bring them back:
    on cp-2: ktriage doctor --node
  if they cannot return, restore:
    on 10.0.0.1: cp a b && cmp a b
    on cp-1: ktriage etcd restore-runbook b
`)
	want := []option{
		{"Hint: bring them back:", []command{{"cp-2", "ktriage doctor --node"}}},
		{"if they cannot return, restore:", []command{{"10.0.0.1", "cp a b && cmp a b"}, {"cp-1", "ktriage etcd restore-runbook b"}}},
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
