package kubeadm

// stalled gives the controller manager work, so that its failure shows.
const stalled = "\nk -n kube-system rollout restart deployment coredns"

var (
	schedulerFails  = []problem{scheduler, restarts}
	controllersFail = []problem{controllerManager, restarts, {Check: `kcm-.*|deployment-.*`}}
)

// editFaults complete the faults so that each kind of printed edit repairs at least one.
func editFaults() []Fault {
	return []Fault{{
		Name:     "flag-removed",
		Doc:      "The scheduler has a flag that Kubernetes has removed, and so has a copy in the manifests directory.",
		NodeOnly: true,
		Inject:   `add kube-scheduler --port=0; cp kube-scheduler.yaml kube-scheduler.old`,
		Effect:   `says kube-scheduler 'unknown flag'; ! running kube-scheduler`,
		Gone:     `[ ! -e kube-scheduler.old ]`,
		Cause:    problem{Target: `.*scheduler.*`, Says: `--port`},
		Symptoms: schedulerFails,
	}, {
		Name:     "etcd-flag-removed",
		Doc:      "etcd has a flag that version 3.6 has removed.",
		NodeOnly: true,
		Inject:   `add etcd --enable-v2=false`,
		Effect:   `says etcd 'not defined: -enable-v2'; ! k get --raw /readyz`,
		Cause:    problem{Target: `.*etcd.*`, Says: `-enable-v2`},
		Symptoms: []problem{etcdDown},
	}, {
		Name:     "gate-removed",
		Doc:      "The scheduler sets a feature gate that Kubernetes has removed.",
		NodeOnly: true,
		Inject:   `edit kube-scheduler 's/--feature-gates=/&PodSecurity=true,/' || add kube-scheduler --feature-gates=PodSecurity=true`,
		Effect:   `says kube-scheduler 'unrecognized feature gate'; ! running kube-scheduler`,
		Cause:    problem{Target: `.*scheduler.*`, Says: `PodSecurity`},
		Symptoms: schedulerFails,
	}, {
		Name:     "controllers-off",
		Doc:      "The controller manager's --controllers has lost its *.",
		Inject:   `replaced kube-controller-manager edit kube-controller-manager 's/\*,bootstrapsigner/bootstrapsigner/'` + stalled,
		Effect:   `says kube-controller-manager 'acquired lease'; condition pod/kube-controller-manager-cp-1 '"True"'`,
		Cause:    problem{Target: `.*controller.*`, Says: `--controllers`},
		Symptoms: controllersFail,
	}, {
		Name:     "manifest-tab",
		Doc:      "An editor has indented one of the scheduler's flags with a tab.",
		NodeOnly: true,
		Inject:   `edit kube-scheduler 's/^    (- --bind-address)/\t\1/'`,
		Effect:   `! running kube-scheduler`,
		Cause:    problem{Target: `.*scheduler.*`, Says: `\btab\b`},
		Symptoms: schedulerFails,
	}, {
		Name:     "manifest-copy",
		Doc:      "An identical copy of the controller manager's manifest is in the manifests directory.",
		NodeOnly: true,
		// A static pod's UID depends on the name of its file, so even this copy replaces the pod.
		Inject: `replaced kube-controller-manager cp kube-controller-manager.yaml kube-controller-manager.yaml.bak`,
		Effect: `says kube-controller-manager 'acquired lease'; condition pod/kube-controller-manager-cp-1 '"True"'`,
		Gone:   `[ "$(grep -l 'name: kube-controller-manager' *)" = kube-controller-manager.yaml ]`,
		Cause:  problem{Target: `.*controller.*`, Says: `kube-controller-manager\.yaml\.bak`},
	}, {
		Name:     "kubeconfig-port",
		Doc:      "The scheduler's kubeconfig has the wrong port.",
		NodeOnly: true,
		Inject:   `sed -i '/server:/s/:6443/:6444/' ../scheduler.conf; stop kube-scheduler`,
		Effect:   `says kube-scheduler ':6444.*connection refused'`,
		Cause:    problem{Target: `.*scheduler.*`, Says: `scheduler\.conf.*:6444`},
		Symptoms: schedulerFails,
	}, {
		Name:     "etcd-servers-port",
		Doc:      "The API server's --etcd-servers has the wrong port.",
		NodeOnly: true,
		Inject:   `edit kube-apiserver s/127.0.0.1:2379/127.0.0.1:2397/`,
		Effect:   `says kube-apiserver ':2397.*connection refused'`,
		Cause:    problem{Target: `.*apiserver.*`, Says: `--etcd-servers.*:2397`},
		Symptoms: []problem{apiServerDown},
	}, {
		Name:     "no-controller-accounts",
		Doc:      "The controller manager lacks --use-service-account-credentials, so its controllers have no permissions.",
		Inject:   `replaced kube-controller-manager edit kube-controller-manager /--use-service-account-credentials/d` + stalled,
		Effect:   `says kube-controller-manager 'is forbidden: User .{1,2}system:kube-controller-manager'`,
		Cause:    problem{Target: `.*controller.*`, Says: `--use-service-account-credentials`},
		Symptoms: controllersFail,
	}, {
		Name: "cert-expired",
		Doc:  "The API server's serving certificate has expired.",
		Inject: `cd ../pki; openssl x509 -x509toreq -in apiserver.crt -key apiserver.key -copy_extensions copy |
				openssl x509 -req -CA ca.crt -CAkey ca.key -set_serial 7 -days 0 -copy_extensions copy -out expired
			mv expired apiserver.crt`,
		Effect:   `k get --raw /readyz 2>&1 | grep -q 'certificate has expired'`,
		Cause:    problem{Target: `.*apiserver.*`, Says: `expired`},
		Symptoms: []problem{apiServerDown},
	}}
}
