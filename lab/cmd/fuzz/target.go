package main

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"
)

// A target is one fuzz target.
type target struct {
	dir  string // of its package
	pkg  string // relative to the module
	name string
}

func (t target) String() string { return t.pkg + "/" + t.name }

var declared = regexp.MustCompile(`(?m)^func (Fuzz\w+)\(f \*testing\.F\)`)

// targets finds those below a module's root.
func targets(root string) ([]target, error) {
	root, err := filepath.Abs(root)
	if err != nil {
		return nil, err
	}
	var out []target
	err = filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && (path == filepath.Join(root, "lab") || d.Name() == "testdata" || strings.HasPrefix(d.Name(), ".")):
			return fs.SkipDir
		case d.IsDir() || !strings.HasSuffix(path, "_test.go"):
			return nil
		}
		text, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		pkg, err := filepath.Rel(root, filepath.Dir(path))
		for _, m := range declared.FindAllSubmatch(text, -1) {
			out = append(out, target{filepath.Dir(path), filepath.ToSlash(pkg), string(m[1])})
		}
		return err
	})
	return out, err
}

// A runner builds the tests of each package once.
type runner struct {
	dir string

	mu    sync.Mutex
	built map[string]func() (string, error)
	cache string // where go keeps the inputs that reached something new
}

// build returns the program of a package's tests, with what the fuzzer sees its way by.
func (r *runner) build(t target) (string, error) {
	r.mu.Lock()
	f := r.built[t.pkg]
	if f == nil {
		f = sync.OnceValues(func() (string, error) {
			path := filepath.Join(r.dir, strings.ReplaceAll(t.pkg, "/", "_")+".test")
			c := exec.Command("go", "test", "-c", "-fuzz", ".", "-o", path, ".")
			c.Dir = t.dir
			if out, err := c.CombinedOutput(); err != nil {
				return "", fmt.Errorf("build: %w\n%s", err, out)
			}
			return path, nil
		})
		r.built[t.pkg] = f
	}
	if r.cache == "" {
		out, err := exec.Command("go", "env", "GOCACHE").Output()
		if err != nil {
			r.mu.Unlock()
			return "", err
		}
		r.cache = filepath.Join(strings.TrimSpace(string(out)), "fuzz")
	}
	r.mu.Unlock()
	return f()
}

// corpus is where go keeps what it found of a target.
func (t target) corpus(cache string) string {
	return filepath.Join(cache, "github.com/ktriage/ktriage", t.pkg)
}

var executed = regexp.MustCompile(`execs: (\d+)`)

// errFound is what a target ends with that failed.
var errFound = errors.New("it failed")

// fuzz runs a target for a while, or until ctx ends, and returns what it had. If it
// failed the error is an errFound, with what the fuzzer says of it.
func (r *runner) fuzz(ctx context.Context, t target, d time.Duration) (tally, error) {
	program, err := r.build(t)
	if err != nil || ctx.Err() != nil {
		return tally{}, err
	}
	// By default each input that reaches something new is made smaller for up to a
	// minute, in which nothing else is tried, and whose end costs the worker: targets
	// whose way is not the same each time did nothing but that.
	c := exec.CommandContext(ctx, "nice", "-n", "19", program, "-test.run", "^$", "-test.fuzz", "^"+t.name+"$",
		"-test.fuzztime", d.String(), "-test.fuzzminimizetime", "50x", "-test.parallel", "1", "-test.fuzzcachedir", t.corpus(r.cache))
	c.Dir = t.dir
	c.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // an interrupt from the keyboard is passed on once
	c.Cancel = func() error { return c.Process.Signal(os.Interrupt) }
	c.WaitDelay = time.Minute
	var out bytes.Buffer
	c.Stdout, c.Stderr = &out, &out
	began := time.Now()
	err = c.Run()
	had := tally{wall: time.Since(began)}
	if s := c.ProcessState; s != nil {
		had.cpu = s.UserTime() + s.SystemTime()
	}
	if all := executed.FindAllSubmatch(out.Bytes(), -1); len(all) > 0 {
		had.execs, _ = strconv.ParseInt(string(all[len(all)-1][1]), 10, 64) // digits
	}
	if bytes.Contains(out.Bytes(), []byte("--- FAIL")) {
		return had, fmt.Errorf("%w\n%s", errFound, out.Bytes())
	}
	if err != nil && ctx.Err() == nil {
		return tally{}, fmt.Errorf("%w\n%s", err, out.Bytes())
	}
	return had, nil
}

// keep copies inputs that reached something new to where make test runs them: at
// most so many, of all sizes, but none that is too long to be read when it fails.
func (t target) keep(cache string, most int) error {
	from := filepath.Join(t.corpus(cache), t.name)
	found, err := os.ReadDir(from)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	path := filepath.Join(t.dir, "testdata", "seeds", t.name+".txt")
	packed, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	kept := slices.Collect(strings.Lines(string(packed)))
	var inputs []string
	for _, f := range found {
		text, err := os.ReadFile(filepath.Join(from, f.Name()))
		if err != nil {
			return err
		}
		if line := seedLine(string(text)); len(text) <= 4096 && !slices.Contains(kept, line) {
			inputs = append(inputs, line)
		}
	}
	slices.SortStableFunc(inputs, func(a, b string) int { return cmp.Compare(len(a), len(b)) })
	room := min(len(inputs), max(0, most-len(kept)))
	for i := range room {
		kept = append(kept, inputs[i*len(inputs)/room])
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	slices.Sort(kept)
	return os.WriteFile(path, []byte(strings.Join(kept, "")), 0o644)
}

// seedLine turns a file of go test's corpus into a line for internal/dev/fuzzseed.
func seedLine(file string) string {
	values := strings.TrimSpace(strings.TrimPrefix(file, "go test fuzz v1\n"))
	return strings.ReplaceAll(values, "\n", "\t") + "\n"
}
