// Licenses writes the licence texts and notices of a program, and of all that it
// links on any released platform, to one file. It fails if a package has no licence.
//
//	go run ./internal/dev/release/licenses PACKAGE FILE
package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"log"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// A pkg is a package as go list prints it.
type pkg struct {
	ImportPath string
	Dir        string
	Module     *module // nil in the standard library
}

type module struct{ Path, Version, Dir string }

var (
	licenseName = regexp.MustCompile(`(?i)^((un)?licen[cs]e|copying)([-._].*)?$`)
	noticeName  = regexp.MustCompile(`(?i)^(notice|patents)([-._].*)?$`)
)

func main() {
	log.SetFlags(0)
	if len(os.Args) != 3 {
		log.Fatal("usage: licenses PACKAGE FILE")
	}
	if err := write(os.Args[1], os.Args[2]); err != nil {
		log.Fatalf("licenses: %v", err)
	}
}

func write(program, file string) error {
	pkgs, err := linked(program)
	if err != nil {
		return err
	}
	text, err := render(pkgs)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return err
	}
	return os.WriteFile(file, text, 0o644)
}

// linked lists the packages of a program on each platform of .goreleaser.yaml, with repeats.
func linked(program string) ([]pkg, error) {
	var pkgs []pkg
	for _, goos := range []string{"linux", "darwin", "windows"} {
		for _, goarch := range []string{"amd64", "arm64"} {
			cmd := exec.Command("go", "list", "-deps", "-json=ImportPath,Dir,Module", program)
			cmd.Env = append(os.Environ(), "CGO_ENABLED=0", "GOOS="+goos, "GOARCH="+goarch)
			cmd.Stderr = os.Stderr
			out, err := cmd.Output()
			if err != nil {
				return nil, fmt.Errorf("list packages for %s/%s: %w", goos, goarch, err)
			}
			for d := json.NewDecoder(bytes.NewReader(out)); d.More(); {
				var p pkg
				if err := d.Decode(&p); err != nil {
					return nil, fmt.Errorf("decode go list: %w", err)
				}
				pkgs = append(pkgs, p)
			}
		}
	}
	return pkgs, nil
}

// render joins the legal files of the packages, each once, sorted by heading.
func render(pkgs []pkg) ([]byte, error) {
	paths := map[string]string{} // by heading
	for _, p := range pkgs {
		names, err := p.legalFiles()
		if err != nil {
			return nil, err
		}
		for _, name := range names {
			paths[p.origin()+": "+filepath.ToSlash(name)] = filepath.Join(p.root(), name)
		}
	}
	var out []byte
	for _, heading := range slices.Sorted(maps.Keys(paths)) {
		text, err := os.ReadFile(paths[heading])
		if err != nil {
			return nil, err
		}
		out = fmt.Appendf(out, "==== %s ====\n\n%s\n\n", heading, bytes.TrimRight(text, "\r\n"))
	}
	return out, nil
}

// legalFiles names the licences and notices of p, relative to its root. It reads every
// directory from p's up to the root, because forked code keeps its own licence beside it.
func (p pkg) legalFiles() ([]string, error) {
	dir, err := filepath.Rel(p.root(), p.Dir)
	if err != nil {
		return nil, fmt.Errorf("find the module of %s: %w", p.ImportPath, err)
	}
	var names []string
	licensed := false
	for ; ; dir = filepath.Dir(dir) {
		entries, err := os.ReadDir(filepath.Join(p.root(), dir))
		if err != nil {
			return nil, err
		}
		for _, e := range entries {
			if e.IsDir() || filepath.Ext(e.Name()) == ".go" {
				continue
			}
			isLicense := licenseName.MatchString(e.Name())
			if isLicense || noticeName.MatchString(e.Name()) {
				names = append(names, filepath.Join(dir, e.Name()))
			}
			licensed = licensed || isLicense
		}
		if dir == "." {
			break
		}
	}
	if !licensed {
		return nil, fmt.Errorf("%s has no licence file in %s", p.ImportPath, p.root())
	}
	return names, nil
}

// root is the directory of p's module, or GOROOT. The Root that go list prints is
// not GOROOT for every package that the standard library vendors.
func (p pkg) root() string {
	if p.Module == nil {
		return strings.TrimSuffix(p.Dir, filepath.FromSlash("/src/"+p.ImportPath))
	}
	return p.Module.Dir
}

func (p pkg) origin() string {
	switch {
	case p.Module == nil:
		return "Go standard library"
	case p.Module.Version == "": // the main module
		return p.Module.Path
	}
	return p.Module.Path + "@" + p.Module.Version
}
