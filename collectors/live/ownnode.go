package live

import (
	"path/filepath"

	k8s "github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/kube/distro"
)

// A selectedCluster is what the kubeconfig says about its cluster.
type selectedCluster struct {
	IsNone bool   // there is no kubeconfig
	CA     []byte // its CA bundle; may be empty
	Host   string // of its server; empty if the kubeconfig cannot be used
}

func (s *Source) selectedCluster() selectedCluster {
	if s.config.selection != nil {
		return *s.config.selection
	}
	k, gap := s.kube()
	if gap != nil {
		return selectedCluster{IsNone: s.selectsNoCluster()}
	}
	return selectedCluster{CA: k.trustedCA(), Host: k.base.Hostname()}
}

// selectsOwnNode reports whether the kubeconfig is for the cluster whose etcd
// certificates were found on this machine, or selects no cluster at all. It
// reads only files, so it works while the API server is down.
func (s *Source) selectsOwnNode(found keyring) bool {
	selected := s.selectedCluster()
	if selected.Host == "" {
		return selected.IsNone
	}
	trusted := selected.CA // without a CA, the address decides
	files := []string{filepath.Join(filepath.Dir(found.ca), "../ca.crt")}
	if p := found.profile; p != nil {
		files = append([]string{distro.Path(s.config.home(p), p.Node.CA)}, files...)
	}
	if found.clusterCA != "" {
		files = []string{found.clusterCA}
	}
	for _, file := range files {
		own, err := readSmall(found.root, file)
		if cas := certificates(own); err == nil && len(cas) > 0 && len(trusted) > 0 {
			return k8s.SameCA(certificates(trusted), cas)
		}
	}
	return isOurs(selected.Host)
}

// trustedCA returns the kubeconfig's CA bundle, or nothing.
func (k *kube) trustedCA() []byte {
	if len(k.config.CAData) > 0 {
		return k.config.CAData
	}
	bundle, _ := readSmall("", k.config.CAFile)
	return bundle
}

// selectsNoCluster tells an absent kubeconfig from a broken one or a mistyped context.
func (s *Source) selectsNoCluster() bool {
	if s.config.Kubeconfig == nil {
		return true
	}
	raw, err := s.config.Kubeconfig.ToRawKubeConfigLoader().RawConfig()
	return err == nil && len(raw.Clusters) == 0 && s.config.Context == "" && s.config.Server == ""
}
