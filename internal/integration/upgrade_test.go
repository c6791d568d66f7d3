package integration

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/dev/tier"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/render"
)

// A swap replaces text in the replies whose URL contains a string.
type swap struct{ url, old, new string }

// upgradable returns the capture of a healthy kubeadm 1.34 node with cgroup v2 and a snapshot, after some swaps.
func upgradable(t *testing.T, swaps ...swap) string {
	t.Helper()
	swaps = append([]swap{
		{host.NodeURL, `"folder":`, `"cgroupVersion":2,"folder":`},
		{"", `grpc_code="OK",grpc_method="Snapshot"} 0`, `grpc_code="OK",grpc_method="Snapshot"} 1`},
	}, swaps...)
	file, used := filepath.Join(t.TempDir(), "capture.tar.gz"), make([]bool, len(swaps))
	err := rerecord("testdata/changed/healthy.tar.gz", file, func(head map[string]any, body []byte) []byte {
		for i, s := range swaps {
			if strings.Contains(head["url"].(string), s.url) && bytes.Contains(body, []byte(s.old)) {
				body, used[i] = bytes.ReplaceAll(body, []byte(s.old), []byte(s.new)), true
			}
		}
		return body
	})
	if err != nil || slices.Contains(used, false) {
		t.Fatalf("swaps applied: %v, error %v", used, err)
	}
	return file
}

// upgradeTo returns the exit code, and a line for each problem, step and unknown.
func upgradeTo(t *testing.T, version string, args ...string) (exit int, lines string) {
	t.Helper()
	exit, out, errs := invoke(append([]string{"doctor", "-o", "json", "--upgrade-to", version}, args...)...)
	var r report.Report
	if err := json.Unmarshal([]byte(out), &r); err != nil || r.Upgrade == nil {
		t.Fatalf("no report on an upgrade: %v\n%s", err, errs)
	}
	lines = r.UpgradeLine() + "\n"
	for _, hop := range r.Upgrade.Hops {
		for _, i := range hop.Problems {
			lines += fmt.Sprintf("%s %s: %s\n", hop.To, r.Problems[i].Status, r.Problems[i].Summary)
			for _, s := range r.Problems[i].Steps() {
				lines += s.Title + " $ " + s.Command + "\n"
			}
		}
	}
	for _, f := range r.Findings {
		if f.Status == checks.Unknown {
			lines += "unknown: " + f.Summary + "; " + f.Gap.Remedy + "\n"
		}
	}
	return exit, lines
}

