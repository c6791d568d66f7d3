package cli

import (
	"os"
	"reflect"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hinshun/vt10x"
	"golang.org/x/sys/unix"
)

// A person sits at a terminal: sees what it shows, and presses keys.
type person struct {
	t      *testing.T
	tty    *os.File // the side of the program
	own    *os.File
	mu     sync.Mutex
	screen vt10x.Terminal
	drawn  chan struct{} // something was written
}

func atTerminal(t *testing.T, columns, rows int) *person {
	t.Helper()
	own, err := os.OpenFile("/dev/ptmx", os.O_RDWR|unix.O_NOCTTY, 0)
	if err != nil {
		t.Skipf("there are no terminals here: %v", err)
	}
	fd := int(own.Fd())
	if err := unix.IoctlSetPointerInt(fd, unix.TIOCSPTLCK, 0); err != nil {
		t.Fatal(err)
	}
	n, err := unix.IoctlGetInt(fd, unix.TIOCGPTN)
	if err != nil {
		t.Fatal(err)
	}
	tty, err := os.OpenFile("/dev/pts/"+strconv.Itoa(n), os.O_RDWR|unix.O_NOCTTY, 0)
	if err != nil {
		t.Fatal(err)
	}
	p := &person{t: t, tty: tty, own: own, screen: vt10x.New(vt10x.WithSize(columns, rows)), drawn: make(chan struct{}, 1)}
	p.resize(columns, rows)
	t.Cleanup(func() {
		tty.Close()
		own.Close()
	})
	go func() {
		b := make([]byte, 4096)
		for {
			n, err := own.Read(b)
			if err != nil {
				return
			}
			p.mu.Lock()
			p.screen.Write(b[:n])
			p.mu.Unlock()
			select {
			case p.drawn <- struct{}{}:
			default:
			}
		}
	}()
	return p
}

func (p *person) resize(columns, rows int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.screen.Resize(columns, rows)
	if err := unix.IoctlSetWinsize(int(p.own.Fd()), unix.TIOCSWINSZ, &unix.Winsize{Row: uint16(rows), Col: uint16(columns)}); err != nil {
		p.t.Fatal(err)
	}
}

func (p *person) shown() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.screen.String()
}

// sees waits until the terminal shows all of the words.
func (p *person) sees(words ...string) {
	p.t.Helper()
	late := time.After(time.Minute)
	for {
		shown, missing := p.shown(), ""
		for _, w := range words {
			if !strings.Contains(shown, w) {
				missing = w
			}
		}
		if missing == "" {
			return
		}
		select {
		case <-p.drawn:
		case <-late:
			p.t.Fatalf("%q is not shown:\n%s", missing, shown)
		}
	}
}

func (p *person) presses(keys string) {
	if _, err := p.own.WriteString(keys); err != nil {
		p.t.Fatal(err)
	}
}

func (p *person) mode() *unix.Termios {
	m, err := unix.IoctlGetTermios(int(p.tty.Fd()), unix.TCGETS)
	if err != nil {
		p.t.Fatal(err)
	}
	return m
}

// starts runs the program at the terminal, and returns what it ends with: its
// exit code, or what it panicked with.
func (p *person) starts(now func() time.Time, args ...string) <-chan any {
	ended := make(chan any, 1)
	go func() {
		defer func() {
			if r := recover(); r != nil {
				ended <- r
			}
		}()
		ended <- Main(Invocation{Args: append([]string{"ktriage"}, args...), Stdin: p.tty, Stdout: p.tty, Stderr: p.tty, StdinTTY: true, StdoutTTY: true, StderrTTY: true,
			Getenv: func(string) string { return "" }, Now: now})
	}()
	return ended
}

// left holds that the terminal is as it was.
func (p *person) left(before *unix.Termios) {
	p.t.Helper()
	if after := p.mode(); !reflect.DeepEqual(before, after) {
		p.t.Errorf("the terminal's mode was %v and is %v", before, after)
	}
	p.sees("$ ")
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.screen.Mode()&vt10x.ModeAltScreen != 0 || !p.screen.CursorVisible() {
		p.t.Error("the terminal was not given back")
	}
}

func TestTopOnATerminal(t *testing.T) {
	p := atTerminal(t, 80, 24)
	before := p.mode()
	p.tty.WriteString("$ ")
	ended := p.starts(time.Now, "top", "--interval", "1s",
		"--from", "../integration/testdata/recordings/idle-for-long.tar.gz", "--from", "../integration/testdata/recordings/slow-fsync.tar.gz")
	p.sees("capture 2 of 2", "fsync p99", "CRITICAL  etcd on cp-2", "q quit")
	p.presses("\x1b[A\r")
	p.sees("(etcd-mixin", "esc back")
	p.presses("\x1b")
	p.sees("enter open")
	p.presses("?")
	p.sees("pause: no requests are sent")
	p.presses("\x1b")
	p.sees("enter open")
	p.resize(120, 40)
	p.sees("unapplied entries", "enter open")
	p.presses("\x03")
	if code := <-ended; code != ExitOK {
		t.Errorf("it ended with %v", code)
	}
	p.left(before)
}

// TestTopGivesTheTerminalBackWhenItPanics, too.
func TestTopGivesTheTerminalBackWhenItPanics(t *testing.T) {
	p := atTerminal(t, 80, 24)
	before := p.mode()
	p.tty.WriteString("$ ")
	var mu sync.Mutex
	broken := false
	ended := p.starts(func() time.Time {
		mu.Lock()
		defer mu.Unlock()
		if broken {
			panic("the clock is broken")
		}
		return time.Now()
	}, "top", "--from", "demo")
	p.sees("q quit")
	mu.Lock()
	broken = true
	mu.Unlock()
	if got := <-ended; got != "the clock is broken" {
		t.Errorf("it ended with %v", got)
	}
	p.left(before)
}

func TestTextFollowsTheWidthOfTheTerminal(t *testing.T) {
	for columns, want := range map[int]int{40: 60, 100: 100, 200: 120} {
		if got, _ := screenSize(atTerminal(t, columns, 24).tty); got != want {
			t.Errorf("%d columns: got the width %d, want %d", columns, got, want)
		}
	}
}
