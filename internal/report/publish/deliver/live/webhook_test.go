package live

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// hook is a webhook with secrets in its URL.
func hook(t *testing.T, base string) Webhook {
	t.Helper()
	u, err := url.Parse(base)
	if err != nil {
		t.Fatal(err)
	}
	u.User, u.Path, u.RawQuery = url.UserPassword("user", "pass-secret"), "/services/path-secret", "token=query-secret"
	return Webhook{URL: u, Authorization: "Bearer header-secret", Agent: "ktriage/test"}
}

// A server answers in memory, so that a test's clock can be fake.
type server func(*http.Request) (*http.Response, error)

func (s server) RoundTrip(r *http.Request) (*http.Response, error) { return s(r) }

func noSecret(t *testing.T, err error) {
	t.Helper()
	if err != nil && strings.Contains(err.Error(), "secret") {
		t.Errorf("a secret is told: %v", err)
	}
}

func TestWebhook(t *testing.T) {
	for _, tc := range []struct {
		name    string
		answers []int
		after   string
		tries   int
		want    string
		waits   []time.Duration
	}{
		{"at once", []int{204}, "", 1, "", nil},
		{"after two failures", []int{500, 503, 200}, "", 3, "", []time.Duration{time.Second, 3 * time.Second}},
		{"never more than three times", []int{500, 500, 500, 200}, "", 3, "it answered 500, 3 of 3 tries made", []time.Duration{time.Second, 3 * time.Second}},
		{"what is refused is not tried again", []int{403, 200}, "", 1, "it answered 403, 1 of 3 tries made", nil},
		{"a redirect is not followed", []int{302, 200}, "", 1, "a redirect, which is not followed", nil},
		{"as long as it says", []int{429, 200}, "7", 2, "", []time.Duration{7 * time.Second}},
		{"but not for ever", []int{429, 200}, "86400", 2, "", []time.Duration{longest}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n, last := 0, time.Now()
				keys := map[string]bool{}
				var waited []time.Duration
				h := hook(t, "http://hook.invalid")
				h.transport = server(func(r *http.Request) (*http.Response, error) {
					b, _ := io.ReadAll(r.Body)
					if r.Method != http.MethodPost || string(b) != `{"a":1}` || r.Header.Get("Content-Type") != "application/json" || r.URL.Query().Get("token") != "query-secret" {
						t.Errorf("%s %s %s", r.Method, r.URL, b)
					}
					if n > 0 {
						waited = append(waited, time.Since(last))
					}
					last = time.Now()
					keys[r.Header.Get("Idempotency-Key")] = true
					w := httptest.NewRecorder()
					w.Header().Set("Retry-After", tc.after)
					w.Header().Set("Location", "http://evil.example/")
					w.WriteHeader(tc.answers[n])
					n++
					return w.Result(), nil
				})
				err := h.Send(t.Context(), "key", map[string]int{"a": 1})
				noSecret(t, err)
				if n != tc.tries || len(keys) != 1 || !keys["key"] || (err == nil) != (tc.want == "") || err != nil && !strings.Contains(err.Error(), tc.want) {
					t.Errorf("%d tries, %d keys: %v", n, len(keys), err)
				}
				if !slices.Equal(waited, tc.waits) {
					t.Errorf("waited %v, want %v", waited, tc.waits)
				}
			})
		})
	}
}

func TestAWebhookThatIsNotThere(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := hook(t, "http://hook.invalid")
		h.transport = server(func(r *http.Request) (*http.Response, error) { return nil, errors.New("no way to " + r.URL.String()) })
		for limit, made := range map[time.Duration]string{time.Hour: "3", 2 * time.Second: "2", 0: "1"} {
			ctx, cancel := context.WithTimeout(t.Context(), limit)
			err := h.Send(ctx, "key", 1)
			cancel()
			if want := "webhook at hook.invalid: no way to ***, " + made + " of 3 tries made"; err == nil || err.Error() != want {
				t.Errorf("within %s: got %v, want %s", limit, err, want)
			}
		}
	})
}
