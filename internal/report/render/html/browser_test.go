//go:build !nobrowser

package html

import (
	"bytes"
	"context"
	"flag"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/log"
	"github.com/chromedp/cdproto/network"
	cdppage "github.com/chromedp/cdproto/page"
	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"

	"github.com/ktriage/ktriage/internal/dev/tier"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/reporttest"
)

var shots = flag.String("screenshots", "", "the `folder` to which to write pictures of the pages, to look at")

// browser starts Chromium, where there is one.
func browser(t *testing.T) context.Context {
	t.Helper()
	tier.Need(t, tier.Browser)
	var program string
	for _, name := range []string{"chromium", "chromium-browser", "google-chrome"} {
		if p, err := exec.LookPath(name); err == nil {
			program = p
			break
		}
	}
	if program == "" {
		t.Skip("no Chromium is installed; it is in the package chromium")
	}
	// Its processes outlive the one that is ended, and write for a while: a folder
	// that the test would have to leave empty may not be.
	profile, err := os.MkdirTemp("", "ktriage-chromium-")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		for range 100 {
			if err = os.RemoveAll(profile); err == nil {
				return
			}
			time.Sleep(100 * time.Millisecond)
		}
		t.Logf("left behind: %v", err)
	})
	alloc, stop := chromedp.NewExecAllocator(t.Context(), append(chromedp.DefaultExecAllocatorOptions[:],
		chromedp.ExecPath(program), chromedp.Flag("no-sandbox", os.Geteuid() == 0),
		chromedp.Flag("disable-component-update", true), chromedp.Flag("disable-quic", true),
		chromedp.UserDataDir(profile), chromedp.WSURLReadTimeout(time.Minute))...)
	t.Cleanup(stop)
	ctx, end := chromedp.NewContext(alloc)
	t.Cleanup(end)
	return ctx
}

func listen(t *testing.T, tab context.Context, onEvent func(any)) {
	t.Helper()
	if err := chromedp.Listen(tab, onEvent); err != nil {
		t.Fatal(err)
	}
}

func call[P, R any](t *testing.T, tab context.Context, command cdp.Command[P, R], params P) {
	t.Helper()
	if _, err := chromedp.Call(tab, command, params); err != nil {
		t.Fatal(err)
	}
}

func perform[T any](t *testing.T, tab context.Context, action chromedp.Action[T]) T {
	t.Helper()
	result, err := chromedp.Run(tab, action)
	if err != nil {
		t.Fatal(err)
	}
	return result
}

// A visit is what a browser did with a page.
type visit struct {
	mu       sync.Mutex
	asked    []string // all URLs that it asked for
	said     []string // what it logged: violations of the policy, errors
	acted    int      // scripts that ran
	overflow bool     // it is wider than the screen
	words    string
}

