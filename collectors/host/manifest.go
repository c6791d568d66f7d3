package host

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"sigs.k8s.io/yaml"

	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/kube/cmdline"
	"github.com/ktriage/ktriage/internal/kube/etcdconf"
)

// A Manifest is a file from which the kubelet makes a static pod. It holds of it
// what is judged: of the environment, whose values may be secret, only the names, Go's own variables and etcd's known settings.
type Manifest struct {
	Path    string   `json:"path"`
	Broken  string   `json:"broken,omitempty"` // why the kubelet cannot make a pod of it
	Role    Role     `json:"role,omitempty"`
	Pod     string   `json:"pod,omitempty"`
	Args    []string `json:"args,omitempty"`    // the command line of the role's container
	Mounts  []Mount  `json:"mounts,omitempty"`  // what it sees of the node's files
	Ignored bool     `json:"ignored,omitempty"` // its name begins with a dot: the kubelet passes it over

	// EtcdDataMount is the mountPath of kubeadm's volume etcd-data.
	EtcdDataMount string `json:"etcdDataMount,omitempty"`

	Namespace   string   `json:"namespace,omitempty"`
	Image       string   `json:"image,omitempty"`
	MemoryLimit string   `json:"memoryLimit,omitempty"`
	CPULimit    string   `json:"cpuLimit,omitempty"`
	MountPaths  []string `json:"mountPaths,omitempty"` // of all volumeMounts, hostPath or not

	// References is the kind of API object that the pod refers to, as the kubelet names it: "secrets". It may be empty.
	References string `json:"references,omitempty"`

	Probes map[string]string `json:"probes,omitempty"` // host:port/path of each HTTP probe, by its field
	Ports  map[string]string `json:"ports,omitempty"`  // the container's port numbers, by name
	// Fields has the other settings of the pod and its container, as "spec.hostNetwork" or "livenessProbe.timeoutSeconds".
	// Older captures have none.
	Fields map[string]string `json:"fields,omitempty"`

	Modified time.Time `json:"modified,omitzero"` // the file's mtime
	// Variant is the same for those files of a node that have the same content, comments and layout aside. It is 0 if
	// unknown. A digest would do, but would let a secret in the file be guessed from a capture.
	Variant int `json:"variant,omitempty"`

	// EtcdVariables are the flags that the container's ETCD_* variables stand for.
	EtcdVariables []string `json:"etcdVariables,omitempty"`
	// Separate says that it runs another etcd than the cluster's main one. It then has no Role.
	Separate bool `json:"separate,omitempty"`
}

// NoVolume ends [Manifest.Broken] if a volumeMount names a volume that the pod lacks.
const NoVolume = "has no matching volume"

type httpProbe struct {
	Get struct {
		Host, Path string
		Port       any                     // a number or a name
		Headers    []struct{ Name string } `json:"httpHeaders"`
	} `json:"httpGet"`
}

// ProbesAnonymously reports whether the kubelet requests a path without headers, and so without credentials.
func (m Manifest) ProbesAnonymously(path string) bool {
	for _, p := range m.Probes {
		if strings.HasSuffix(p, path) {
			return true
		}
	}
	return false
}

// A Mount is a folder of the node that a container sees.
type Mount struct {
	Inside string `json:"inside"`
	Host   string `json:"host"`
}

// OnHost is where a path of the container is on the node.
func (m Manifest) OnHost(path string) string {
	best := Mount{}
	for _, x := range m.Mounts {
		if (path == x.Inside || strings.HasPrefix(path, strings.TrimSuffix(x.Inside, "/")+"/")) && len(x.Inside) > len(best.Inside) {
			best = x
		}
	}
	if best.Inside == "" {
		return path
	}
	return strings.TrimSuffix(best.Host, "/") + strings.TrimPrefix(path, strings.TrimSuffix(best.Inside, "/"))
}

// Unmounted reports whether no volume provides a path of the container. It is false
// if the manifest was captured without its container's details.
func (m Manifest) Unmounted(path string) bool {
	return m.Image != "" && !kube.IsMounted(m.MountPaths, path)
}

// OnOtherVolume reports whether a path of the container is on a volume that is not a hostPath.
func (m Manifest) OnOtherVolume(path string) bool {
	return kube.IsMounted(m.MountPaths, path) &&
		!slices.ContainsFunc(m.Mounts, func(x Mount) bool { return kube.IsMounted([]string{x.Inside}, path) })
}

// Flag is the value of a flag of the command line.
func (m Manifest) Flag(name string) (string, bool) { return cmdline.Lookup(m.Args, name) }

