package cli

import (
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/ktriage/ktriage/internal/ui/term"
)

func TestHelpIsCompleteAndFitsTheTerminal(t *testing.T) {
	a := newApp(Invocation{Args: []string{"ktriage"}})
	page := func(cmd *cobra.Command) string {
		text := a.help(cmd)
		if !strings.Contains(text, "\nExamples:\n") {
			t.Errorf("%s has no example", cmd.CommandPath())
		}
		for line := range strings.SplitSeq(text, "\n") {
			if term.Columns(line) > helpWidth {
				t.Errorf("%s: line too long: %s", cmd.CommandPath(), line)
			}
		}
		return text
	}
	var visit func(*cobra.Command)
	visit = func(cmd *cobra.Command) {
		text := page(cmd)
		cmd.Flags().VisitAll(func(f *pflag.Flag) {
			if !f.Hidden && !strings.Contains(text, "--"+f.Name) {
				t.Errorf("%s: help lacks --%s", cmd.CommandPath(), f.Name)
			}
		})
		for _, sub := range cmd.Commands() {
			if sub.Hidden {
				continue
			}
			if !strings.Contains(text, "\n  "+sub.Name()+" ") {
				t.Errorf("%s: help lacks %s", cmd.CommandPath(), sub.Name())
			}
			visit(sub)
		}
	}
	visit(a.root(""))
}

func TestShortHelpFitsOneScreen(t *testing.T) {
	for _, program := range []string{"ktriage", "kubectl-ktriage"} {
		_, short, _ := runPiped(t.Context(), t.TempDir(), program, "doctor", "--help")
		_, long, _ := runPiped(t.Context(), t.TempDir(), program, "help", "doctor")
		if strings.Count(short, "\n") > 22 || regexp.MustCompile(`.{81}`).MatchString(short) || !strings.Contains(short, "help doctor") {
			t.Errorf("%s doctor --help does not fit 24x80 between two prompts, or does not point to the rest:\n%s", program, short)
		}
		flags := append(regexp.MustCompile(`--[a-z-]+`).FindAllString(short, -1), "--prometheus-header", "--as-uid")
		for _, flag := range flags {
			if !strings.Contains(long, flag) {
				t.Errorf("%s help doctor lacks %s", program, flag)
			}
		}
	}
}

func TestFixHelpFitsTwoScreensAndNamesEveryCommand(t *testing.T) {
	_, short, _ := runPiped(t.Context(), t.TempDir(), "ktriage", "fix", "--help")
	_, long, _ := runPiped(t.Context(), t.TempDir(), "ktriage", "help", "fix")
	if strings.Count(short, "\n") > 46 || regexp.MustCompile(`.{81}`).MatchString(short) {
		t.Errorf("fix --help does not fit two screens:\n%s", short)
	}
	_, commands, _ := strings.Cut(long, "Commands:")
	commands, _, _ = strings.Cut(commands, "Examples:")
	rows := regexp.MustCompile(`(?m)^  ([a-z-]+) `).FindAllStringSubmatch(commands, -1)
	if len(rows) < 30 {
		t.Fatalf("help fix lists only %d commands:\n%s", len(rows), long)
	}
	for _, row := range rows {
		if !regexp.MustCompile(` ` + row[1] + `[ ,\n]`).MatchString(short) {
			t.Errorf("fix --help lacks %s", row[1])
		}
	}
}