// look shows a page on a screen, and takes a picture.
func look(t *testing.T, ctx context.Context, body []byte, name string, width int64, media string, features ...*emulation.MediaFeature) *visit {
	t.Helper()
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "text/html; charset=utf-8")
		_, _ = w.Write(body)
	}))
	defer srv.Close()
	tab, end := chromedp.NewContext(ctx)
	defer end()
	v := &visit{}
	listen(t, tab, func(ev any) {
		v.mu.Lock()
		defer v.mu.Unlock()
		switch ev := ev.(type) {
		case *network.EventRequestWillBeSent:
			v.asked = append(v.asked, ev.Request.URL)
		case *log.EventEntryAdded:
			v.said = append(v.said, ev.Entry.Text)
		case *runtime.EventConsoleAPICalled, *cdppage.EventJavascriptDialogOpening:
			v.acted++
		}
	})
	call(t, tab, network.Enable, network.EnableParams{})
	call(t, tab, log.Enable, cdp.Empty{})
	call(t, tab, cdppage.Enable, cdppage.EnableParams{})
	call(t, tab, emulation.SetDeviceMetricsOverride, emulation.SetDeviceMetricsOverrideParams{Width: width, Height: 800, DeviceScaleFactor: 1, Mobile: width < 600})
	call(t, tab, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{Media: media, Features: features})
	perform(t, tab, chromedp.Navigate(srv.URL+"/"))
	wide := perform(t, tab, chromedp.Evaluate[int](`document.documentElement.scrollWidth`))
	screen := perform(t, tab, chromedp.Evaluate[int](`document.documentElement.clientWidth`))
	v.words = perform(t, tab, chromedp.Evaluate[string](`document.body.innerText`))
	picture := perform(t, tab, chromedp.FullScreenshot(100))
	v.overflow = wide > screen
	if *shots != "" {
		if err := os.WriteFile(filepath.Join(*shots, name+".png"), picture, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	for _, u := range v.asked {
		if !strings.HasPrefix(u, srv.URL+"/") || strings.TrimPrefix(u, srv.URL) != "/" && !strings.HasSuffix(u, "/favicon.ico") {
			t.Errorf("%s: the browser asked for %s", name, u)
		}
	}
	for _, s := range v.said {
		if !strings.Contains(s, "favicon") {
			t.Errorf("%s: the browser says: %s", name, s)
		}
	}
	if v.acted > 0 {
		t.Errorf("%s: something in the page acted", name)
	}
	if v.overflow {
		t.Errorf("%s: the page is %d wide on a screen of %d", name, wide, screen)
	}
	return v
}

// TestABrowserShowsThePage looks at pages with Chromium: on a phone, on a desk,
// in the dark and in print.
func TestABrowserShowsThePage(t *testing.T) {
	ctx := browser(t)
	write := func(r *report.Report) []byte {
		var b bytes.Buffer
		if err := WriteAfter(&b, r, ago(r, 12)); err != nil {
			t.Fatal(err)
		}
		return b.Bytes()
	}
	plain := write(reporttest.Sample())
	dark := &emulation.MediaFeature{Name: "prefers-color-scheme", Value: "dark"}
	light := &emulation.MediaFeature{Name: "prefers-color-scheme", Value: "light"}
	for _, x := range []*visit{
		look(t, ctx, plain, "phone", 360, "screen", light),
		look(t, ctx, plain, "desk", 1200, "screen", light),
		look(t, ctx, plain, "dark", 1200, "screen", dark),
	} {
		for _, want := range []string{"log syncs: p99 2 s", "Fix", "Vitals", "All findings"} {
			if !strings.Contains(x.words, want) {
				t.Errorf("the page does not show %q", want)
			}
		}
	}
	paper := look(t, ctx, plain, "print", 794, "print", light)
	if !strings.Contains(paper.words, "writes: p99 6.4 s") {
		t.Error("print lacks the symptoms")
	}
	for name, r := range histories() {
		for _, x := range []*visit{
			look(t, ctx, write(r), name+"-desk", 1200, "screen", light),
			look(t, ctx, write(r), name+"-phone", 360, "screen", dark),
		} {
			if !strings.Contains(x.words, "etcd on cp-2") || !strings.Contains(x.words, "at some time in this period") {
				t.Errorf("%s: the page shows no chart", name)
			}
		}
	}
	look(t, ctx, write(reporttest.Hostile()), "hostile", 360, "screen", light)
}

// TestThePolicyHolds shows that the browser of the test would tell of what the
// policy forbids.
func TestThePolicyHolds(t *testing.T) {
	ctx := browser(t)
	var b bytes.Buffer
	if err := Write(&b, reporttest.Sample()); err != nil {
		t.Fatal(err)
	}
	tab, end := chromedp.NewContext(ctx)
	defer end()
	var mu sync.Mutex
	var said []string
	listen(t, tab, func(ev any) {
		if ev, ok := ev.(*log.EventEntryAdded); ok {
			mu.Lock()
			defer mu.Unlock()
			said = append(said, ev.Entry.Text)
		}
	})
	asked := make(chan string, 10)
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/" {
			asked <- r.URL.Path
			return
		}
		_, _ = w.Write(bytes.Replace(b.Bytes(), []byte("</main>"), []byte(`<img src="/picture.png"><script>document.title = "acted"</script></main>`), 1))
	}))
	defer srv.Close()
	call(t, tab, log.Enable, cdp.Empty{})
	perform(t, tab, chromedp.Navigate(srv.URL+"/"))
	title := perform(t, tab, chromedp.Title())
	close(asked)
	for path := range asked {
		if path != "/favicon.ico" {
			t.Errorf("the browser asked for %s", path)
		}
	}
	mu.Lock()
	defer mu.Unlock()
	if title == "acted" || !strings.Contains(strings.Join(said, "\n"), "Content Security Policy") {
		t.Errorf("the title is %q, and the browser says %q", title, said)
	}
}
