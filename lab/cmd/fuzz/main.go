// Fuzz gives each fuzz target of ktriage its time, and keeps book of it.
//
//	go run ./cmd/fuzz -for 10m                  all targets, as far as the book says that they lack it
//	go run ./cmd/fuzz -for 10m collectors/etcd  those of some packages
//
// It can be stopped at any time, and goes on where it ended. A target that fails
// leaves its input below testdata/fuzz, and has to begin anew.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"runtime"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx); err != nil {
		fmt.Fprintf(os.Stderr, "fuzz: %v\n", err)
		os.Exit(1)
	}
}

func run(ctx context.Context) error {
	each := flag.Duration("for", 10*time.Minute, "how long each target runs in all")
	jobs := flag.Int("jobs", runtime.NumCPU(), "how many run side by side, each on one worker")
	path := flag.String("book", "fuzzed.tsv", "where it is noted how long each has run; empty: nowhere")
	keep := flag.Int("keep", 0, "how many inputs that reached something new are kept below testdata/seeds, for each target that is done")
	flag.Parse()
	all, err := targets("..")
	if err != nil {
		return err
	}
	b, err := open(*path)
	if err != nil {
		return err
	}
	b.forget(all)
	var todo []target
	for _, t := range all {
		chosen := flag.NArg() == 0 || slices.ContainsFunc(flag.Args(), func(a string) bool { return strings.HasPrefix(t.String()+"/", strings.Trim(a, "/")+"/") })
		if chosen && b.ran(t).wall < *each {
			todo = append(todo, t)
		}
	}
	fmt.Printf("%d of %d targets lack time\n", len(todo), len(all))
	dir, err := os.MkdirTemp("", "ktriage-fuzz")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	r := &runner{dir: dir, built: map[string]func() (string, error){}}

	w := &work{r: r, b: b, each: *each, keep: *keep}
	next := make(chan target)
	var workers sync.WaitGroup
	for range *jobs {
		workers.Go(func() {
			for t := range next {
				w.do(ctx, t)
			}
		})
	}
	for _, t := range todo {
		select {
		case next <- t:
			continue
		case <-ctx.Done():
		}
		break
	}
	close(next)
	workers.Wait()
	if w.failed > 0 {
		return fmt.Errorf("%d targets failed", w.failed)
	}
	return nil
}

// work is what several workers do together.
type work struct {
	r    *runner
	each time.Duration
	keep int

	mu     sync.Mutex
	b      *book
	failed int
}

// do gives a target the time that it lacks.
func (w *work) do(ctx context.Context, t target) {
	w.mu.Lock()
	lacks := w.each - w.b.ran(t).wall
	w.mu.Unlock()
	had, err := w.r.fuzz(ctx, t, lacks)
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case errors.Is(err, errFound):
		err = errors.Join(err, w.b.reset(t))
	case err == nil:
		err = w.b.add(t, had)
		fmt.Printf("%s: %s\n", t, w.b.ran(t))
	}
	if err == nil && w.keep > 0 && w.b.ran(t).wall >= w.each {
		err = t.keep(w.r.cache, w.keep)
	}
	if err != nil {
		w.failed++
		fmt.Printf("FAILED %s: %v\n", t, err)
	}
}