// ParseManifest reads a manifest as the kubelet does, YAML or JSON.
func ParseManifest(path string, b []byte) Manifest {
	m := Manifest{Path: path}
	m.Role = roleOfFile(path)
	var pod struct {
		APIVersion string `json:"apiVersion"`
		Kind       string `json:"kind"`
		Metadata   struct {
			Name      string `json:"name"`
			Namespace string `json:"namespace"`
		} `json:"metadata"`
		Spec struct {
			Containers []struct {
				Name      string                         `json:"name"`
				Image     string                         `json:"image"`
				Command   []string                       `json:"command"`
				Args      []string                       `json:"args"`
				Env       []struct{ Name, Value string } `json:"env"`
				Resources struct {
					Limits map[string]string `json:"limits"`
				} `json:"resources"`
				Ports []struct {
					Name   string `json:"name"`
					Number any    `json:"containerPort"`
				} `json:"ports"`
				Liveness     *httpProbe `json:"livenessProbe"`
				Readiness    *httpProbe `json:"readinessProbe"`
				Startup      *httpProbe `json:"startupProbe"`
				VolumeMounts []struct {
					Name      string `json:"name"`
					MountPath string `json:"mountPath"`
				} `json:"volumeMounts"`
			} `json:"containers"`
			Volumes []struct {
				Name     string `json:"name"`
				HostPath *struct {
					Path string `json:"path"`
				} `json:"hostPath"`
			} `json:"volumes"`
		} `json:"spec"`
	}
	if len(strings.TrimSpace(string(b))) == 0 {
		m.Broken = "the file is empty"
		return m
	}
	if err := yaml.Unmarshal(b, &pod); err != nil {
		m.Broken = strings.Join(strings.Fields(redact.Quote(strings.TrimPrefix(err.Error(), "error converting YAML to JSON: "))), " ")
		return m
	}
	m.Pod, m.Namespace, m.References = pod.Metadata.Name, pod.Metadata.Namespace, apiReference(b)
	switch {
	case pod.Kind != "Pod" || pod.APIVersion != "v1":
		m.Broken = fmt.Sprintf("kind %q, apiVersion %q is not a v1 Pod", pod.Kind, pod.APIVersion)
	case pod.Metadata.Name == "":
		m.Broken = "the pod has no name"
	case len(pod.Spec.Containers) == 0:
		m.Broken = "the pod has no container"
	}
	for n, c := range pod.Spec.Containers {
		args := slices.Concat(c.Command, c.Args)
		if m.Broken == "" && (c.Name == "" || c.Image == "") {
			m.Broken = "a container has no name or no image"
		}
		if len(args) == 0 {
			continue
		}
		if r := RoleOf(args[0]); r != "" {
			m.Role, m.Args = r, args
		} else if r := RoleOf(c.Name); r != "" && m.Args == nil {
			m.Role, m.Args = r, args
		} else {
			continue
		}
		m.Image, m.MemoryLimit, m.Mounts, m.MountPaths = c.Image, c.Resources.Limits["memory"], nil, nil
		m.CPULimit, m.Probes, m.Ports, m.Fields = c.Resources.Limits["cpu"], nil, nil, podFields(b, n)
		var variables []string
		for _, v := range c.Env {
			variables = append(variables, v.Name+"="+v.Value)
		}
		if flags := etcdconf.Args(variables); len(flags) > 0 {
			m.EtcdVariables = redact.Args(flags)
		}
		for _, p := range c.Ports {
			if m.Ports == nil {
				m.Ports = map[string]string{}
			}
			m.Ports[p.Name] = fmt.Sprint(p.Number)
		}
		for name, p := range map[string]*httpProbe{"livenessProbe": c.Liveness, "readinessProbe": c.Readiness, "startupProbe": c.Startup} {
			if p != nil && p.Get.Port != nil {
				if m.Probes == nil {
					m.Probes = map[string]string{}
				}
				m.Probes[name] = redact.Text(fmt.Sprintf("%s:%v%s", p.Get.Host, p.Get.Port, p.Get.Path))
				if len(p.Get.Headers) > 0 {
					m.Probes[name] += " with headers"
				}
			}
		}
		for _, v := range c.VolumeMounts {
			m.MountPaths = append(m.MountPaths, v.MountPath)
			if v.Name == "etcd-data" {
				m.EtcdDataMount = v.MountPath
			}
			defined := false
			for _, w := range pod.Spec.Volumes {
				defined = defined || w.Name == v.Name
				if w.Name == v.Name && w.HostPath != nil && v.MountPath != "" {
					m.Mounts = append(m.Mounts, Mount{v.MountPath, w.HostPath.Path})
				}
			}
			if !defined && m.Broken == "" {
				m.Broken = fmt.Sprintf("volumeMount %q %s", v.Name, NoVolume)
			}
		}
	}
	return m
}

// roleOfFile tells whose manifest a file is by its name, for one that cannot be
// read further.
func roleOfFile(path string) Role {
	base := path[strings.LastIndexByte(path, '/')+1:]
	for _, r := range Components {
		if strings.TrimPrefix(strings.TrimSuffix(strings.TrimSuffix(strings.TrimSuffix(base, ".yaml"), ".yml"), ".json"), ".") == string(r) {
			return r
		}
	}
	return ""
}
