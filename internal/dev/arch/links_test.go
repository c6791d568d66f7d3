package arch

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"
)

func TestMarkdownLinksResolve(t *testing.T) {
	for _, link := range brokenLinks(t, os.DirFS(root(t))) {
		t.Error(link)
	}
}

func TestBrokenLinksAreFound(t *testing.T) {
	tree := fstest.MapFS{
		"README.md": {Data: []byte("# Top\n" +
			"[good](docs/a.md#the---wait-flag) [second](docs/a.md#limits-1) [own](#top) [directory](docs/) [web](https://example.com/x.md)\n" +
			"[no file](docs/b.md) [no heading](docs/a.md#comment) <img src=\"gone.png\">\n" +
			"`[in code](x.md)`\n\n[label]: docs/c.md\n")},
		"docs/a.md": {Data: []byte("## The `--wait` flag\n## Limits\n## Limits\n```sh\n# comment\n[in code](x.md)\n```\n[`up`](../README.md#bottom)\n")},
	}
	want := []string{
		"README.md: docs/b.md does not exist",
		"README.md: docs/a.md has no heading #comment",
		"README.md: gone.png does not exist",
		"README.md: docs/c.md does not exist",
		"docs/a.md: README.md has no heading #bottom",
	}
	if diff := cmp.Diff(want, brokenLinks(t, tree)); diff != "" {
		t.Errorf("broken links (-want +got):\n%s", diff)
	}
}

// The newest release names these pages in its messages.
func TestPagesNamedByReleasesExist(t *testing.T) {
	for _, page := range []string{"docs/configuration.md", "docs/guides/upgrade.md"} {
		if _, err := fs.Stat(os.DirFS(root(t)), page); err != nil {
			t.Error(err)
		}
	}
}

var (
	fencedCode = regexp.MustCompile("(?ms)^ *```.*?^ *```")
	inlineCode = regexp.MustCompile("`[^`\n]*`")
	// linkTarget matches inline links and images, HTML attributes, and the definitions of reference links.
	linkTarget  = regexp.MustCompile(`(?m)(?:\]\(|\b(?:href|src|srcset)="|^\[[^\]^]+\]: +)([^\s)"]+)`)
	urlScheme   = regexp.MustCompile(`^[a-z]+:`)
	heading     = regexp.MustCompile(`(?m)^#{1,6} +(.*)$`)
	notInAnchor = regexp.MustCompile(`\]\([^)]*\)|[^\pL\pN _-]`)
)

// brokenLinks describes each relative link in the tree's Markdown whose file or heading does not exist.
func brokenLinks(t *testing.T, tree fs.FS) (broken []string) {
	t.Helper()
	var names []string
	texts := map[string]string{}
	err := fs.WalkDir(tree, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() && slices.Contains([]string{".git", "bin", "dist", "testdata"}, d.Name()) {
			return fs.SkipDir
		}
		if path.Ext(name) != ".md" {
			return nil
		}
		text, err := fs.ReadFile(tree, name)
		names = append(names, name)
		texts[name] = fencedCode.ReplaceAllString(string(text), "")
		return err
	})
	if err != nil || len(names) == 0 {
		t.Fatalf("read %d pages: %v", len(names), err)
	}
	for _, name := range names {
		for _, match := range linkTarget.FindAllStringSubmatch(inlineCode.ReplaceAllString(texts[name], ""), -1) {
			if urlScheme.MatchString(match[1]) {
				continue
			}
			file, anchor, _ := strings.Cut(match[1], "#")
			target := name
			if file != "" {
				target = path.Join(path.Dir(name), file)
			}
			text, isMarkdown := texts[target]
			if _, err := fs.Stat(tree, target); err != nil {
				broken = append(broken, fmt.Sprintf("%s: %s does not exist", name, target))
			} else if isMarkdown && anchor != "" && !anchors(text)[anchor] {
				broken = append(broken, fmt.Sprintf("%s: %s has no heading #%s", name, target, anchor))
			}
		}
	}
	return broken
}

// anchors returns the IDs that GitHub gives to a page's headings. It numbers repeated ones: limits, limits-1.
func anchors(text string) map[string]bool {
	ids := map[string]bool{}
	for _, match := range heading.FindAllStringSubmatch(text, -1) {
		base := strings.ReplaceAll(notInAnchor.ReplaceAllString(strings.ToLower(match[1]), ""), " ", "-")
		id := base
		for n := 1; ids[id]; n++ {
			id = fmt.Sprintf("%s-%d", base, n)
		}
		ids[id] = true
	}
	return ids
}
