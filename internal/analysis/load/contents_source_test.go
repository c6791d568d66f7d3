package load

import (
	"context"
	"encoding/json"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/keyspace"
	"github.com/ktriage/ktriage/internal/model/sample"
)

// cannedAPI answers requests by their verb and path.
type cannedAPI map[string]any

func (api cannedAPI) Fetch(_ context.Context, r collectors.Request) (*collectors.Reply, error) {
	path, _, _ := strings.Cut(r.URL, "?")
	reply, ok := api[string(r.Verb)+" "+path]
	if !ok {
		return nil, collectors.Gapf(collectors.Forbidden, "%s", r.URL)
	}
	body, err := json.Marshal(reply)
	return &collectors.Reply{Body: io.NopCloser(strings.NewReader(string(body)))}, err
}

func TestWeighFindsAFloodOfEventsBehindOtherNamespaces(t *testing.T) {
	began := time.Date(2026, 1, 2, 3, 0, 0, 0, time.UTC)
	page := func(count int) any {
		return map[string]any{"metadata": map[string]int{"remainingItemCount": count - 1}, "items": []any{struct{}{}}}
	}
	listed := func(namespace, manager string) sample.Stock {
		origin := sample.Origin{Namespace: namespace, Manager: manager, Prefix: "web."}
		return sample.Stock{Families: []sample.Family{{Origin: origin, Count: 500, Oldest: began, Example: "web.1"}}, Truncated: true}
	}
	api := cannedAPI{
		"get kube:/api/v1/events":                       page(40_000),
		"get kube:/api/v1/namespaces/app/events":        page(4000),
		"get kube:/api/v1/namespaces/zoo/events":        page(36_000),
		"names kube:/api/v1/namespaces":                 []sample.Ref{{Name: "app"}, {Name: "zoo"}},
		"census kube:/api/v1/events":                    listed("app", "kubelet"),
		"census kube:/api/v1/namespaces/zoo/events":     listed("zoo", "scaler"),
		"size kube:/api/v1/namespaces/app/events/web.1": 500,
		"size kube:/api/v1/namespaces/zoo/events/web.1": 50_000,
		"names kube:/apis/apps/v1/deployments":          []sample.Ref{{Namespace: "ops", Name: "scaler"}},
	}
	empty := collectors.Collect(t.Context(), api, began, 0, collectors.Options{}).Snapshot
	c := Weigh(t.Context(), empty, api, keyspace.Options{})
	if top := c.largest(); top.Resource != "events" || top.Count != 40_000 || top.Bytes < 1.8e9 {
		t.Errorf("got %+v as the largest resource", top)
	}
	want := Source{Namespace: "zoo", Share: 0.9, Manager: "scaler", Since: began, Deployment: sample.Ref{Namespace: "ops", Name: "scaler"}}
	if c.Source == nil || *c.Source != want {
		t.Errorf("got %+v, want %+v", c.Source, want)
	}
}
