package kubeadm

import (
	"slices"

	"github.com/ktriage/ktriage/lab/faults"
)

type problem = faults.Problem

// Symptoms that several faults share.
var (
	apiServerDown     = problem{Check: `apiserver-unreachable|host-component-.*`, Target: `.*apiserver.*`}
	etcdDown          = problem{Check: `host-component-.*|apiserver-(unreachable|readyz|livez|etcd|log-etcd).*`}
	controllerManager = problem{Target: `.*controller.*`}
	scheduler         = problem{Target: `.*scheduler.*`}
	nodeNotReady      = problem{Check: `node-notready|node-lease-stale|nodes-mass-notready`}
	restarts          = problem{Check: `.*restart.*`}
)

// Faults lists the faults. Their expectations hold for a cluster of one node.
func Faults() []Fault {
	return slices.Concat(editFaults(), serviceFaults(), otherFaults())
}

func otherFaults() []Fault {
	return []Fault{{
		Name:     "no-cni",
		Doc:      "No network plugin was installed after kubeadm init.",
		NoCNI:    true,
		Effect:   `condition node/cp-1 'cni plugin not initialized'`,
		Cause:    problem{Target: `nodes/cp-1|host/.*`, Says: `(?i)\bcni\b|network plugin`},
		Symptoms: []problem{nodeNotReady, {Check: `scheduler-unschedulable-pods`}},
	}, {
		Name:     "flag-typo",
		Doc:      "The API server's manifest has a mistyped flag.",
		NodeOnly: true,
		Inject:   `edit kube-apiserver s/--authorization-mode/--authorisation-mode/`,
		Effect:   `down kube-apiserver`,
		Cause:    problem{Target: `.*apiserver.*`, Says: `--authorisation-mode`},
		Symptoms: []problem{apiServerDown},
	}, {
		Name:     "image-tag",
		Doc:      "The scheduler's manifest names an image that cannot be pulled.",
		Inject:   `edit kube-scheduler 's/(image: .*kube-scheduler):.*/\1:v1.34.33/'`,
		Effect:   `k -n kube-system get pod kube-scheduler-cp-1 | grep -q ImagePullBackOff`,
		Cause:    problem{Target: `.*scheduler.*`, Says: `kube-scheduler:v1\.34\.33`},
		Symptoms: []problem{scheduler},
	}, {
		Name:     "kubeconfig-path",
		Doc:      "The controller manager's --kubeconfig has a mistyped path.",
		Inject:   `edit kube-controller-manager '/--kubeconfig=/s/manager/manger/'`,
		Effect:   `down kube-controller-manager`,
		Cause:    problem{Target: `.*controller.*`, Says: `controller-manger\.conf`},
		Symptoms: []problem{controllerManager},
	}, {
		Name:     "mount-missing",
		Doc:      "The controller manager's kubeconfig is on the node, but its volumeMount was removed.",
		Inject:   `edit kube-controller-manager '/mountPath: .*controller-manager.conf/,+2d'`,
		Effect:   `down kube-controller-manager`,
		Cause:    problem{Target: `.*controller.*`, Says: `(?i)mount.*controller-manager\.conf|controller-manager\.conf.*mount`},
		Symptoms: []problem{controllerManager},
	}, {
		Name:     "manifest-backup",
		Doc:      "A backup in the manifests directory defines the same pod, so an edit has no effect.",
		NodeOnly: true,
		Inject: `cp kube-scheduler.yaml kube-scheduler.yaml.bak
			edit kube-scheduler 's/^    - kube-scheduler$/&\n    - --v=2/'`,
		// The kubelet follows the edit at once, and returns to the backup when it rereads the directory, every 20s.
		Effect: `find kube-scheduler.yaml ! -newermt '-30 seconds' | grep -q .
			pgrep -ax kube-scheduler | grep -qv -e --v=2
			condition pod/kube-scheduler-cp-1 '"True"'`,
		Gone: `[ "$(grep -l 'name: kube-scheduler' * | wc -l)" = 1 ]
			[ $(grep -ce --v=2 kube-scheduler.yaml) = $(pgrep -ax kube-scheduler | grep -ce --v=2) ]`,
		Cause:    problem{Target: `.*scheduler.*`, Says: `kube-scheduler\.yaml\.bak`},
		Symptoms: []problem{scheduler},
	}, {
		Name:     "kubelet-stopped",
		Doc:      "The kubelet is stopped. The control plane's containers keep running.",
		Inject:   `systemctl stop kubelet`,
		Effect:   `condition node/cp-1 '"Unknown"'; condition pod/etcd-cp-1 '"False"'`,
		Cause:    problem{Check: nodeNotReady.Check + `|host-kubelet-down`, Target: `nodes/cp-1|host/kubelet`, Says: `(?i)kubelet|^not running`},
		Symptoms: []problem{nodeNotReady},
	}, {
		Name:     "containerd-stopped",
		Doc:      "containerd is stopped. Its containers keep running.",
		Inject:   `systemctl stop containerd`,
		Effect:   `condition node/cp-1 'container runtime is down'`,
		Cause:    problem{Target: `nodes/cp-1|host/.*(runtime|containerd)`, Says: `container runtime|containerd`},
		Symptoms: []problem{nodeNotReady},
	}, {
		Name:     "containerd-config",
		Doc:      "containerd was restarted with a line in its configuration that is not TOML.",
		NodeOnly: true,
		Inject:   `echo 'max open files = 1024' >>/etc/containerd/config.toml; systemctl restart containerd || true`,
		Effect:   `condition node/cp-1 'container runtime is down'`,
		Cause:    problem{Target: `host/.*(runtime|containerd)`, Says: `failed to load TOML: /etc/containerd/config\.toml`},
		Symptoms: []problem{nodeNotReady},
	}, {
		Name: "lease-orphaned",
		Doc:  "The scheduler's Lease is held for a day by a process that does not exist.",
		Inject: `k -n kube-system patch lease kube-scheduler --type=merge -p '{"spec":{"holderIdentity":"gone_1","leaseDurationSeconds":86400}}'
			sleep 95`,
		Effect:   `k -n kube-system get lease kube-scheduler | grep -q gone_1; condition pod/kube-scheduler-cp-1 '"True"'`,
		Cause:    problem{Check: `scheduler-no-leader`, Target: `scheduler`, Says: `holder "gone" `},
		Symptoms: []problem{scheduler, restarts},
	}, {
		Name:     "ip-changed",
		Doc:      "The node came back with another IP address, as after a reboot with DHCP.",
		NodeOnly: true,
		Inject: `ip addr flush dev eth0; ip addr add 10.88.0.99/24 dev eth0; ip route replace default via 10.88.0.1
			stop '.*'; systemctl restart kubelet`,
		Effect:   `logged etcd 'cannot assign requested address'; down etcd`,
		Cause:    problem{Target: `host.*|.*etcd.*|.*cp-1.*`, Says: `10\.88\.0\.11.*(address|interface)|(address|interface).*10\.88\.0\.11`},
		Symptoms: []problem{etcdDown},
	}, {
		Name:     "db-corrupted",
		Doc:      "The control plane restarted with garbage in the pages of etcd's database file.",
		NodeOnly: true,
		Inject: `systemctl stop kubelet; stop 'etcd|kube-apiserver'
			dd if=/dev/urandom of=/var/lib/etcd/member/snap/db bs=4096 seek=2 count=1000 conv=notrunc
			systemctl start kubelet`,
		Effect:   `logged etcd panic; down etcd`,
		Cause:    problem{Target: `.*etcd.*`, Says: `(?i)corrupt`},
		Symptoms: []problem{etcdDown},
	}, {
		Name:     "data-dir-emptied",
		Doc:      "etcd's data directory was removed, and the control plane restarted on an empty database.",
		NodeOnly: true,
		Inject:   `systemctl stop kubelet; stop 'etcd|kube-apiserver'; rm -r /var/lib/etcd/member; systemctl start kubelet`,
		// admin.conf has lost its ClusterRoleBinding.
		Effect:   `k get --raw /readyz; k get nodes 2>&1 | grep -q Forbidden`,
		Cause:    problem{Target: `.*etcd.*`, Says: `(?i)empty|data (loss|was lost)|lost (all |its )*data`},
		Symptoms: []problem{restarts, {Says: `(?i)forbidden`}},
	}, {
		Name:     "memory-limit",
		Doc:      "The API server has a memory limit of 100Mi and is OOM-killed.",
		NodeOnly: true,
		Inject:   `edit kube-apiserver 's/^    resources:$/&\n      limits: {memory: 100Mi}/'`,
		Effect:   `down kube-apiserver`,
		Cause:    problem{Target: `.*apiserver.*`, Says: `(?i)OOM|memory`},
		Symptoms: []problem{apiServerDown},
	}, {
		Name:     "sa-key-replaced",
		Doc:      "The service account signing key was regenerated, so the tokens of running pods are rejected.",
		NodeOnly: true,
		Inject: `rm ../pki/sa.key ../pki/sa.pub; kubeadm init phase certs sa
			stop 'kube-apiserver|kube-controller-manager'`,
		Effect: `logged kube-apiserver 'invalid bearer token'; logged kube-proxy Unauthorized
			condition pod/kube-apiserver-cp-1 '"True"'; condition pod/kube-controller-manager-cp-1 '"True"'
			test "$(k -n kube-system get lease kube-controller-manager -o jsonpath='{.spec.leaseTransitions}')" -gt 0`,
		Cause:    problem{Target: `.*apiserver.*|.*sa\.key.*|.*service-?account.*`, Says: `(?i)signing key|sa\.key`},
		Symptoms: []problem{restarts, {Check: `apiserver-.*auth.*`}},
	}, {
		Name: "pod-dependencies",
		Doc:  "Three pods lack a ConfigMap, a Secret and an image.",
		Inject: `run() {
				k run $1 --image=$2 --override-type=strategic --overrides \
					'{"spec":{"tolerations":[{"operator":"Exists"}],"containers":[{"name":"'$1'","envFrom":['$3']}]}}'
			}
			run web ` + pauseImage + ` '{"configMapRef":{"name":"web-settings"}}'
			run db ` + pauseImage + ` '{"secretRef":{"name":"db-password"}}'
			run cart registry.invalid/cart:1`,
		Effect:  `[ "$(k get pods | grep -cE 'CreateContainerConfigError|ImagePullBackOff')" = 3 ]`,
		Pending: []string{"web-settings", "db-password", "registry.invalid/cart:1"},
	}}
}

