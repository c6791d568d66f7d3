// Package stored reads the two ConfigMaps in which kubeadm stores its configuration, and reduces them for captures.
package stored

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/ktriage/ktriage/collectors/redact"
)

// The ConfigMaps, and the key of each one's document.
const (
	ClusterURL = "kube:/api/v1/namespaces/kube-system/configmaps/kubeadm-config"
	ClusterKey = "ClusterConfiguration"
	KubeletURL = "kube:/api/v1/namespaces/kube-system/configmaps/kubelet-config"
	KubeletKey = "kubelet"
)

// Cluster holds the fields of a ClusterConfiguration that decide flags, mounts, probes, SANs and add-ons. Captures keep no others:
// extraEnvs, above all, may hold credentials.
type Cluster struct {
	APIVersion      string `json:"apiVersion"`
	Kind            string `json:"kind"`
	ClusterName     string `json:"clusterName,omitempty"`
	CertificatesDir string `json:"certificatesDir,omitempty"`
	Networking      struct {
		ServiceSubnet string `json:"serviceSubnet,omitempty"`
		PodSubnet     string `json:"podSubnet,omitempty"`
		DNSDomain     string `json:"dnsDomain,omitempty"`
	} `json:"networking,omitzero"`
	APIServer         Component `json:"apiServer,omitzero"`
	ControllerManager Component `json:"controllerManager,omitzero"`
	Scheduler         Component `json:"scheduler,omitzero"`
	Etcd              struct {
		Local struct {
			DataDir   string `json:"dataDir,omitempty"`
			ImageTag  string `json:"imageTag,omitempty"`
			ExtraArgs Args   `json:"extraArgs,omitempty"`

			ServerCertSANs []string `json:"serverCertSANs,omitempty"`
			PeerCertSANs   []string `json:"peerCertSANs,omitempty"`
		} `json:"local,omitzero"`
		External *ExternalEtcd `json:"external,omitempty"`
	} `json:"etcd,omitzero"`

	ControlPlaneEndpoint string `json:"controlPlaneEndpoint,omitempty"` // kube-proxy's server

	DNS   Addon `json:"dns,omitzero"`
	Proxy Addon `json:"proxy,omitzero"`
}

// An Addon says how kubeadm installs CoreDNS or kube-proxy. Captures of earlier releases lack it.
type Addon struct {
	Disabled bool   `json:"disabled,omitempty"`
	ImageTag string `json:"imageTag,omitempty"`
}

// A Component is what is added to one static pod.
type Component struct {
	ExtraArgs    Args     `json:"extraArgs,omitempty"`
	ExtraVolumes []Volume `json:"extraVolumes,omitempty"`
	CertSANs     []string `json:"certSANs,omitempty"` // of the API server
}

// A Volume is a hostPath mount. It replaces kubeadm's own of the same name.
type Volume struct {
	Name      string `json:"name"`
	HostPath  string `json:"hostPath"`
	MountPath string `json:"mountPath"`
}

// ExternalEtcd is an etcd that kubeadm does not run.
type ExternalEtcd struct {
	Endpoints []string `json:"endpoints"`
	CAFile    string   `json:"caFile"`
	CertFile  string   `json:"certFile"`
	KeyFile   string   `json:"keyFile"`
}

// An Arg is a flag, without dashes.
type Arg struct {
	Name  string `json:"name"`
	Value string `json:"value"`
}

// Args are extraArgs. A name may repeat.
type Args []Arg

// UnmarshalJSON reads v1beta4's list or v1beta3's map, and redacts the values as those of a command line.
func (a *Args) UnmarshalJSON(b []byte) error {
	var list []Arg
	var byName map[string]string
	if json.Unmarshal(b, &byName) == nil {
		for _, name := range slices.Sorted(maps.Keys(byName)) {
			list = append(list, Arg{name, byName[name]})
		}
	} else if json.Unmarshal(b, &list) != nil {
		return errors.New("extraArgs is neither a map of strings nor a list of names and values")
	}
	for i, arg := range list {
		clean := redact.Args([]string{"--" + arg.Name + "=" + arg.Value})[0]
		list[i].Name, list[i].Value, _ = strings.Cut(strings.TrimPrefix(clean, "--"), "=")
	}
	*a = list
	return nil
}

// Last returns the last value of a flag, which is the one that kubeadm derives other settings from.
func (a Args) Last(name string) (string, bool) {
	for _, arg := range slices.Backward(a) {
		if arg.Name == name {
			return arg.Value, true
		}
	}
	return "", false
}

// Document returns one value of a ConfigMap, given as JSON.
func Document(configMap []byte, key string) ([]byte, error) {
	var m struct{ Data map[string]string }
	if err := json.Unmarshal(configMap, &m); err != nil {
		return nil, fmt.Errorf("not a ConfigMap: %w", err)
	}
	if m.Data[key] == "" {
		return nil, fmt.Errorf("the ConfigMap has no readable %q", key)
	}
	return []byte(m.Data[key]), nil
}

// ParseCluster reads a ClusterConfiguration, without its secrets.
func ParseCluster(document []byte) (Cluster, error) {
	var c Cluster
	if err := yaml.Unmarshal(document, &c); err != nil {
		return Cluster{}, fmt.Errorf("read the ClusterConfiguration: %w", err)
	}
	// A later API version may rename fields, which would then pass for defaults.
	if c.Kind != "ClusterConfiguration" || c.APIVersion != "kubeadm.k8s.io/v1beta3" && c.APIVersion != "kubeadm.k8s.io/v1beta4" {
		return Cluster{}, fmt.Errorf("kind %q, apiVersion %q is not a v1beta3 or v1beta4 ClusterConfiguration", c.Kind, c.APIVersion)
	}
	return redact.Value(c), nil
}

func parseKubelet(document []byte) (map[string]any, error) {
	var settings map[string]any
	if err := yaml.Unmarshal(document, &settings); err != nil {
		return nil, err
	}
	delete(settings, "staticPodURL") // both may hold credentials
	delete(settings, "staticPodURLHeader")
	return redact.Value(settings), nil
}

// Reduce returns what a capture may keep of a reply. Of the two ConfigMaps that is the metadata and the redacted
// document, or no document if it cannot be parsed. Other replies are returned unchanged.
func Reduce(url string, body []byte) []byte {
	switch url {
	case ClusterURL:
		return reduce(body, ClusterKey, ParseCluster)
	case KubeletURL:
		return reduce(body, KubeletKey, parseKubelet)
	}
	return body
}

func reduce[T any](body []byte, key string, parse func([]byte) (T, error)) []byte {
	var kept struct {
		APIVersion string          `json:"apiVersion,omitempty"`
		Kind       string          `json:"kind,omitempty"`
		Metadata   json.RawMessage `json:"metadata,omitempty"`
		Data       map[string]any  `json:"data,omitempty"`
	}
	if json.Unmarshal(body, &kept) != nil {
		return nil
	}
	kept.Data = nil
	// What has just been decoded can be encoded.
	if document, err := Document(body, key); err == nil {
		if value, err := parse(document); err == nil {
			document, _ = json.Marshal(value)
			kept.Data = map[string]any{key: string(document)}
		}
	}
	body, _ = json.Marshal(kept)
	return body
}