func TestUpgradeBlockers(t *testing.T) {
	t.Parallel()
	flagBefore := func(next string) func(string) swap {
		return func(flag string) swap { return swap{host.NodeURL, `"--` + next, `"--` + flag + `","--` + next} }
	}
	apiServer, kubelet, etcd := flagBefore("allow-privileged"), flagBefore("pod-infra"), flagBefore("data-dir")
	config := func(url, fields string) swap {
		return swap{url, `\"kind\":`, strings.ReplaceAll(fields, `"`, `\"`) + `,\"kind\":`}
	}
	worker := func(version string) swap {
		return swap{"kube:/api/v1/nodes", `"items":[`, `"items":[{"metadata":{"name":"w-1"},"status":{"nodeInfo":{"kubeletVersion":"` + version + `"}}},`}
	}
	budgets := func(bodies ...string) []swap {
		for i, body := range bodies {
			bodies[i] = fmt.Sprintf(`{"metadata":{"namespace":"shop","name":"b%d"},%s}`, i, body)
		}
		return []swap{{"poddisruptionbudgets", `"items":[`, `"items":[` + strings.Join(bodies, ",")}}
	}
	ownedBudget := func(apiVersion string, healthy int) []swap {
		owner := `"ownerReferences":[{"apiVersion":"` + apiVersion + `","kind":"Owner","name":"orders","controller":true}],`
		return append(budgets(fmt.Sprintf(`"status":{"expectedPods":1,"currentHealthy":%d,"desiredHealthy":1}`, healthy)),
			swap{"poddisruptionbudgets", `"namespace":`, owner + `"namespace":`})
	}
	stored := func(args string) swap { return config("kubeadm-config", `"apiServer":{"extraArgs":{`+args+`}}`) }
	oidc := func(added string) []swap {
		return []swap{apiServer("oidc-issuer-url=https://id.example"), apiServer("oidc-groups-claim=g"),
			stored(`"oidc-issuer-url":"https://id.example","oidc-groups-claim":"g",` + added)}
	}
	encrypted := func(more ...swap) []swap {
		return append(more, apiServer("encryption-provider-config=/etc/kubernetes/pki/e.yaml"), stored(`"encryption-provider-config":"/etc/kubernetes/pki/e.yaml"`))
	}
	vaultMount := swap{host.NodeURL, `"/usr/share/ca-certificates"`, `"/run/vault"`}
	coreDNS := func(tag string) swap { return swap{"deployments", "coredns:v1.12.1", "coredns:" + tag} }
	proxyOff := []swap{{"daemonsets", `"nodeSelector":{`, `"nodeSelector":{"proxy":"on",`}, {"daemonsets", `"desiredNumberScheduled":1`, `"desiredNumberScheduled":0`}}
	selecting := func(labels string) string {
		return `"spec":{"selector":{"matchLabels":{` + labels + `}}},"status":{"expectedPods":2,"currentHealthy":2,"disruptionsAllowed":1}`
	}
	kubeletField := func(field string) swap { return swap{host.FilesURL, `"settings":{`, `"settings":{` + field + `,`} }
	cgroupV1, unpinned := swap{host.NodeURL, `"cgroupVersion":2`, `"cgroupVersion":1`}, swap{"kubeadm-config", "3.6.16-0", ""}
	oldScheduler := swap{"", "kube-scheduler:v1.34.3", "kube-scheduler:v1.33.4"}
	references := swap{host.NodeURL, `"pod":"kube-scheduler"`, `"pod":"kube-scheduler","references":"secrets"`}
	requested := swap{"", `group="",removed_release="",resource="endpoints",subresource="",version="v1"`,
		`group="networking.k8s.io",removed_release="1.37",resource="servicecidrs",subresource="",version="v1beta1"`}
	for _, c := range tier.Sample([]struct {
		name, to string
		swaps    []swap
		exit     int
		want     string // parts of the output, separated by |
	}{
		{"clean, with a flag that kubeadm removes", "1.35", nil, 0, "go for the upgrade from 1.34 to 1.35: 0 blockers, 0 warnings, 0 unknown"},
		{"that flag from another file", "1.35", []swap{kubelet("pod-infra-container-image=pause")}, 2, "kubelet has --pod-infra-container-image on cp-1: 1.35 removes it"},
		{"a removed gate", "1.35", []swap{apiServer("feature-gates=ComponentSLIs=true")}, 2,
			"kube-apiserver has the feature gate ComponentSLIs=true on cp-1: 1.35 removes it|fix manifest kube-apiserver --remove-gate ComponentSLIs\n"},
		{"one with its component's prefix", "1.35", []swap{apiServer("feature-gates=kube:ComponentSLIs=true")}, 2, "--remove-gate ComponentSLIs\n"},
		{"a gate against its lock", "1.35", []swap{kubelet("feature-gates=ExecProbeTimeout=false")}, 2, "1.35 locks it"},
		{"a gate with its lock", "1.35", []swap{kubelet("feature-gates=ExecProbeTimeout=true")}, 0, "0 blockers"},
		{"a flag with underscores", "1.35", []swap{kubelet("feature_gates=ExecProbeTimeout=false")}, 2, "1.35 locks it"},
		{"a gate that a default one needs", "1.35", []swap{kubelet("feature-gates=GracefulNodeShutdown=false")}, 2,
			"1.35 does not start with GracefulNodeShutdownBasedOnPodPriority on and GracefulNodeShutdown off"},
		{"its dependents are off too", "1.35", []swap{kubelet("feature-gates=GracefulNodeShutdown=false,GracefulNodeShutdownBasedOnPodPriority=false," +
			"WindowsGracefulNodeShutdown=false")}, 0, "0 blockers"},
		{"all alpha gates", "1.35", []swap{kubelet("feature-gates=AllAlpha=true")}, 3, "if a gate needs one that is off"},
		{"a gate of kube-proxy", "1.35", []swap{{"configmaps/kube-proxy", `kind: KubeProxy`, `featureGates: {ComponentSLIs: true}\nkind: KubeProxy`}}, 2,
			"ComponentSLIs=true in the ConfigMap kube-proxy|edit configmap kube-proxy"},
		{"false against a default of true", "1.35", []swap{kubeletField(`"registerNode":"false"`)}, 1, "registerNode is false (kubeadm: not set)"},
		{"a kubelet that has not loaded its broken file", "1.35",
			[]swap{{host.FilesURL, `"staticPodPath":"/etc/kubernetes/manifests",`, ""}, {host.FilesURL, "09:15:18.666352814Z", "09:17:00Z"}}, 2,
			"kubelet on cp-1 would not survive a restart, because it has no staticPodPath|before the kubelet restarts $ vi /var/lib/kubelet/config.yaml\n"},
		{"false as by default", "1.35", []swap{kubeletField(`"seccompDefault":"false"`)}, 0, "0 warnings"},
		{"a stored file without a mount", "1.35", []swap{config("kubeadm-config", `"apiServer":{"extraArgs":{"audit-policy-file":"/etc/a/p.yaml"}}`)}, 2,
			"--audit-policy-file=/etc/a/p.yaml from its extraArgs, but no extraVolumes entry"},
		{"one beside the CA directories", "1.35", []swap{config("kubeadm-config", `"apiServer":{"extraArgs":{"oidc-ca-file":"/etc/pki/oidc.pem"}}`)}, 2, "no extraVolumes entry"},
		{"a stored file with a mount", "1.35", []swap{config("kubeadm-config", `"apiServer":{"extraArgs":{"audit-policy-file":"/etc/a/p.yaml"},`+
			`"extraVolumes":[{"name":"a","hostPath":"/etc/a","mountPath":"/etc/a"}]}`)}, 1, "0 blockers"},
		{"a quota that the database does not need", "1.35", []swap{etcd("quota-backend-bytes=8589934592")}, 1, "--quota-backend-bytes is 8589934592"},
		{"a quota that it does", "1.35", []swap{etcd("quota-backend-bytes=8589934592"),
			{"kubeadm-config", `\"imageTag\":`, `\"extraArgs\":{\"quota-backend-bytes\":\"4096\"},\"imageTag\":`}}, 2, "with a database near or above its quota"},
		{"a stored emulated version", "1.35", []swap{config("kubeadm-config", `"apiServer":{"extraArgs":{"emulated-version":"1.31"}}`)}, 2,
			"--emulated-version=1.31 in kubeadm's extraArgs, which is too old"},
		{"a budget that waits for a pod", "1.35", budgets(`"status":{"expectedPods":2,"currentHealthy":1,"desiredHealthy":1}`), 2, "1 of 2 pods are healthy"},
		{"unhealthy pods that may be evicted", "1.35", budgets(`"spec":{"unhealthyPodEvictionPolicy":"AlwaysAllow"},"status":{"expectedPods":2,"desiredHealthy":1}`), 0, "0 blockers"},
		{"a budget that cannot count", "1.35", budgets(`"status":{"conditions":[{"type":"DisruptionAllowed","reason":"SyncFailed"}]}`), 2, "cannot count its pods"},
		{"two budgets of one pod", "1.35", budgets(selecting(`"app":"a"`), selecting(`"app":"a","tier":"db"`)), 2, "1 blocker|b0 selects its pods too (shop/b1)"},
		{"two budgets apart", "1.35", budgets(selecting(`"app":"a"`), selecting(`"app":"b"`)), 0, "0 blockers"},
		{"a vendor's gate", "1.35", []swap{kubelet("feature-gates=Acme=true")}, 3, "Acme=true on cp-1: it is not in ktriage's tables"},
		{"a gate in the kubelet's file", "1.35", []swap{{host.FilesURL, `"settings":{`, `"settings":{"featureGates.PodIndexLabel":"true",`}}, 2,
			"fix kubelet-config --remove featureGates.PodIndexLabel\n"},
		{"a removed plugin", "1.35", []swap{apiServer("disable-admission-plugins=SecurityContextDeny")}, 2, "SecurityContextDeny in --disable-admission-plugins on cp-1: 1.30 removes it"},
		{"extraArgs that a later hop refuses", "1.37",
			[]swap{config("kubeadm-config", `"controllerManager":{"extraArgs":[{"name":"concurrent-service-syncs","value":"2"}]}`)}, 2,
			"1.35 go, 1.36 go, 1.37 no-go|--concurrent-service-syncs in kubeadm's extraArgs|edit configmap kubeadm-config|1.36 warning: containerd is 1."},
		{"v1beta3, which an earlier hop converts", "1.37", []swap{{"kubeadm-config", "v1beta4", "v1beta3"}}, 1, "0 blockers"},
		{"v1beta3 at the last hop", "1.37", []swap{{"kubeadm-config", "v1beta4", "v1beta3"}, {"", "v1.34.3", "v1.36.3"}}, 2, "which kubeadm 1.37 no longer reads"},
		{"a renamed flag of etcd", "1.37", []swap{unpinned, etcd("experimental-compaction-batch-limit=9")}, 2,
			"1.37 critical: etcd has|--rename-flag experimental-compaction-batch-limit=compaction-batch-limit"},
		{"that flag on a pinned etcd", "1.37", []swap{etcd("experimental-compaction-batch-limit=9")}, 1, "0 blockers"},
		{"etcd below its floor", "1.35", []swap{unpinned, {"", "3.6.16", "3.5.16"}}, 2, "etcd is 3.5.16 on cp-1|requires 3.5.32"},
		{"kubeadm's own etcd below the floor", "1.37", []swap{unpinned, {"", "3.6.16", "3.6.5"}}, 1, "1.37 warning: etcd will be 3.6.|requires 3.6.11"},
		{"etcd two minor versions behind", "1.35", []swap{unpinned, {"", "3.6.16", "3.4.37"}}, 2, "cannot skip a minor version"},
		{"etcd pinned to 3.5", "1.36", []swap{{"", "3.6.16", "3.5.32"}}, 2, "1.36 critical: kubeadm's etcd.local.imageTag pins etcd 3.5.32"},
		{"a removed API", "1.37", []swap{requested}, 2, "1.37 critical: networking.k8s.io/v1beta1 servicecidrs was requested"},
		{"an API that stays for now", "1.35", []swap{requested}, 0, "0 blockers"},
		{"stored alpha objects", "1.35", []swap{apiServer("runtime-config=certificates.k8s.io/v1alpha1=true"),
			{"", `objects{group="",resource="pods"} 0`, `objects{group="certificates.k8s.io",resource="podcertificaterequests"} 3`}}, 2, "has 3 stored objects"},
		{"an old kubelet", "1.35", []swap{worker("v1.31.2")}, 2, "kubelet is 1.31 on w-1"},
		{"a worker that was not visited", "1.35", []swap{worker("v1.32.2")}, 3, "the settings of kubelet: not seen on w-1|--ssh=w-1,cp-1"},
		{"an old kube-proxy", "1.35", []swap{{"", "kube-proxy:v1.34.3", "kube-proxy:v1.31.0"}}, 2, "critical: kube-proxy is 1.31"},
		{"cgroup v1", "1.35", []swap{cgroupV1}, 2, "cgroup v1 on cp-1: kubelet 1.35 does not start"},
		{"cgroup v1 by choice", "1.35", []swap{cgroupV1, config("kubelet-config", `"failCgroupV1":false`)}, 1, "SystemVerification"},
		{"a capture without the cgroup version", "1.35", []swap{{host.NodeURL, `"cgroupVersion":2,`, ""}}, 3, "the cgroup version: not seen on cp-1"},
		{"a static pod with a Secret", "1.35", []swap{references}, 2, "kube-scheduler.yaml on cp-1 refers to secrets"},
		{"that pod with the gate off", "1.37", []swap{references, kubelet("feature-gates=PreventStaticPodAPIReferences=false")}, 2, "1.36 go|kubelet 1.37 rejects"},
		{"a budget", "1.35", []swap{{"poddisruptionbudgets", `"items":[`,
			`"items":[{"metadata":{"namespace":"shop","name":"db"},"status":{"expectedPods":1,"currentHealthy":1,"desiredHealthy":1}}`}}, 2, "would block a drain|shop/db"},
		{"a file that a restart needs", "1.35", []swap{{host.FilesURL, `"flag":"etcd-cafile",`, `"flag":"etcd-cafile","missing":true,`}}, 2, "(--etcd-cafile) does not exist"},
		{"encryption in the manifest alone", "1.35", []swap{apiServer("encryption-provider-config=/etc/kubernetes/pki/e.yaml")}, 2,
			"can make the encrypted objects unusable: --encryption-provider-config|to /etc/kubernetes/pki/e.yaml in apiServer.extraArgs"},
		{"a second issuer", "1.35", []swap{apiServer("service-account-issuer=https://id.example")}, 2, "issued tokens unusable: --service-account-issuer|one entry for each"},
		{"an earlier public key", "1.35", []swap{apiServer("service-account-key-file=/etc/old/sa.pub")}, 2, "mount /etc/old/sa.pub through apiServer.extraVolumes"},
		{"a token file", "1.35", []swap{apiServer("token-auth-file=/etc/kubernetes/pki/t.csv")}, 2, "issued tokens unusable: --token-auth-file"},
		{"OIDC", "1.35", []swap{apiServer("oidc-issuer-url=https://id.example"), apiServer("oidc-client-id=k")}, 2, "1 blocker|with the other --oidc-* flags"},
		{"an added username claim", "1.35", oidc(`"oidc-username-claim":"email"`), 2, "remove oidc-username-claim from"},
		{"an added username prefix", "1.35", oidc(`"oidc-username-prefix":"-"`), 2, "remove oidc-username-prefix from"},
		{"an added groups prefix", "1.35", oidc(`"oidc-groups-prefix":"id:"`), 2, "remove oidc-groups-prefix from"},
		{"added OIDC defaults", "1.35", oidc(`"oidc-username-claim":"sub","oidc-username-prefix":"https://id.example#"`), 1, "0 blockers"},
		{"OIDC that is new", "1.35", []swap{stored(`"oidc-issuer-url":"https://id.example","oidc-username-claim":"email"`)}, 1, "0 blockers"},
		{"an authorization file", "1.35", []swap{{host.NodeURL, "--authorization-mode=Node,RBAC", "--authorization-config=/etc/kubernetes/pki/a.yaml"}}, 2,
			"granted permissions unusable: --authorization-config"},
		{"a Webhook authorizer", "1.35", []swap{{host.NodeURL, "=Node,RBAC", "=Node,RBAC,Webhook"}}, 2, "set authorization-mode to Node,RBAC,Webhook"},
		{"an authorizer that is new", "1.35", []swap{stored(`"authorization-mode":"Node,RBAC,Webhook"`)}, 1, "0 blockers"},
		{"any sidecar beside encryption", "1.35", encrypted(swap{host.NodeURL, `"pod":"kube-apiserver"`, `"pod":"kube-apiserver","fields":{"sidecars":"vault"}`}), 3,
			"would drop the sidecar vault"},
		{"an unexplained mount beside encryption", "1.35", encrypted(vaultMount), 3, "would drop the mount /run/vault"},
		{"a mount that a flag explains", "1.35", encrypted(vaultMount, apiServer("audit-log-path=/run/vault/audit.log")), 1, "0 unknown"},
		{"the default audience spelled out", "1.35", []swap{apiServer("api-audiences=https://kubernetes.default.svc.cluster.local")}, 1, "0 blockers"},
		{"a stored audience that replaces the default", "1.35", []swap{config("kubeadm-config", `"apiServer":{"extraArgs":{"api-audiences":"vault"}}`)}, 2,
			"remove api-audiences from apiServer.extraArgs"},
		{"a Service CIDR that shrinks", "1.35", []swap{{"kubeadm-config", "10.96.0.0/12", "10.96.0.0/16"}}, 2, "1 blocker|networking.serviceSubnet"},
		{"a Service CIDR that grows", "1.35", []swap{{"kubeadm-config", "10.96.0.0/12", "10.96.0.0/11"}}, 1, "0 blockers"},
		{"keys from another directory", "1.35", []swap{{host.NodeURL, `"host":"/etc/kubernetes/pki"`, `"host":"/srv/pki"`}}, 2, "issued certificates unusable: the hostPath of /etc/kubernetes/pki"},
		{"a KMS sidecar", "1.35", []swap{apiServer("encryption-provider-config=/etc/kubernetes/pki/e.yaml"),
			{host.NodeURL, `"pod":"kube-apiserver"`, `"pod":"kube-apiserver","fields":{"sidecars":"kms"}`}}, 2, "2 blockers|encrypted objects unusable: sidecars"},
		{"an operator's budget", "1.35", ownedBudget("db.example.com/v1", 1), 1, "0 blockers|the operator of Owner orders (db.example.com/v1)"},
		{"an operator's budget with a sick pod", "1.35", ownedBudget("db.example.com/v1", 0), 2, "0 of 1 pods are healthy"},
		{"a budget of a built-in owner", "1.35", ownedBudget("apps/v1", 1), 2, "would block a drain"},
		{"a newer CoreDNS", "1.35", []swap{coreDNS("v1.13.2")}, 2, "CoreDNS v1.13.2 is newer than kubeadm's v1.13.1"},
		{"the target's CoreDNS", "1.35", []swap{coreDNS("v1.13.1")}, 0, "0 warnings"},
		{"a vendor's CoreDNS", "1.35", []swap{coreDNS("v1.12.1-acme.2")}, 2, "is not a CoreDNS release"},
		{"a CoreDNS that kubeadm leaves alone", "1.35", []swap{coreDNS("v1.13.2"), config("kubeadm-config", `"dns":{"disabled":true}`)}, 1, "--ignore-preflight-errors"},
		{"more memory for CoreDNS", "1.35", []swap{{"deployments", "170Mi", "1Gi"}}, 1, "reset the resources of Deployment kube-system/coredns"},
		{"kube-proxy on no node", "1.35", proxyOff, 1, "turn kube-proxy on again|nodeSelector|proxy.disabled: true"},
		{"kube-proxy disabled for kubeadm too", "1.35", append(proxyOff, config("kubeadm-config", `"proxy":{"disabled":true}`)), 0, "0 warnings"},
		{"kube-proxy under another name", "1.35", []swap{{"daemonsets", `"metadata":{"name":"kube-proxy"`, `"metadata":{"name":"own-proxy"`}}, 1, "will create DaemonSet kube-system/kube-proxy"},
		{"a virtual kubelet", "1.35", []swap{worker("v1.19.10-vk"), {"kube:/api/v1/nodes", `"name":"w-1"`, `"name":"w-1","labels":{"type":"virtual-kubelet"}`}}, 0, "0 blockers"},
		{"DNS that the provider runs", "1.35", []swap{{"kube:/api/v1/nodes", `"labels":{`, `"labels":{"eks.amazonaws.com/compute-type":"auto",`},
			{"services", "kube-dns", "other"}}, 0, "0 blockers, 0 warnings, 0 unknown"},
		{"encryption in extraArgs too", "1.35", []swap{apiServer("encryption-provider-config=/etc/kubernetes/pki/e.yaml"),
			config("kubeadm-config", `"apiServer":{"extraArgs":{"encryption-provider-config":"/etc/kubernetes/pki/e.yaml"}}`)}, 0, "0 warnings"},
		{"data that was restored to another directory", "1.35", []swap{{host.NodeURL, `"host":"/var/lib/etcd"`, `"host":"/var/lib/restored"`}}, 2,
			"stale or empty data: the hostPath of /var/lib/etcd is /var/lib/restored|etcd.local.dataDir"},
		{"that directory in kubeadm's configuration", "1.35", []swap{{host.NodeURL, `"host":"/var/lib/etcd"`, `"host":"/var/lib/restored"`},
			{"kubeadm-config", "/var/lib/etcd", "/var/lib/restored"}}, 0, "0 blockers, 0 warnings"},
		{"an etcd that kubeadm does not know", "1.35", []swap{{host.NodeURL, "--etcd-servers=https://127.0.0.1", "--etcd-servers=https://db"}}, 2, "stale or empty data: --etcd-servers"},
		{"another prefix", "1.35", []swap{apiServer("etcd-prefix=/prod")}, 2, "stale or empty data: --etcd-prefix"},
		{"a sidecar", "1.35", []swap{{host.NodeURL, `"pod":"kube-apiserver"`, `"pod":"kube-apiserver","fields":{"sidecars":"kms"}`}}, 1, "sidecars|--patches"},
		{"a flag beside its successor", "1.35", []swap{{"kubeadm-config", `\"imageTag\":`, `\"extraArgs\":{\"experimental-initial-corrupt-check\":\"true\"},\"imageTag\":`}}, 2,
			"also writes its successor"},
		{"a version that may be unregistered", "1.35", []swap{apiServer("runtime-config=storagemigration.k8s.io/v1alpha1=false")}, 3, "v1alpha1 in --runtime-config"},
		{"hidden metrics", "1.35", []swap{apiServer("show-hidden-metrics-for-version=1.33")}, 2, "1.35 accepts only 1.34"},
		{"no snapshot", "1.35", []swap{{"", `"Snapshot"} 1`, `"Snapshot"} 0`}}, 1, "no etcd snapshot|fix etcd-snapshot"},
		{"finishing an upgrade", "1.34", []swap{oldScheduler}, 1, "the upgrade to 1.34 is half-finished: kube-scheduler is 1.33 on cp-1"},
		{"going past it", "1.35", []swap{oldScheduler}, 2, "1.34 critical: the upgrade to 1.34 is half-finished"},
		{"an emulated version", "1.35", []swap{apiServer("emulated-version=1.33")}, 2, "half-finished: kube-apiserver on cp-1 has --emulated-version=1.33"},
		{"beyond the tables", "1.39", []swap{{"", "containerd://1.", "containerd://2."}}, 3, "1.37 go, 1.38 go, 1.39 unknown"},
		{"containerd 1.x, with which 1.38 still starts", "1.38", nil, 1, "0 blockers|1.36 warning: containerd is 1."},
		{"a gate that 1.38 removes", "1.38", []swap{kubelet("feature-gates=NodeSwap=true")}, 2, "1.37 go, 1.38 no-go|NodeSwap"},
		{"a downgrade", "1.33", nil, 2, "1.33 is a downgrade"},
	}, 3) {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			exit, got := upgradeTo(t, c.to, upgradable(t, c.swaps...))
			if exit != c.exit || slices.ContainsFunc(strings.Split(c.want, "|"), func(part string) bool { return !strings.Contains(got, part) }) {
				t.Errorf("got exit code %d and\n%swant %d and %q", exit, got, c.exit, c.want)
			}
		})
	}
}

