package repair

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/lab/matrix"
)

// clientsOnly accepts a step that runs nothing but kubectl, ktriage and etcdctl, and filters between them. The nodes
// of the process lab have no kubelet, systemd or containers, and their file system is the host's.
func clientsOnly(step matrix.Remedy) error {
	if step.OnNode() || strings.Contains(step.Command, " --ssh") {
		return errors.New("runs on a node")
	}
	for _, words := range simpleCommands(step.Command) {
		if words[0] == "kubectl" && slices.ContainsFunc(words, func(w string) bool { return w == "exec" || w == "debug" || w == "cp" }) {
			return errors.New("runs in a container")
		}
		if !slices.Contains([]string{"kubectl", "ktriage", "etcdctl", "echo", "printf", "jq", "grep"}, words[0]) {
			return fmt.Errorf("runs %s", words[0])
		}
	}
	return nil
}

// simpleCommands splits a command line into the words of each command, including those of substitutions.
// Syntax that it does not know, such as a loop or an assignment, comes out as the name of a program.
func simpleCommands(line string) [][]string {
	var all [][]string
	type command struct {
		words []string
		word  []byte
		quote byte
	}
	var c command
	var outer []command
	endWord := func() {
		if len(c.word) > 0 {
			c.words, c.word = append(c.words, string(c.word)), nil
		}
	}
	end := func() {
		if endWord(); len(c.words) > 0 {
			all = append(all, c.words)
		}
		c = command{}
	}
	for i := 0; i < len(line); i++ {
		switch b := line[i]; {
		case c.quote != 0 && b == c.quote:
			c.quote = 0
		case c.quote == '\'':
			c.word = append(c.word, b)
		case b == '\\' && i+1 < len(line):
			i++
			c.word = append(c.word, line[i])
		case b == '`':
			all = append(all, []string{"`"})
		case b == '(' && (c.quote == 0 || line[i-1] == '$'):
			c.word = append(c.word, b)
			outer, c = append(outer, c), command{}
		case c.quote != 0:
			c.word = append(c.word, b)
		case b == ')' && len(outer) > 0:
			end()
			c, outer = outer[len(outer)-1], outer[:len(outer)-1]
		case b == '\'', b == '"':
			c.quote = b
		case b == '#' && len(c.word) == 0:
			for i+1 < len(line) && line[i+1] != '\n' {
				i++
			}
		case strings.IndexByte("|;\n", b) >= 0, b == '&' && (i == 0 || line[i-1] != '>'):
			end()
		case b == ' ', b == '\t':
			endWord()
		default:
			c.word = append(c.word, b)
		}
	}
	end()
	for _, c = range outer { // unclosed
		end()
	}
	return all
}
