package access

import (
	"testing"

	"github.com/ktriage/ktriage/collectors"
)

func TestOnlyACommandWithoutDataFails(t *testing.T) {
	rejected := &collectors.Gap{Reason: collectors.Unauthorized, HTTPStatus: 401}
	forbidden := &collectors.Gap{Reason: collectors.Forbidden, HTTPStatus: 403}
	late := &collectors.Gap{Reason: collectors.Timeout}
	type outcomes = map[string]*collectors.Gap
	for _, test := range []struct {
		name     string
		requests outcomes
		fails    bool
	}{
		{"a public path proves no login", outcomes{"kube:/readyz?verbose": nil, "kube:/metrics": rejected}, true},
		{"the server is silent", outcomes{"config:/cluster": nil, "kube:/version": late}, true},
		{"a kubelet's 401 is relayed", outcomes{"kube:/api/v1/pods": nil, "kube:/api/v1/namespaces/a/pods/b/log": rejected}, false},
		{"the user lacks a permission", outcomes{"kube:/metrics": forbidden}, false},
		{"only lists time out", outcomes{"kube:/version": nil, "kube:/api/v1/pods": late}, false},
		{"etcd is asked directly", outcomes{"kube:/version": late, "etcd://10.0.0.1:2379/status": late}, false},
		{"the user interrupts", outcomes{"kube:/version": {Reason: collectors.Canceled}}, false},
	} {
		var log Log
		for url, gap := range test.requests {
			log.Observe(collectors.Get, url, gap)
		}
		if got := log.Failure(); (got != nil) != test.fails {
			t.Errorf("%s: got %v, want a failure: %t", test.name, got, test.fails)
		}
	}
}
