package machine

import (
	"path/filepath"
	"slices"
	"testing"

	"github.com/ktriage/ktriage/collectors/host"
)

func TestDestinations(t *testing.T) {
	onLinux(t)
	n := host.Node{Processes: []host.Process{{Role: host.APIServer, Args: []string{"kube-apiserver", "--service-cluster-ip-range=10.96.0.0/12,fd00::/108"}}}}
	service := host.Destination{IP: "10.96.0.1", Service: true}
	for last, want := range map[string][]host.Destination{
		"10.244.0.7": {service, {IP: "10.244.0.7"}},
		"10.244.0.8": {service}, // its pod is gone
	} {
		root := t.TempDir()
		write(t, filepath.Join(root, reservations, "pods/10.244.0.7"), nil)
		write(t, filepath.Join(root, reservations, "pods/last_reserved_ip.0"), []byte(last))
		if got := newSource(Config{Root: root}, nil).destinations(n); !slices.Equal(got, want) {
			t.Errorf("%s: got %v, want %v", last, got, want)
		}
	}
}
