package kubeadm

import (
	"strings"
	"testing"
)

func TestOptionsWithAddOns(t *testing.T) {
	for _, tt := range []struct {
		name    string
		options Options
		refused bool
	}{
		{"no network plugin", Options{Nodes: 1, NoCNI: true}, true},
		{"production", Options{Nodes: 1, Production: true}, true},
		{"units", Options{Nodes: 1, Layout: Units}, true},
		{"k0s", Options{Nodes: 1, Layout: K0s}, true},
		{"one node", Options{Nodes: 1}, false},
		{"three customised nodes", Options{Nodes: 3, Customised: true}, false},
		{"an external etcd", Options{Nodes: 1, Layout: EtcdUnit}, false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			tt.options.AddOns = true
			_, err := newLab(t.TempDir(), tt.options)
			if (err != nil) != tt.refused {
				t.Fatalf("got %v, want refused: %t", err, tt.refused)
			}
			if tt.refused && !strings.Contains(err.Error(), "add-ons") {
				t.Errorf("got %q, want the add-ons as the reason", err)
			}
		})
	}
}
