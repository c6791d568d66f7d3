// Package upstream checks the error catalogue's patterns against the source code
// that writes the messages. internal/parse/interpret/catalog/README.md has the rules.
package upstream

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
)

// A file is one file that a "source" line names.
type file struct{ project, path string }

func (f file) String() string { return f.project + " " + f.path }

var (
	sourceLine   = regexp.MustCompile(`^(go|[a-z0-9.-]+\.[a-z]+(/[\w.-]+)+)(@[\w.+-]+)?( \w[\w.+@/-]*)+$`)
	observedLine = regexp.MustCompile(`^observed https://\S+$`)
	// mustPin are the projects that a source cannot name without being checked or giving a version.
	mustPin = regexp.MustCompile(`^((k8s\.io|go\.etcd\.io)/[^@]+|github\.com/(kubernetes/kubernetes|etcd-io/etcd|golang/go))$`)
)

// parseSource returns the files of a "source" line. A web page has no path.
func parseSource(line string) (files []file, err error) {
	if observedLine.MatchString(line) {
		return []file{{project: line}}, nil
	}
	if !sourceLine.MatchString(line) {
		return nil, fmt.Errorf("source %q is neither PROJECT[@VERSION] PATH... nor observed URL", line)
	}
	words := strings.Fields(line)
	for _, path := range words[1:] {
		files = append(files, file{words[0], path})
	}
	return files, nil
}

// A library finds the source of projects.
type library struct {
	pinned    map[string]string // PROJECT or PROJECT@VERSION → module@version
	checkouts []string          // directories that hold PROJECT[@VERSION]/PATH for other projects
	dirs      map[string]string // of the projects that have been downloaded
	parsed    map[file]corpus
}

// newLibrary pins the standard library, the modules of lab/go.mod, and by their
// versions those of the other etcd releases that the lab builds.
func newLibrary(lab string, checkouts []string) (*library, error) {
	goroot, err := goCommand("env", "GOROOT")
	if err != nil {
		return nil, err
	}
	std := filepath.Join(strings.TrimSpace(string(goroot)), "src")
	l := &library{map[string]string{"go": "go"}, checkouts, map[string]string{"go": std}, map[file]corpus{}}
	older, err := filepath.Glob(filepath.Join(lab, "etcd-*", "go.mod"))
	if err != nil {
		return nil, err
	}
	for i, name := range append([]string{filepath.Join(lab, "go.mod")}, older...) {
		type module struct{ Path, Version string }
		var mod struct {
			Require []module
			Replace []struct{ New module }
		}
		if err := goJSON(&mod, "mod", "edit", "-json", name); err != nil {
			return nil, err
		}
		for _, r := range mod.Replace {
			mod.Require = append(mod.Require, r.New)
		}
		for _, m := range mod.Require {
			exact := m.Path + "@" + m.Version
			if i == 0 {
				l.pinned[m.Path] = exact
			} else {
				l.pinned[exact] = exact
			}
		}
	}
	return l, nil
}

// read returns a file's strings, or "" if its project is neither pinned nor checked out.
func (l *library) read(f file) (corpus, error) {
	dir, err := l.dir(f.project)
	if err != nil || dir == "" || l.parsed[f] != "" {
		return l.parsed[f], err
	}
	src, err := os.ReadFile(filepath.Join(dir, f.path))
	if err != nil {
		return "", err
	}
	l.parsed[f], err = stringsOf(f.path, src)
	return l.parsed[f], err
}

func (l *library) dir(project string) (string, error) {
	if dir, ok := l.dirs[project]; ok {
		return dir, nil
	}
	if module := l.pinned[project]; module != "" {
		var m struct{ Dir string }
		if err := goJSON(&m, "mod", "download", "-json", module); err != nil {
			return "", err
		}
		l.dirs[project] = m.Dir
		return m.Dir, nil
	}
	if mustPin.MatchString(project) {
		return "", errors.New("not a module of lab/go.mod, so it needs a version")
	}
	for _, root := range l.checkouts {
		dir := filepath.Join(root, project)
		// In the module cache, a project's directory may only hold its nested modules.
		nested, _ := filepath.Glob(filepath.Join(dir, "*@v*"))
		if _, err := os.Stat(dir); err == nil && nested == nil {
			return dir, nil
		}
	}
	return "", nil
}

// goCommand runs go outside any module, so that it changes no go.sum.
func goCommand(args ...string) ([]byte, error) {
	var stderr strings.Builder
	cmd := exec.Command("go", args...)
	cmd.Dir, cmd.Stderr = os.TempDir(), &stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("go %s: %w: %s%s", strings.Join(args, " "), err, out, &stderr)
	}
	return out, nil
}

func goJSON(into any, args ...string) error {
	out, err := goCommand(args...)
	if err != nil {
		return err
	}
	return json.Unmarshal(out, into)
}
