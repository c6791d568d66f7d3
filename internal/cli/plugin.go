package cli

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/ktriage/ktriage/internal/analysis/command"
)

// plugin is what kubectl runs for the completion of a plugin: the program itself,
// by this name.
const plugin = "kubectl_complete-ktriage"

// rename writes the name that the user calls the program by into the texts of
// all commands.
func (a *app) rename(root *cobra.Command) {
	if a.Name == "ktriage" {
		return
	}
	names := strings.Join(slices.Collect(maps.Keys(a.commands())), "|")
	calls := regexp.MustCompile(`(?:^|[^\w/.-]|\x1b\[[\d;]*m)((?:kubectl )?ktriage) (?:` + names + `)\b`)
	a.Renamer = func(text string, keep ...string) string {
		renamed := text
		for _, match := range slices.Backward(calls.FindAllStringSubmatchIndex(text, -1)) {
			start, end := match[2], match[3]
			lineStart := max(0, strings.LastIndexByte(text[:start], '\n'))
			isKept := slices.ContainsFunc(keep, func(kept string) bool { return isPartOf(kept, text, start) })
			if !isKept && !command.RunsElsewhere(text[lineStart:start]) {
				renamed = renamed[:start] + a.Name + renamed[end:]
			}
		}
		return renamed
	}
	var all func(*cobra.Command)
	all = func(cmd *cobra.Command) {
		cmd.Long, cmd.Short, cmd.Example = a.Renamer(cmd.Long), a.Renamer(cmd.Short), a.Renamer(cmd.Example)
		cmd.Flags().VisitAll(func(f *pflag.Flag) { f.Usage = a.Renamer(f.Usage) })
		for _, c := range cmd.Commands() {
			all(c)
		}
	}
	all(root)
}

// isPartOf reports whether an offset of a text lies within a command. The same words with more arguments are another command.
func isPartOf(line, text string, offset int) bool {
	for start := max(0, offset-len(line)+1); start <= offset; start++ {
		if rest, ok := strings.CutPrefix(text[start:], line); ok && (rest == "" || strings.ContainsAny(rest[:1], "\n\x1b'`")) {
			return true
		}
	}
	return false
}
