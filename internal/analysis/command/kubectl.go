package command

import (
	"cmp"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// A Verb is a subcommand of kubectl.
type Verb string

// The verbs that address objects.
const (
	Get      Verb = "get"
	Describe Verb = "describe"
	Edit     Verb = "edit"
	Logs     Verb = "logs"
)

// An Object is what a kubectl command addresses: one object by its name, or several by a selector.
type Object struct {
	Resource, Namespace, Name, Selector string
}

// A Kubectl is a command that is one call of kubectl, apart from a filter of its output. It is zero for any other command.
type Kubectl struct {
	Verb Verb
	Object
	// Fields says that it prints only chosen fields, and Status that those are of the object's status.
	Fields, Status bool
	// Searches says that a field selector or grep picks among the objects.
	Searches      bool
	FieldSelector string
}

// Shows reports whether the call prints the object.
func (k Kubectl) Shows() bool { return k.Verb == Get || k.Verb == Describe }

// filters only leave out lines.
var filters = []string{"grep", "head", "tail"}

func kubectlOf(line string) (k Kubectl) {
	if !strings.HasPrefix(line, "kubectl ") {
		return k
	}
	file, err := syntax.NewParser().Parse(strings.NewReader(line), "")
	if err != nil || len(file.Stmts) != 1 || strings.Contains(line, "$") {
		return k
	}
	calls := pipeline(line, file.Stmts[0])
	if len(calls) == 0 {
		return k
	}
	for _, filter := range calls[1:] {
		if !slices.Contains(filters, filter[0]) {
			return Kubectl{}
		}
		k.Searches = k.Searches || filter[0] == "grep"
	}
	var args []string
	for words := calls[0][1:]; len(words) > 0; words = words[1:] {
		word, value := words[0], ""
		if len(words) > 1 && slices.Contains([]string{"-n", "-l", "-o", "-c", "-L", "--field-selector"}, word) {
			words = words[1:]
			value = strings.ReplaceAll(words[0], "'", "")
		}
		switch {
		case word == "--raw", strings.HasPrefix(word, "--kubeconfig"):
			return Kubectl{}
		case word == "-n":
			k.Namespace = value
		case word == "-l":
			k.Selector = value
		case strings.HasPrefix(word, "--field-selector"):
			k.Searches, k.FieldSelector = true, cmp.Or(value, strings.TrimPrefix(word, "--field-selector="))
		case word == "-o" && strings.Contains(value, "="), word == "-L", strings.HasPrefix(word, "--show-"):
			k.Fields, k.Status = true, strings.HasPrefix(value, "jsonpath={.status")
		case !strings.HasPrefix(word, "-"):
			args = append(args, word)
		}
	}
	if len(args) == 0 || len(args) > 3 {
		return Kubectl{}
	}
	k.Verb = Verb(args[0])
	first, second, _ := strings.Cut(strings.Join(args[1:], "/"), "/")
	if k.Verb == Logs && second == "" {
		first, second = "pod", first
	}
	k.Resource, k.Name = first, second
	return k
}

// pipeline returns the words of each command of a pipeline. It is nil for any other statement.
func pipeline(line string, s *syntax.Stmt) [][]string {
	switch c := s.Cmd.(type) {
	case *syntax.CallExpr:
		if len(s.Redirs) == 0 && len(c.Args) > 0 {
			return [][]string{wordsOf(line, c)}
		}
	case *syntax.BinaryCmd:
		if left, right := pipeline(line, c.X), pipeline(line, c.Y); c.Op == syntax.Pipe && left != nil && right != nil {
			return append(left, right...)
		}
	}
	return nil
}

// wordsOf returns the words of a call as they are written, with their quotes.
func wordsOf(line string, call *syntax.CallExpr) (words []string) {
	for _, w := range call.Args {
		words = append(words, line[w.Pos().Offset():w.End().Offset()])
	}
	return words
}
