package cli

import (
	"encoding/json"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

const skillFile = "../../docs/skills/ktriage/SKILL.md"

func readSkill(t *testing.T) (frontMatter, body string) {
	text, err := os.ReadFile(skillFile)
	parts := strings.SplitN(string(text), "---\n", 3)
	if err != nil || len(parts) != 3 || parts[0] != "" {
		t.Fatalf("the skill does not start with front matter: %v", err)
	}
	return parts[1], parts[2]
}

// The limits are those of docs/specification.mdx in github.com/agentskills/agentskills.
func TestSkillFollowsTheSpecification(t *testing.T) {
	frontMatter, body := readSkill(t)
	var skill struct{ Name, Description, License, Compatibility string }
	if err := yaml.UnmarshalStrict([]byte(frontMatter), &skill); err != nil {
		t.Fatal(err)
	}
	if !regexp.MustCompile(`^[a-z0-9]+(-[a-z0-9]+)*$`).MatchString(skill.Name) || skill.Name != path.Base(path.Dir(skillFile)) {
		t.Errorf("the name %q is invalid, or is not that of the directory", skill.Name)
	}
	for text, limit := range map[string]int{skill.Name: 64, skill.Description: 1024, skill.Compatibility: 500} {
		if text == "" || len(text) > limit {
			t.Errorf("want 1 to %d characters, got %q", limit, text)
		}
	}
	if lines := strings.Count(body, "\n"); lines >= 500 {
		t.Errorf("got %d lines, want fewer than 500", lines)
	}
}

func TestSkillCommandsRunAndOnlyRead(t *testing.T) {
	_, body := readSkill(t)
	readOnly := regexp.MustCompile(`^ktriage (doctor (-o problems|--full)|explain \S+|vitals|pending|load|certs|etcd status)$`)
	var problems any
	for _, block := range regexp.MustCompile("(?s)```sh\n(.*?)```").FindAllStringSubmatch(body, -1) {
		for line := range strings.Lines(block[1]) {
			line, _, _ = strings.Cut(line, "#")
			if !readOnly.MatchString(strings.TrimSpace(line)) {
				t.Fatalf("%q is not known to be read-only", line)
			}
			args := strings.Fields(line)
			if args[1] != "explain" {
				args = append(args, "--from", "demo")
			}
			code, stdout, stderr := runPiped(t.Context(), t.TempDir(), args...)
			if code > ExitCritical || stdout == "" || stderr != "" {
				t.Errorf("%s: exit code %d\n%s%s", line, code, stdout, stderr)
			}
			if slices.Contains(args, "problems") {
				if err := json.Unmarshal([]byte(stdout), &problems); err != nil {
					t.Fatal(err)
				}
			}
		}
	}
	for _, row := range regexp.MustCompile("(?m)^\\| `(\\S+)` \\|").FindAllStringSubmatch(body, -1) {
		if !hasField(problems, strings.Split(strings.ReplaceAll(row[1], "[]", ""), ".")) {
			t.Errorf("-o problems has no field %s", row[1])
		}
	}
}

func hasField(value any, names []string) bool {
	if len(names) == 0 {
		return value != nil
	}
	if list, ok := value.([]any); ok {
		return slices.ContainsFunc(list, func(item any) bool { return hasField(item, names) })
	}
	object, _ := value.(map[string]any)
	return hasField(object[names[0]], names[1:])
}
