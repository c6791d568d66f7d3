package fileedit

import (
	"os"
	"testing"
)

const database = "/var/lib/etcd/member/snap/db"

// previews requires a dry run to be refused with a text, or to pass if that is empty.
func (r *rig) previews(command, refusal string) {
	r.t.Helper()
	r.allowSmall, r.runner.DryRun = true, true
	if err := r.fix(command); refusal == "" {
		r.must(err)
	} else {
		r.fails(err, refusal)
	}
}

func TestALimitBelowPresentUseIsRefused(t *testing.T) {
	t.Parallel()
	for command, refusal := range map[string]string{
		"manifest etcd --set-flag quota-backend-bytes=800000":          "the quota would be 0.76 MiB and the database file has 3072.00 MiB",
		"manifest etcd --remove-flag quota-backend-bytes":              "the quota would be 2048.00 MiB",
		"manifest etcd --set-flag quota-backend-bytes=4000000000":      "",
		"manifest kube-apiserver --set-limit memory=200Mi":             "kube-apiserver uses 300.00 MiB",
		"manifest kube-apiserver --set-limit memory=1Gi":               "",
		"kubelet-config --set maxPods=4":                               "would take 4 pods and runs 5",
		"kubelet-config --set maxPods=5":                               "",
		`kubelet-config --set evictionHard["nodefs.available"]=1Ei`:    "the kubelet would evict pods",
		`kubelet-config --set evictionSoft["memory.available"]=99.99%`: "the kubelet would evict pods",
		"kubelet-config --set systemReserved.memory=1Gi":               "would leave 2972.00 MiB and the node's pods request 3072.00 MiB",
		"kubelet-config --set kubeReserved.cpu=600m":                   "would leave 1400m and the node's pods request 1500m",
		"kubelet-config --set kubeReserved.cpu=400m":                   "",
	} {
		t.Run(command, func(t *testing.T) {
			r := newRig(t)
			r.must(r.Write(manifests+"etcd.yaml", r.Manifest("etcd", "--quota-backend-bytes=8000000000")))
			r.must(r.Write(database, ""))
			r.must(os.Truncate(r.Root+database, 3<<30))
			r.previews(command, refusal)
		})
	}
}

func TestAnUndoKeepsALimitThatIsNowNeeded(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.allowSmall = true
	r.must(r.fix("manifest etcd --set-flag quota-backend-bytes=8000000000"))
	r.must(r.Write(database, ""))
	r.must(os.Truncate(r.Root+database, 3<<30))
	r.fails(r.undo(), "etcd would raise NOSPACE")
}

func TestARestoreKeepsALimitThatIsNowNeeded(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.must(r.fix("kubelet-config --set maxPods=5"))
	r.at["verifying"] = func() error { return r.Write(manifests+"sixth.yaml", r.Manifest("sixth")) }
	r.fails(r.fix("kubelet-config --set maxPods=9 --set enableServer=false"), "NOT restored: maxPods: the node would take 5 pods and runs 6")
}

func TestTheFirstEvictionThresholdDropsTheDefaults(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.previews(`kubelet-config --set evictionHard["memory.available"]=1Mi`, "")
	r.says("no hard eviction threshold for imagefs.available, imagefs.inodesFree, nodefs.available, nodefs.inodesFree:")
}

func TestAnOverriddenSettingIsRefused(t *testing.T) {
	t.Parallel()
	for command, refusal := range map[string]string{
		"kubelet-config --set maxPods=200":                            "the kubelet's flag --max-pods=110 overrides it",
		"kubelet-config --set maxPods=110":                            "",
		"kubelet-config --set authentication.anonymous.enabled=false": "--anonymous-auth=true overrides it",
		"kubelet-config --set kubeReserved.memory=1Mi":                "--kube-reserved=cpu=1m overrides it",
		"kubelet-config --set-gate A=false":                           "--feature-gates=A=true overrides it",
		"kubelet-config --set-gate B=false":                           "",
		"kubelet-config --set readOnlyPort=0":                         "the drop-in /etc/kubelet.d/sub/20.conf overrides it",
		"kubelet-config --set port=1":                                 "",
		"manifest kube-scheduler --set-flag kube-api-qps=100":         "the scheduler's configuration file",
		"manifest etcd --set-flag snapshot-count=5":                   "etcd's configuration file",
	} {
		t.Run(command, func(t *testing.T) {
			r := newRig(t)
			r.kubeletArgs = []string{"kubelet", "--max-pods", "110", "--anonymous-auth", "--kube-reserved=cpu=1m", "--feature-gates=A=true", "--config-dir=/etc/kubelet.d"}
			for file, text := range map[string]string{
				"/etc/kubelet.d/10.conf": "readOnlyPort: 0", "/etc/kubelet.d/sub/20.conf": "readOnlyPort: 10255", "/etc/kubelet.d/30.bak": "port: 2",
				scheduler:               r.Manifest("kube-scheduler", "--config=/own.yaml"),
				manifests + "etcd.yaml": r.Manifest("etcd", "--config-file=/own.yaml"),
			} {
				r.must(r.Write(file, text))
			}
			r.previews(command, refusal)
		})
	}
}

func TestACorrectedQuotaIsComparedWithTheDatabase(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.must(r.Write(manifests+"etcd.yaml", r.Manifest("etcd", "--quota-backend-bytes=2Gi")))
	r.must(r.Write(database, ""))
	r.must(os.Truncate(r.Root+database, 3<<30))
	r.previews("manifest etcd --set-flag quota-backend-bytes=2147483648", "etcd would raise NOSPACE")
}