// DiskHog comes and goes: it is over when Inject returns. A cgroup's bandwidth limit, shared by etcd and dd,
// stands for a small disk. The host's disk gets only those 4 MiB/s, and bypassing the page cache keeps its journal free.
var DiskHog = Fault{
	Name: "disk-hog",
	Doc:  "For 25 s, a backup job's dd writes to the disk of cp-1's etcd. Each WAL fsync waits for about 2 s.",
	Inject: `group=/sys/fs/cgroup/blkio/small-disk device=/sys/dev/block/$(mountpoint -d /)
		[ ! -e $device/partition ] || device=$device/..
		limit() { echo "$(cat $device/dev) $1" >$group/blkio.throttle.write_bps_device; }
		mkdir -p $group /var/backups
		pgrep -x etcd >$group/cgroup.procs
		trap 'limit 0' EXIT
		limit $((4 << 20))
		systemd-run --unit=nightly-backup sh -c \
			"echo 0 >$group/cgroup.procs; exec dd if=/dev/zero of=/var/backups/dump bs=4M count=25 oflag=direct"
		while systemctl --quiet is-active nightly-backup; do sleep 1; done`,
	Effect: `logged etcd 'slow fdatasync'; k get --raw /readyz`,
	Cause:  problem{Check: `etcd-(wal-fsync-slow|log-slow-fsync)`, Target: `etcd/cp-1`},
}
