package commandtest_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks/suite"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/analysis/command"
)

func TestRemediesUseOnlyWhatTheDistributionHas(t *testing.T) {
	for _, tc := range []struct {
		distribution cluster.Distribution
		store, lacks string
	}{
		{cluster.Kops, "", `kubeadm|/etc/kubernetes/(pki|\S*\.(conf|yaml))|component=|tier=|:2379|:2381|/var/lib/etcd|-u etcd`},
		{cluster.Talos, "", `kubeadm|/etc/kubernetes|crictl|systemctl|journalctl|etcdctl`},
		{cluster.Kubespray, "", `component=etcd|etcd\.yaml|pki/etcd|'\^etcd\$'|:2381`},
		{cluster.Kubeadm, "events", `etcdctl|component=etcd|etcd\.yaml|/var/lib/etcd`},
		{cluster.Kops, "events", `etcdctl|etcd-manager-main|/etcd\.log`},
	} {
		lacks := regexp.MustCompile(tc.lacks + `|etcd-member-replace|restore-runbook`)
		for _, c := range suite.All() {
			if strings.HasPrefix(string(c.ID), "k3s-") {
				continue // fires only on a log of k3s
			}
			for _, r := range c.Remedies {
				for _, onNode := range []bool{false, true} {
					p := command.Place{
						Kind: cluster.Identity{Distribution: tc.distribution}, OnNode: onNode,
						Known: map[string]string{"component": "etcd", "etcd-store": tc.store},
					}
					if line, _ := p.Write(r.Command); lacks.MatchString(line) {
						t.Errorf("%s %s, %s: %s", tc.distribution, tc.store, c.ID, line)
					}
				}
			}
		}
	}
}

// kubeadms is what is not there, or called otherwise, on other clusters.
var kubeadms = regexp.MustCompile(`/etc/kubernetes/|component=|tier=control-plane|kubeadm |crictl |-u kubelet|127\.0\.0\.1:2381|\betcdctl `)

// TestWhatDiffersStandsInBraces holds all remedies of all checks to it.
func TestWhatDiffersStandsInBraces(t *testing.T) {
	for _, c := range suite.All() {
		for _, r := range c.Remedies {
			if m := kubeadms.FindString(r.Command); m != "" {
				t.Errorf("%s: %q is not the same everywhere: %s", c.ID, m, r.Command)
			}
		}
	}
}