func TestUpgradeOnPartialInput(t *testing.T) {
	t.Parallel()
	write := func(text string) string {
		file := filepath.Join(t.TempDir(), "input.yaml")
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return file
	}
	const manifest = `apiVersion: v1
kind: Pod
metadata: {name: kube-apiserver, namespace: kube-system, labels: {component: kube-apiserver, tier: control-plane}}
spec:
  containers:
  - {name: kube-apiserver, image: "kube-apiserver:v1.32.3", command: [kube-apiserver, "%s"]}
`
	const configMap = `apiVersion: v1
kind: ConfigMap
metadata: {name: kubeadm-config, namespace: kube-system}
data:
  ClusterConfiguration: |
    apiVersion: kubeadm.k8s.io/v1beta3
    kind: ClusterConfiguration
    apiServer: {extraArgs: {cloud-provider: external}}
`
	const webhook = `apiVersion: v1
kind: List
items:
- {apiVersion: v1, kind: Namespace, metadata: {name: shop}}
- {apiVersion: v1, kind: Service, metadata: {name: guard, namespace: shop}, spec: {selector: {app: guard}, ports: [{port: 443}]}, status: {loadBalancer: {}}}
- {apiVersion: v1, kind: Namespace, metadata: {name: kube-system}}
- apiVersion: discovery.k8s.io/v1
  kind: EndpointSlice
  metadata: {name: guard-x, namespace: shop, labels: {kubernetes.io/service-name: guard}}
  endpoints:
  - {addresses: [10.1.1.1], nodeName: w-1, targetRef: {kind: Pod, name: a, namespace: shop}}
  - {addresses: [10.1.1.2], nodeName: %s, targetRef: {kind: Pod, name: b, namespace: shop}}
- {apiVersion: admissionregistration.k8s.io/v1, kind: MutatingWebhookConfiguration, metadata: {name: empty}}
- apiVersion: admissionregistration.k8s.io/v1
  kind: ValidatingWebhookConfiguration
  metadata: {name: guard}
  webhooks:
  - name: guard.example.com
    failurePolicy: Fail
    clientConfig: {service: {namespace: shop, name: guard, port: 443}}
    rules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
`
	for _, c := range []struct {
		to   string
		args []string
		exit int
		want string
	}{
		{"1.33", []string{write(fmt.Sprintf(manifest, "--cloud-provider="))}, 2, "on its node: 1.33 removes it"},
		{"1.33", []string{write(configMap)}, 2, "--cloud-provider in kubeadm's extraArgs: 1.33 removes it"},
		{"1.33", []string{write(configMap)}, 2, "warning: CoreDNS and kube-proxy were not compared"},
		{"1.33", []string{write(fmt.Sprintf(manifest, "--v=2"))}, 3, "0 blockers"},
		{"1.35", []string{write(fmt.Sprintf(webhook, "w-1"))}, 2, "one drain can evict them all"},
		{"1.35", []string{write(fmt.Sprintf(webhook, "w-2"))}, 3, "warning: ValidatingWebhookConfiguration guard intercepts"},
		{"1.33", []string{recordingsDir + "kubeadm/healthy-1.32-workstation.tar.gz"}, 3, "the settings of kubelet: not seen on cp-1"},
		{"1.35", []string{recordingsDir + "kubeadm/healthy-host.tar.gz"}, 3, "the PodDisruptionBudgets"},
		{"1.35", []string{recordingsDir + "kubeadm/coredns-deleted.tar.gz"}, 2, "critical: cluster DNS: the DNS Service"},
		{"1.37", []string{recordingsDir + "etcd-member-down.tar.gz"}, 2, "etcd"},
		{"1.35", []string{upgradable(t, swap{host.NodeURL, `"cgroupVersion":2`, `"cgroupVersion":1`}), "--config",
			write("suppressions:\n- {check: upgrade-nodes, target: nodes/cgroup-v1, reason: the nodes are replaced, expires: never}\n")}, 0, "0 blockers"},
	} {
		if exit, got := upgradeTo(t, c.to, c.args...); exit != c.exit || !strings.Contains(got, c.want) {
			t.Errorf("%v: got exit code %d and\n%swant %d and %q", c.args, exit, got, c.exit, c.want)
		}
	}
	if _, got := upgradeTo(t, "1.37", recordingsDir+"eks.tar.gz"); strings.Contains(got, "etcd") || strings.Contains(got, "--ssh") {
		t.Errorf("a managed cluster is asked for what its provider keeps:\n%s", got)
	}
}

