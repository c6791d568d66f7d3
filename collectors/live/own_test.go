package live

import (
	"bytes"
	"fmt"
	"maps"
	"net/http"
	"path"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/collectors/metrics"
)

// A countingServer counts requests by resource, as an API server does.
type countingServer struct {
	mu     sync.Mutex
	served map[string]int
}

func (c *countingServer) add(resource string, n int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.served[resource] += n
}

func (c *countingServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", "application/json")
	switch resource := path.Base(r.URL.Path); resource {
	case "metrics":
		c.mu.Lock()
		defer c.mu.Unlock()
		const series = "apiserver_request_total{verb=%q,group=%q,resource=%q,code=%q} %d\n"
		fmt.Fprintf(w, series, "LIST", "", "pods", "200", c.served["pods"])
		fmt.Fprintf(w, series, "LIST", "", "secrets", "500", c.served["secrets"])
		fmt.Fprintf(w, series, "POST", "authorization.k8s.io", "subjectaccessreviews", "201", c.served["subjectaccessreviews"])
	case "secrets":
		c.add(resource, 1)
		w.WriteHeader(http.StatusInternalServerError)
	case "subjectaccessreviews":
		c.add(resource, 1)
		w.WriteHeader(http.StatusCreated)
	default:
		c.add(resource, 1)
	}
}

// In each window ktriage sends 4 lists of pods, 2 reviews and a list that fails. Another client lists pods at each instance.
func TestOwnRequestsAreNotLoad(t *testing.T) {
	const reviews = "subjectaccessreviews"
	for _, tt := range []struct {
		name                 string
		sharedCert, isSpread bool
		others               int
		want                 [2]map[string]float64 // the requests that remain at each instance
	}{
		{name: "only the instance behind the load balancer loses them", others: 5,
			want: [2]map[string]float64{{"pods": 5, "secrets": 1}, {"pods": 5}}},
		{name: "an idle cluster has no load",
			want: [2]map[string]float64{{"secrets": 1}, {}}},
		{name: "they stay if the instances cannot be told apart", sharedCert: true, others: 5,
			want: [2]map[string]float64{{"pods": 9, "secrets": 1, reviews: 2}, {"pods": 5}}},
		{name: "they stay if a proxy spreads them", isSpread: true, others: 1,
			want: [2]map[string]float64{{"pods": 1, "secrets": 1, reviews: 2}, {"pods": 5}}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			ca := newAuthority(t, "cluster")
			certs := [2]leaf{ca.issue(t, "127.0.0.1"), ca.issue(t, "127.0.0.1")}
			if tt.sharedCert {
				certs[1] = certs[0]
			}
			var instances [2]*countingServer
			var addresses [2]string
			for i := range instances {
				instances[i] = &countingServer{served: map[string]int{}}
				addresses[i] = "apiserver://" + newServer(t, certs[i].pair(t), instances[i].ServeHTTP).addr()
			}
			balancer := newServer(t, certs[0].pair(t), func(w http.ResponseWriter, r *http.Request) {
				if tt.isSpread && strings.HasSuffix(r.URL.Path, "/pods") {
					instances[1].ServeHTTP(w, r)
					return
				}
				instances[0].ServeHTTP(w, r)
			})
			source := newSource(t, Config{Kubeconfig: kubeconfigFor(balancer.URL, ca), QPS: 1000, Burst: 1000})

			var current, older bytes.Buffer
			recorder, olderRecorder := capture.NewRecorder(&current), capture.NewRecorder(&older)
			scrapes := map[string]*collectors.Reply{}
			bodies := map[string]string{}
			send := func(r collectors.Request) {
				reply, body, gap := fetch(t, source, r)
				recorder.Record(r, 0, reply, []byte(body), gap)
				if gap == nil {
					withoutOwn := *reply
					withoutOwn.Own = nil
					olderRecorder.Record(r, 0, &withoutOwn, []byte(body), nil)
				}
				scrapes[r.Key()], bodies[r.Key()] = reply, body
			}
			send(collectors.ListOf("/api/v1/pods")) // before the window
			for _, address := range addresses {
				send(collectors.Request{Verb: collectors.Get, URL: address + "/readyz"})
			}
			for _, address := range addresses {
				send(scrapesOf(address)[0])
			}
			for _, namespace := range []string{"a", "b", "c", "d"} {
				send(collectors.ListOf("/api/v1/namespaces/" + namespace + "/pods"))
			}
			send(collectors.ListOf("/api/v1/secrets"))
			for _, user := range []string{"x", "y"} {
				send(collectors.Request{Verb: collectors.Review, URL: "kube:/?verb=list&resource=pods&as=" + user})
			}
			for i, address := range addresses {
				instances[i].add("pods", tt.others)
				send(scrapesOf(address)[1])
			}

			sources := map[string]func(collectors.Request) *collectors.Reply{
				"live":          func(r collectors.Request) *collectors.Reply { return scrapes[r.Key()] },
				"capture":       replay(t, recorder, &current),
				"older capture": replay(t, olderRecorder, &older),
			}
			for name, answer := range sources {
				for i, address := range addresses {
					var answers []collectors.Answered
					for _, r := range scrapesOf(address) {
						set, err := metrics.Parse(strings.NewReader(bodies[r.Key()]), r.Want)
						if err != nil {
							t.Fatal(err)
						}
						reply := answer(r)
						answers = append(answers, collectors.Answered{Reply: *reply, Metrics: set.WithOwn(reply.Own)})
					}
					if diff := cmp.Diff(tt.want[i], requestsOfOthers(t, answers)); diff != "" {
						t.Errorf("%s, instance %d (-want +got):\n%s", name, i, diff)
					}
				}
			}
		})
	}
}

func scrapesOf(address string) []collectors.Request {
	return collectors.Scrapes(address+"/metrics", nil, metrics.Select{Name: "apiserver_request_total", By: []string{metrics.All}})
}

func replay(t *testing.T, recorder *capture.Recorder, file *bytes.Buffer) func(collectors.Request) *collectors.Reply {
	if err := recorder.Close(capture.Meta{}); err != nil {
		t.Fatal(err)
	}
	source, err := capture.Open(file)
	if err != nil {
		t.Fatal(err)
	}
	return func(r collectors.Request) *collectors.Reply {
		reply, err := source.Fetch(t.Context(), r)
		if err != nil {
			t.Fatal(err)
		}
		reply.Body.Close()
		return reply
	}
}

func requestsOfOthers(t *testing.T, answers []collectors.Answered) map[string]float64 {
	traffic, err := apiserver.Requests.Read(answers)
	if err != nil {
		t.Fatal(err)
	}
	requests := map[string]float64{}
	for _, row := range traffic.Rows {
		requests[row.Resource] += row.OfOthers()
	}
	maps.DeleteFunc(requests, func(_ string, n float64) bool { return n == 0 })
	return requests
}
