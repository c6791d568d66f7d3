package host

import "testing"

func TestIsWorker(t *testing.T) {
	for name, test := range map[string]struct {
		node Node
		want bool
	}{
		"no static pod":          {Node{}, true},
		"a local proxy":          {Node{Manifests: []Manifest{{Pod: "nginx-proxy"}}}, true},
		"a scheduler":            {Node{Manifests: []Manifest{{Pod: "nginx-proxy"}, {Role: Scheduler}}}, false},
		"a manifest is broken":   {Node{Manifests: []Manifest{{Broken: "invalid YAML"}}}, false},
		"all manifests are lost": {Node{CopiesSearched: true}, false},
	} {
		if got := test.node.IsWorker(); got != test.want {
			t.Errorf("%s: got %t, want %t", name, got, test.want)
		}
	}
}
