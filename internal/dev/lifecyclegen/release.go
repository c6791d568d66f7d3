package main

import (
	"bytes"
	"go/ast"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
)

// A release is what one version accepts.
type release struct {
	minor    int
	sections map[string]section
	etcd     map[string]string // versions, by their role
	coreDNS  string            // the image tag that kubeadm installs
}

type section map[string]entry

type entry struct {
	note, gate string // of a flag: its deprecation message, and the feature gate that it sets
	on, locked bool   // of a feature gate
	kind       string // of an API
}

const (
	kubernetes = "k8s.io/kubernetes"
	kubeadm    = kubernetes + "/cmd/kubeadm/app"
	etcdServer = "go.etcd.io/etcd/server/v3"
)

func minorOf(version string) int { return must(strconv.Atoi(strings.Split(version, ".")[1])) }

// cadvisor matches the requirement of the module that names some flags of the kubelet.
var cadvisor = regexp.MustCompile(`(github.com/google/cadvisor/lib) (v\S+)`)

func readKubernetes(version string) release {
	root := download(kubernetes, version)
	s := newSource(map[string]string{kubernetes: root})
	for _, staged := range []string{"api", "apiextensions-apiserver", "apiserver", "client-go", "cloud-provider", "component-base", "controller-manager"} {
		s.modules["k8s.io/"+staged] = download("k8s.io/"+staged, strings.Replace(version, "v1", "v0", 1))
	}
	if m := cadvisor.FindStringSubmatch(string(must(os.ReadFile(root + "/go.mod")))); m != nil {
		s.modules[m[1]+"/cadvisorflags"] = download(m[1], m[2]) + "/cadvisorflags"
	}
	r := release{minor: minorOf(version), sections: map[string]section{}}
	for _, program := range []string{"kube-apiserver", "kube-controller-manager", "kube-scheduler", "kubelet", "kube-proxy"} {
		flags := s.flags(kubernetes+"/cmd/"+program, "main")
		flags["help"], flags["version"] = entry{}, entry{} // libraries add them
		r.sections["flags "+program] = flags
	}
	r.sections["gates kubernetes"] = s.gates("", r.minor) // before kubeadm's are loaded
	if r.minor >= firstWithDependencies {
		r.sections["dependencies"] = s.dependencies()
	}
	s.load(kubeadm + "/features")
	r.sections["gates kubeadm"] = s.gates(kubeadm, r.minor)
	for name, g := range r.sections["gates kubeadm"] {
		r.sections["gates kubeadm"][name] = entry{on: g.on} // kubeadm declares locks, and does not enforce them
	}
	r.sections["plugins"] = s.elements(kubernetes+"/pkg/kubeapiserver/options", "AllOrderedPlugins")
	r.sections["apis"] = s.apis(r.minor)
	r.sections["fields kubelet"] = kubeletFields(download("k8s.io/kubelet", strings.Replace(version, "v1", "v0", 1)))
	r.sections["configs kubelet"] = configs(root+"/pkg/kubelet/apis/config", "kubelet.config.k8s.io", "KubeletConfiguration")
	r.sections["configs kubeadm"] = configs(root+"/cmd/kubeadm/app/apis/kubeadm", "kubeadm.k8s.io", "ClusterConfiguration")
	for _, refused := range []string{"oldKnownAPIVersions", "experimentalAPIVersions"} {
		for name := range s.elements(kubeadm+"/util/config", refused) {
			delete(r.sections["configs kubeadm"], name)
		}
	}
	r.coreDNS = s.name(s.value(kubeadm+"/constants", "CoreDNSVersion"))
	r.etcd = map[string]string{
		"installed": s.name(s.value(kubeadm+"/constants", "DefaultEtcdVersion")),
		"external":  s.name(s.value(kubeadm+"/constants", "MinExternalEtcdVersion")),
	}
	return r
}

// configs returns the versions of a group from which a kind can be converted.
func configs(dir, group, kind string) section {
	versions := section{}
	for _, name := range must(filepath.Glob(dir + "/v*/zz_generated.conversion.go")) {
		if bytes.Contains(must(os.ReadFile(name)), []byte("_"+kind+"_To_")) {
			versions[group+"/"+filepath.Base(filepath.Dir(name))] = entry{}
		}
	}
	return versions
}

func readEtcd(version string) release {
	const pkg = "go.etcd.io/etcd/pkg/v3"
	s := newSource(map[string]string{etcdServer: download(etcdServer, version), pkg: download(pkg, version)})
	flags := s.flags(etcdServer+"/etcdmain", "newConfig")
	maps.Copy(flags, s.elements(etcdServer+"/etcdmain", "ignored"))
	r := release{minor: minorOf(version), sections: map[string]section{"flags etcd": flags}, etcd: map[string]string{}}
	if _, ok := flags["feature-gates"]; ok {
		r.sections["gates etcd"] = s.gates("", r.minor)
	}
	for pair := range nodes[*ast.KeyValueExpr](s.files[etcdServer+"/features"]...) { // ExperimentalFlagToFeatureMap
		if _, ok := flags[s.text(pair.Key)]; ok {
			flags[s.text(pair.Key)] = entry{gate: s.name(pair.Value)}
		}
	}
	return r
}
