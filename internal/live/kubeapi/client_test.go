package kubeapi

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/client-go/rest"
)

// A server answers in memory, so that a test's clock can be fake.
type server http.HandlerFunc

func (s server) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	s(w, r)
	if err := r.Context().Err(); err != nil {
		return nil, err
	}
	return w.Result(), nil
}

func connect(t *testing.T, conf *rest.Config) *Client {
	t.Helper()
	c, err := New(conf)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestRetryAfter(t *testing.T) {
	for _, tt := range []struct {
		name, method, after string
		answers             []int
		sentAt              []int // seconds
		code                int
	}{
		{"a throttled write", "POST", "2", []int{429, 429, 201}, []int{0, 2, 4}, 0},
		{"a throttled delete", "DELETE", "1", []int{429, 200}, []int{0, 1}, 0},
		{"a read of a server that starts", "GET", "1", []int{503, 200}, []int{0, 1}, 0},
		{"a create that may be stored", "POST", "1", []int{504, 201}, []int{0}, 504},
		{"a patch that may be stored", "PATCH", "1", []int{500, 200}, []int{0}, 500},
		{"an update that may be stored after a 429", "PUT", "1", []int{429, 503, 200}, []int{0, 1}, 503},
		{"an eviction that a budget forbids", "POST", "", []int{429, 201}, []int{0}, 429},
		{"a wait beyond the time limit", "POST", "60", []int{429, 201}, []int{0}, 429},
		{"throttled until the time limit", "POST", "10", []int{429, 429, 429, 201}, []int{0, 10, 20}, 429},
	} {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var sentAt []int
				began := time.Now()
				c := connect(t, &rest.Config{Host: "api.invalid", Transport: server(func(w http.ResponseWriter, r *http.Request) {
					if body, _ := io.ReadAll(r.Body); string(body) != `{"a":1}` {
						t.Errorf("the body is %q", body)
					}
					w.Header().Set("Retry-After", tt.after)
					w.WriteHeader(tt.answers[len(sentAt)])
					sentAt = append(sentAt, int(time.Since(began).Seconds()))
				})})
				err := c.Do(t.Context(), Request{Method: tt.method, Path: "/api/v1/x", In: map[string]int{"a": 1}})
				if !slices.Equal(sentAt, tt.sentAt) || StatusCode(err) != tt.code || (err == nil) != (tt.code == 0) {
					t.Errorf("sent at %v with the error %v, want %v and the code %d", sentAt, err, tt.sentAt, tt.code)
				}
			})
		})
	}
}

func TestTimeLimits(t *testing.T) {
	for _, tt := range []struct {
		method     string
		flag, want time.Duration
	}{
		{"GET", 0, 10 * time.Second},
		{"PUT", 0, 35 * time.Second},
		{"GET", time.Minute, time.Minute},
		{"PUT", time.Minute, time.Minute},
		{"PUT", 2 * time.Second, 2 * time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			sent, began := 0, time.Now()
			c := connect(t, &rest.Config{Host: "api.invalid", Timeout: tt.flag, Transport: server(func(_ http.ResponseWriter, r *http.Request) {
				sent++
				<-r.Context().Done()
			})})
			err := c.Do(t.Context(), Request{Method: tt.method, Path: "/api/v1/x"})
			if took := time.Since(began); took != tt.want || sent != 1 || !errors.Is(err, context.DeadlineExceeded) {
				t.Errorf("%+v: %d requests in %s: %v", tt, sent, took, err)
			}
		})
	}
}

func TestABrokenConnectionIsReportedAtOnce(t *testing.T) {
	for _, method := range []string{"GET", "POST", "PUT", "PATCH", "DELETE"} {
		s := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }))
		defer s.Close()
		c, sent := connect(t, &rest.Config{Host: s.URL}), 0
		c.Observe = func(*http.Response) { sent++ }
		if err := c.Do(t.Context(), Request{Method: method, Path: "/api/v1/x"}); sent != 1 || !errors.Is(err, io.EOF) {
			t.Errorf("%s was sent %d times: %v", method, sent, err)
		}
	}
}

func TestPathsAndErrors(t *testing.T) {
	var asked []string
	c := connect(t, &rest.Config{Host: "http://api.invalid/clusters/a", Transport: server(func(w http.ResponseWriter, r *http.Request) {
		asked = append(asked, r.URL.RequestURI())
		w.Header().Set("Audit-Id", "1")
		w.WriteHeader(http.StatusForbidden)
		io.WriteString(w, `{"message":"not for you"}`)
	})})
	err := c.Do(t.Context(), Request{Method: "GET", Path: "/apis/roles/a#b?labelSelector=x%3Dy"})
	if status, _ := errors.AsType[*StatusError](err); status == nil || *status != (StatusError{403, "not for you", true}) {
		t.Errorf("got %#v", err)
	}
	err = c.Do(t.Context(), Request{Method: "DELETE", Path: "/api/v1/namespaces/a/pods/.."})
	if err == nil || !strings.Contains(err.Error(), "not a path") {
		t.Errorf("got %v", err)
	}
	if want := []string{"/clusters/a/apis/roles/a%23b?labelSelector=x%3Dy"}; !slices.Equal(asked, want) {
		t.Errorf("asked %q, want %q", asked, want)
	}
}
