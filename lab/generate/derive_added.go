package generate

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/yaml"
)

// addedFlags are what an operator adds to harden, tune or extend a component, with a slip or without.
var addedFlags = map[string][]string{
	"etcd": {
		"--quota-backend-bytes=8192", "--quota-backend-bytes=8GB", "--max-request-bytes=1024", "--heartbeat-interval=500",
		"--cipher-suites=TLS_RSA_WITH_RC4_128_SHA", "--client-cert-allowed-hostname=api.example.org", "--wal-dir=/mnt/wal",
		"--max-txn-ops=0", "--auto-compaction-mode=hourly", "--enable-v2=true", "--client-crl-file=/etc/etcd/crl.pem",
	},
	"kube-apiserver": {
		"--anonymous-auth=false", "--api-audiences=https://sts.example.org", "--audit-policy-file=/etc/kubernetes/audit.yaml",
		"--disable-admission-plugins=ServiceAccount", "--encryption-provider-config=/etc/kubernetes/encryption.yaml", "--etcd-prefix=/prod",
		"--feature-gates=TTLAfterFinished=true", "--insecure-port=0", "--request-timeout=1ms", "--runtime-config=apps/v1=false",
		"--runtime-config=coordination.k8s.io/v1=false", "--runtime-config=discovery.k8s.io/v1=false", "--bind-address=127.0.0.1",
		"--tls-min-version=TLS1.3", "--oidc-issuer-url=https://login.example.org", "--storage-media-type=application/cbor+json",
		"--kubelet-timeout=1ms", "--service-node-port-range=32767-30000",
	},
	"kube-controller-manager": {
		"--concurrent-deployment-syncs=0", "--concurrent-replicaset-syncs=0", "--enable-garbage-collector=false", "--kube-api-qps=0.1",
		"--leader-elect-renew-deadline=30s", "--leader-elect-resource-lock=endpoints", "--leader-elect-resource-namespace=control-plane",
		"--node-monitor-grace-period=1s", "--pod-eviction-timeout=1m", "--cloud-provider=aws", "--master=https://127.0.0.1:8443",
	},
	"kube-scheduler": {
		"--config=/etc/kubernetes/scheduler-config.yaml", "--port=0", "--leader-elect-lease-duration=5s", "--leader-elect-resource-name=scheduler",
		"--master=https://127.0.0.1:8443", "--secure-port=10257",
	},
}

// addedKubeletSettings are lines for the kubelet's configuration.
var addedKubeletSettings = []string{
	"maxPods: 3", "podsPerCore: 1", "enableServer: false", "enableDebuggingHandlers: false", "address: 127.0.0.1", "port: 10260",
	"systemReserved: {cpu: 1900m}", "kubeReserved: {memory: 900Gi}", "reservedSystemCPUs: 0-63", "cpuManagerPolicy: static",
	"podPidsLimit: 1", "resolvConf: /run/systemd/resolve/resolv.conf", "serverTLSBootstrap: true", "featureGates: {DynamicKubeletConfig: true}",
	"cgroupRoot: /kubernetes", "failCgroupV1: true", "podLogsDir: /proc/logs", "containerLogMaxFiles: 1", "tlsMinVersion: '1.3'",
	"evictionSoft: {memory.available: 500Mi}", "kubeAPIQPS: -1", "topologyManagerPolicy: single-numa",
}

// addedSettings adds a flag to a component, or a setting to the kubelet's configuration, that it does not have.
func (n Node) addedSettings() []Change {
	var out []Change
	for _, program := range slices.Sorted(maps.Keys(addedFlags)) {
		for _, arg := range addedFlags[program] {
			name, _, _ := strings.Cut(arg, "=")
			if flagValue(n.commands()[program], name) != "" {
				continue
			}
			l := label(AddedSetting, program+"/"+arg[2:], program+" with "+arg, []string{name})
			if c, ok := n.addFlag(l, program, arg); ok {
				c.Redeploy = true
				out = append(out, c)
			}
		}
	}
	for _, line := range addedKubeletSettings {
		var config map[string]any
		if err := yaml.Unmarshal([]byte(n.Files[n.kubeletConfig()].Content), &config); err != nil || yaml.Unmarshal([]byte(line), &config) != nil {
			continue
		}
		name, _, _ := strings.Cut(line, ":")
		c := n.rewrite(label(AddedSetting, "kubelet/"+name, "the kubelet with "+line, []string{name}), n.kubeletConfig(), toYAML(config), kubelet)
		c.Redeploy = true
		out = append(out, c)
	}
	return out
}

