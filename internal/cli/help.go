package cli

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/ui/layout"
	"github.com/ktriage/ktriage/internal/ui/term"
	"github.com/ktriage/ktriage/remediate"
)

// helpWidth is the width of help and check pages, in columns.
const helpWidth = 80

// A helpGroup is a heading with the names of its commands or flags, separated by spaces.
type helpGroup struct{ title, names string }

var commandGroups = []helpGroup{
	{"Diagnose", "doctor watch pending load certs etcd top vitals host"},
	{"Fix", "fix plan apply"},
	{"Capture and report", "capture report accept serve render diff"},
	{"Reference", "explain checks facts"},
}

// addHelp replaces cobra's help, which neither groups nor wraps flags, and exits 0 for an unknown topic.
func (a *app) addHelp(root *cobra.Command) {
	root.SetHelpFunc(a.printHelp)
	root.SetHelpCommand(&cobra.Command{
		Use:   "help [COMMAND]",
		Short: "Show the help of a command",
		RunE: func(_ *cobra.Command, args []string) error {
			cmd, rest, _ := root.Find(args) // an unknown name is left in rest
			if len(rest) > 0 && onlyGroups(cmd) {
				return stranger(cmd, rest[0])
			}
			fmt.Fprint(root.OutOrStdout(), a.help(cmd))
			return nil
		},
	})
}

func (a *app) help(cmd *cobra.Command) string {
	var b strings.Builder
	prose := cmp.Or(cmd.Long, cmd.Short+".")
	if isRecipe(cmd) || cmd.Annotations[sameAsFix] != "" { // its text is wrapped for the reference
		var page layout.Screen
		drawMarkdown(&page, prose)
		prose = page.String()
	}
	lead, details, _ := strings.Cut(strings.TrimSpace(prose), "\n\n")
	writeProse(&b, lead)
	writeUsualFlags(&b, cmd)
	if details != "" {
		writeProse(&b, "\n"+details)
	}
	usage := cmd.UseLine()
	if cmd.Name() == "fix" {
		usage += "\n  " + cmd.CommandPath() + " [command]"
	} else if cmd.HasAvailableSubCommands() && !takesRecipe(cmd) {
		usage = cmd.CommandPath() + " [command]"
	}
	helpSection(&b, "Usage", "  "+usage)
	writeCommands(&b, cmd)
	if takesRecipe(cmd) {
		var rows []string
		for _, r := range remediate.Recipes {
			rows = append(rows, term.Hang(fmt.Sprintf("  %-21s", r.ID), r.Title, helpWidth))
		}
		helpSection(&b, "Recipes (see "+cmd.CommandPath()+" RECIPE --help)", rows...)
	}
	helpSection(&b, "Examples", cmd.Example)
	if isRecipe(cmd) {
		helpSection(&b, "Suggested by", suggestingChecks(edit.RecipeID(cmd.Name()))...)
	}
	a.writeFlags(&b, cmd)
	return b.String()
}

func takesRecipe(cmd *cobra.Command) bool { return cmd.Name() == "fix" || cmd.Name() == "plan" }

func writeProse(b *strings.Builder, prose string) {
	for line := range strings.SplitSeq(prose, "\n") {
		text := strings.TrimLeft(line, " \t")
		fmt.Fprintln(b, term.Hang(line[:len(line)-len(text)], text, helpWidth))
	}
}

// helpSection writes a heading and its rows, unless there are none.
func helpSection(b *strings.Builder, title string, rows ...string) {
	if body := strings.Join(rows, "\n"); body != "" {
		fmt.Fprintf(b, "\n%s:\n%s\n", title, body)
	}
}

func writeCommands(b *strings.Builder, parent *cobra.Command) {
	left := slices.DeleteFunc(slices.Clone(parent.Commands()), func(c *cobra.Command) bool {
		return !c.IsAvailableCommand() || isRecipe(c)
	})
	width := 13
	for _, c := range left {
		width = max(width, len(c.Name())+2)
	}
	row := func(c *cobra.Command) string {
		return term.Hang(fmt.Sprintf("  %-*s", width, c.Name()), c.Short, helpWidth)
	}
	rest := "Commands"
	if !parent.HasParent() {
		rest = "Setup"
		for _, g := range commandGroups {
			var rows []string
			for name := range strings.FieldsSeq(g.names) {
				if i := slices.IndexFunc(left, func(c *cobra.Command) bool { return c.Name() == name }); i >= 0 {
					rows = append(rows, row(left[i]))
					left = slices.Delete(left, i, i+1)
				}
			}
			helpSection(b, g.title, rows...)
		}
	}
	var rows []string
	for _, c := range left {
		rows = append(rows, row(c))
	}
	helpSection(b, rest, rows...)
}
