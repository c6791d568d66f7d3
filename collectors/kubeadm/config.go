package kubeadm

import (
	"errors"
	"fmt"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/kubeadm/stored"
)

// Config is what the cluster's ClusterConfiguration says. The zero value stands for one that could not be read: paths
// are kubeadm's defaults, and what most clusters choose for themselves, such as their subnets, is Any or Optional.
type Config struct {
	Known bool // it was read, so an empty field means kubeadm's default
	stored.Cluster
}

// Stored is the cluster's ClusterConfiguration.
var Stored = document("kubeadm.cluster-configuration", "the ClusterConfiguration in the ConfigMap kube-system/kubeadm-config",
	stored.ClusterURL, stored.ClusterKey, func(b []byte) (Config, error) {
		c, err := stored.ParseCluster(b)
		return Config{Known: err == nil, Cluster: c}, err
	})

// StoredKubelet is the configuration that kubeadm gives every kubelet, as [host.KubeletSettings] flattens it.
var StoredKubelet = document("kubeadm.kubelet-configuration", "the KubeletConfiguration in the ConfigMap kube-system/kubelet-config",
	stored.KubeletURL, stored.KubeletKey, func(b []byte) (map[string]string, error) {
		if settings := host.KubeletSettings(b); settings != nil {
			return settings, nil
		}
		return nil, errors.New("the ConfigMap holds no KubeletConfiguration")
	})

// document returns the fact of one key of a ConfigMap.
func document[T any](id, doc, url, key string, parse func([]byte) (T, error)) *collectors.Fact[T] {
	return &collectors.Fact[T]{
		ID: id, Doc: doc, Targets: collectors.Single(cluster.Self),
		Ask: func(*collectors.Snapshot, collectors.Target) []collectors.Request {
			return []collectors.Request{{Verb: collectors.Get, URL: url}}
		},
		Read: func(rs []collectors.Answered) (value T, err error) {
			if rs[0].Status >= 500 {
				return value, collectors.Gapf(collectors.ServerError, "%s answered %d", rs[0].From, rs[0].Status)
			}
			b, err := stored.Document(rs[0].Body, key)
			if err == nil {
				value, err = parse(b)
			}
			if err != nil {
				err = fmt.Errorf("%s: %w", rs[0].From, err)
			}
			return value, err
		},
	}
}
