package cli

import (
	"bufio"
	"context"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// served starts ktriage serve, and returns where it serves, the lines that it
// writes, and what ends it and tells its exit code.
func served(t *testing.T, args ...string) (url string, lines *bufio.Scanner, end func() int) {
	t.Helper()
	return servedWithState(t, "", args...)
}

func servedWithState(t *testing.T, configMap string, args ...string) (url string, lines *bufio.Scanner, end func() int) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	r, w := io.Pipe()
	code := make(chan int, 1)
	go func() {
		c := execute(ctx, Invocation{Args: append([]string{"ktriage", "serve", "--listen", "127.0.0.1:0"}, args...), Stdin: strings.NewReader(""), Stdout: io.Discard, Stderr: w,
			Getenv: stateIn(configMap), Now: time.Now})
		w.Close()
		code <- c
	}()
	end = func() int {
		cancel()
		go io.Copy(io.Discard, r)
		return <-code
	}
	lines = bufio.NewScanner(r)
	if !lines.Scan() {
		t.Fatalf("it ended at once, with %d", end())
	}
	_, url, ok := strings.Cut(lines.Text(), "serving on ")
	if !ok {
		t.Fatalf("it says %q, and ends with %d", lines.Text(), end())
	}
	return url, lines, end
}

func fetched(t *testing.T, url string) (int, string) {
	t.Helper()
	resp, err := http.Get(url)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	b, err := io.ReadAll(resp.Body)
	if err != nil {
		t.Fatal(err)
	}
	return resp.StatusCode, string(b)
}

func TestServe(t *testing.T) {
	file := filepath.Join(t.TempDir(), "demo.tar.gz")
	demo, err := os.ReadFile("../run/demo.tar.gz")
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, demo, 0o600); err != nil {
		t.Fatal(err)
	}
	url, lines, end := served(t, "--from", file, "--window", "1s", "--interval", "1100ms")
	if !lines.Scan() || lines.Text() != "ktriage: critical: 1 problem, in 48s" {
		t.Errorf("the first run says %q", lines.Text())
	}
	if code, body := fetched(t, url+"metrics"); code != 200 || !strings.Contains(body, `ktriage_status{status="critical"} 1`) {
		t.Errorf("metrics: %d %.300s", code, body)
	}
	// What it reads goes away: the next run fails, and there is no verdict any more.
	if err := os.Remove(file); err != nil {
		t.Fatal(err)
	}
	for lines.Scan() && !strings.Contains(lines.Text(), "made no report") {
	}
	if code, body := fetched(t, url+"readyz"); code != 503 || !strings.Contains(body, "made no report") {
		t.Errorf("readyz: %d %s", code, body)
	}
	if code, body := fetched(t, url+"metrics"); code != 200 || !strings.Contains(body, `ktriage_status{status="unknown"} 1`) || strings.Contains(body, "ktriage_verdicts") {
		t.Errorf("metrics: %d %.300s", code, body)
	}
	if code := end(); code != ExitOK {
		t.Errorf("told to end, it exits %d", code)
	}
	if _, err := http.Get(url); err == nil {
		t.Error("it still serves")
	}
}

func TestServeRefusesWhatCannotWork(t *testing.T) {
	taken, _, end := served(t, "--from", "demo")
	defer end()
	for _, tc := range []struct {
		args []string
		code int
		says string
	}{
		{[]string{"--interval", "5s"}, ExitUsage, "must be longer than --window"},
		{[]string{"--keep", "0"}, ExitUsage, "--keep must be at least 1"},
		{[]string{"--from", "-"}, ExitUsage, "standard input can be read once"},
		{[]string{"--from", "missing.tar.gz"}, ExitUsage, "missing.tar.gz"},
		{[]string{"--from", "demo", "--listen", strings.TrimSuffix(strings.TrimPrefix(taken, "http://"), "/")}, ExitUnknown, "--listen: "},
	} {
		var errs strings.Builder
		code := execute(t.Context(), Invocation{Args: append([]string{"ktriage", "serve"}, tc.args...), Stdin: strings.NewReader(""), Stdout: io.Discard, Stderr: &errs,
			Getenv: func(string) string { return "" }, Now: time.Now})
		if code != tc.code || !strings.Contains(errs.String(), tc.says) {
			t.Errorf("%q: exits %d: %s", tc.args, code, errs.String())
		}
	}
}