// addFlag puts a flag where the program has its others: in its manifest, its environment file or its unit.
func (n Node) addFlag(l Label, program, arg string) (Change, bool) {
	if i := slices.IndexFunc(n.Pods, func(p StaticPod) bool { return p.program() == program }); i >= 0 {
		return n.editPod(l, n.Pods[i], func(c *corev1.Container) { c.Command = append(c.Command, arg) }), true
	}
	s := n.service(program)
	for _, file := range n.variables(s) {
		name, value, _ := strings.Cut(arg[2:], "=")
		name = "ETCD_" + strings.ToUpper(strings.ReplaceAll(name, "-", "_"))
		l.Names[0] = append(l.Names[0], name)
		return n.rewrite(l, file, fmt.Sprintf("%s%s=%q\n", n.Files[file].Content, name, value), program), true
	}
	for _, file := range s.Files {
		if text := n.Files[file].Content; len(s.Args) > 0 && strings.Contains(text, s.Args[0]) {
			return n.rewrite(l, file, strings.Replace(text, s.Args[0], arg+" "+s.Args[0], 1), program), true
		}
	}
	return Change{}, false
}

// podFieldChanges edits what a manifest has beside flags, mounts and probes.
func (n Node) podFieldChanges() []Change {
	nobody := int64(65534)
	limit := func(name corev1.ResourceName, value string) func(*corev1.PodSpec) {
		return func(p *corev1.PodSpec) {
			p.Containers[0].Resources = corev1.ResourceRequirements{Limits: corev1.ResourceList{name: resource.MustParse(value)}}
		}
	}
	edits := []struct {
		id, doc string
		names   []string
		edit    func(*corev1.PodSpec)
	}{
		{"user", "runs as user 65534", []string{"runAsUser"}, func(p *corev1.PodSpec) { p.Containers[0].SecurityContext = &corev1.SecurityContext{RunAsUser: &nobody} }},
		{"memory", "has a memory limit of 12Mi", []string{"memory limit", "limits.memory"}, limit(corev1.ResourceMemory, "12Mi")},
		{"cpu", "has a CPU limit of 10m", []string{"CPU limit", "limits.cpu"}, limit(corev1.ResourceCPU, "10m")},
		{"image", "has a mistyped image tag", []string{"image"}, func(p *corev1.PodSpec) { p.Containers[0].Image = typo(p.Containers[0].Image) }},
		{"network", "has no hostNetwork", []string{"hostNetwork"}, func(p *corev1.PodSpec) { p.HostNetwork = false }},
		{"command", "has a mistyped command", []string{"command", "executable"}, func(p *corev1.PodSpec) { p.Containers[0].Command[0] = typo(p.Containers[0].Command[0]) }},
		{"proxy", "has HTTPS_PROXY without NO_PROXY", []string{"HTTPS_PROXY"}, func(p *corev1.PodSpec) {
			p.Containers[0].Env = []corev1.EnvVar{{Name: "HTTPS_PROXY", Value: deadProxy}}
		}},
		{"account", "has a serviceAccountName", []string{"serviceAccountName"}, func(p *corev1.PodSpec) { p.ServiceAccountName = "control-plane" }},
	}
	var out []Change
	for _, p := range n.Pods {
		for _, e := range edits {
			pod := p.Pod.DeepCopy()
			e.edit(&pod.Spec)
			out = append(out, n.rewrite(label(PodField, p.program()+"/"+e.id, p.program()+" "+e.doc, e.names), p.Path, toYAML(pod), p.program()))
		}
	}
	return out
}
