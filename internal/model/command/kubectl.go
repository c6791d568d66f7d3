package command

import (
	"slices"
	"strings"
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
}

// Shows reports whether the call prints the object.
func (k Kubectl) Shows() bool { return k.Verb == Get || k.Verb == Describe }

// filters only leave out lines.
var filters = []string{"grep", "head", "tail"}

func kubectlOf(line string) (k Kubectl) {
	line, isKubectl := strings.CutPrefix(line, "kubectl ")
	line, filter, piped := strings.Cut(line, " | ")
	filter, _, _ = strings.Cut(filter, " ")
	if !isKubectl || strings.ContainsAny(line, ";&$") || (piped && !slices.Contains(filters, filter)) {
		return k
	}
	var args []string
	for words := strings.Fields(line); len(words) > 0; words = words[1:] {
		word, value := words[0], ""
		if len(words) > 1 && (word == "-n" || word == "-l" || word == "-o" || word == "-c") {
			words = words[1:]
			value = words[0]
		}
		switch {
		case word == "--raw", strings.HasPrefix(word, "--kubeconfig"):
			return Kubectl{}
		case word == "-n":
			k.Namespace = value
		case word == "-l":
			k.Selector = value
		case word == "-o" && strings.Contains(value, "="), word == "--show-managed-fields":
			k.Fields, k.Status = true, strings.HasPrefix(value, "jsonpath='{.status")
		case !strings.HasPrefix(word, "-") && !k.Fields: // a template can have spaces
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
