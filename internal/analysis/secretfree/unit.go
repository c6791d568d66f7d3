package secretfree

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// stockLines are in the units that Kubernetes and containerd publish.
var stockLines = []string{
	"[Unit]", "[Service]", "[Install]", "ExecStartPre=-/sbin/modprobe overlay",
	"Documentation=https://kubernetes.io/docs/", "Documentation=https://containerd.io",
}

// isKnownUnit reads a unit, a drop-in or an environment file. Unlike systemd, it also reads the lines that have no effect.
func isKnownUnit(text string) bool {
	var pending string
	for line := range strings.Lines(text) {
		part, continues := strings.CutSuffix(strings.TrimSpace(line), `\`)
		if strings.HasPrefix(part, "#") {
			continue
		}
		pending += part + " "
		if continues {
			continue
		}
		if !isKnownUnitLine(strings.TrimSpace(pending)) {
			return false
		}
		pending = ""
	}
	return pending == ""
}

// assignment matches one variable of an Environment directive.
var assignment = lazyregexp.New(`(?:"[^"]*"|'[^']*'|\S)+`)

func isKnownUnitLine(line string) bool {
	name, value, _ := strings.Cut(line, "=")
	switch {
	case line == "", slices.Contains(stockLines, line):
		return true
	case name == "ExecStart":
		return isKnownCommand(strings.Fields(unquote(value)))
	case name == "Environment":
		return all(assignment().FindAllString(value, -1), isKnownAssignment)
	case isListed(list(host.UnitFile), name):
		return all(strings.Fields(value), isPlainValue)
	}
	return isKnownAssignment(line)
}

func isKnownAssignment(text string) bool {
	name, value, _ := strings.Cut(unquote(text), "=")
	return isKnownVariable(name, value)
}

func unquote(text string) string { return strings.NewReplacer(`"`, "", "'", "").Replace(text) }
