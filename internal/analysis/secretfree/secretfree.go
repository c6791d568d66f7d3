// Package secretfree decides whether a node's configuration file may be copied to another machine, and whether one of its values
// may be recorded or shown there.
//
// Redaction finds the secrets that it knows, which is not enough for a whole file. This package works the other way round: it
// accepts a file only if it knows every key, flag, variable and comment, and if every value has a plain form.
//
// An unknown key is accepted only if it is empty, a boolean or a number below 1000. A random string is not, nor is a URL with
// a user, a path or a query.
package secretfree

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/kube/etcdconf"
	"github.com/ktriage/ktriage/internal/kube/lifecycle"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// File reports whether all of a file's content is known to hold no secret.
func File(t host.FileType, text string) bool {
	if !utf8.ValidString(text) || redact.Setting(text) != text {
		return false
	}
	for line := range strings.Lines(text) {
		if _, comment, _ := strings.Cut(line, "#"); !isKnownComment(comment) {
			return false
		}
	}
	switch t {
	case host.UnitFile:
		return isKnownUnit(text)
	case host.RuntimeFile:
		return isKnownTOML(text)
	}
	return isKnownYAML(t, text)
}

// isKnownComment accepts only the words of kubeadm's own comments, because any other word could be a password.
func isKnownComment(comment string) bool {
	isSeparator := func(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(`#.,:"-`, r) }
	words := strings.FieldsFunc(strings.ToLower(comment), isSeparator)
	return all(words, func(word string) bool { return isListed("comment", word) })
}

var (
	// plainWord matches a name, number, quantity, path, address or image. It has no room for a user or a query.
	plainWord = lazyregexp.New(`^[\w./:*%<+\[\]-]*(@sha256:[0-9a-f]{64})?$`)
	plainURL  = lazyregexp.New(`^(unix://[\w./-]+|\w+://[\w.:\[\]-]+/?)$`)
)

// isPlainValue also accepts lists and maps in the syntax of flags, such as a=1,b=2.
func isPlainValue(value string) bool {
	words := strings.FieldsFunc(value, func(r rune) bool { return r == ',' || r == '=' })
	return all(words, func(word string) bool {
		if strings.Contains(word, "://") {
			return plainURL().MatchString(word)
		}
		return plainWord().MatchString(word) && redact.Setting(word) == word && !hasRandomPart(word)
	})
}

var programs = []lifecycle.Program{lifecycle.APIServer, lifecycle.ControllerManager, lifecycle.Scheduler, lifecycle.Etcd, lifecycle.Kubelet}

func isKnownFlag(name string) bool {
	return !isListed("credential", name) && slices.ContainsFunc(programs, func(p lifecycle.Program) bool {
		_, found := lifecycle.LookupFlag(p, name)
		return found
	})
}

var (
	programPath       = lazyregexp.New(`^([\w./-]*/)?(etcd|kube-apiserver|kube-controller-manager|kube-scheduler|kubelet|containerd|crio)$`)
	variableReference = lazyregexp.New(`^\$\{?[A-Z_]+\}?$`)
)

// isKnownCommand accepts a command line of the control plane, the kubelet or the runtime, or a part of one.
func isKnownCommand(words []string) bool {
	expectsValue := false
	for _, word := range words {
		name, value, hasValue := strings.Cut(strings.TrimLeft(word, "-"), "=")
		isFlag := strings.HasPrefix(word, "-")
		switch {
		case isFlag && isKnownFlag(name) && isPlainValue(value):
		case !isFlag && expectsValue && isPlainValue(word):
		case programPath().MatchString(word), variableReference().MatchString(word):
		default:
			return false
		}
		expectsValue = isFlag && !hasValue
	}
	return true
}

// holdsFlags reports whether a variable is a part of the kubelet's command line, as KUBELET_EXTRA_ARGS is.
func holdsFlags(variable string) bool {
	return strings.HasPrefix(variable, "KUBELET_") && strings.HasSuffix(variable, "_ARGS")
}

func isKnownVariable(name, value string) bool {
	if holdsFlags(name) {
		return isKnownCommand(strings.Fields(value))
	}
	if flag, ok := etcdconf.FlagOf(name); ok {
		return isKnownFlag(flag) && isPlainValue(value)
	}
	return isListed("variable", strings.ToUpper(name)) && isPlainValue(value)
}

func all[T any](items []T, holds func(T) bool) bool {
	return !slices.ContainsFunc(items, func(item T) bool { return !holds(item) })
}