func TestUpgradeDoesNotAssumeCloudDNS(t *testing.T) {
	t.Parallel()
	file, withoutDNS := filepath.Join(t.TempDir(), "capture.tar.gz"), strings.NewReplacer("kube-dns", "some-app", "coredns", "someapp")
	err := rerecord(recordingsDir+"gke.tar.gz", file, func(_ map[string]any, body []byte) []byte { return []byte(withoutDNS.Replace(string(body))) })
	if err != nil {
		t.Fatal(err)
	}
	if _, got := upgradeTo(t, "1.37", file); !strings.Contains(got, "warning: cluster DNS could not be tested") {
		t.Errorf("got no warning of DNS in\n%s", got)
	}
}

func TestUpgradeInEveryFormat(t *testing.T) {
	t.Parallel()
	file := upgradable(t, swap{host.NodeURL, `"cgroupVersion":2`, `"cgroupVersion":1`})
	for _, format := range render.Formats() {
		exit, out, _ := invoke("doctor", "--upgrade-to", "v1.35.1", "-o", format, file)
		if exit != 2 || !strings.Contains(out, "cgroup v1") && !strings.Contains(out, "cgroup-v1") {
			t.Errorf("%s: got exit code %d and\n%s", format, exit, out)
		}
	}
	for _, args := range []string{"--upgrade-to=", "--upgrade-to=35", "--upgrade-to=2.1", "--upgrade-to=1.35 --only=etcd"} {
		if exit, _, errs := invoke(append([]string{"doctor", file}, strings.Fields(args)...)...); exit != 64 || !strings.Contains(errs, "--upgrade-to") {
			t.Errorf("%s: got exit code %d and %s", args, exit, errs)
		}
	}
}
