package kubeadm

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/ktriage/ktriage/lab/build"
)

// addOn describes how a program is packaged and deployed. The names, paths and users are those of upstream's release.
type addOn struct {
	pin build.AddOn
	// repository is the image's name without a tag.
	repository  string
	programPath string
	user        string

	// manifestDir is the directory of the add-on's module that holds its manifests.
	manifestDir string
	// kustomization is the directory to apply, relative to manifestDir.
	kustomization string
	namespace     string
	deployment    string
	// patch lists JSON patch operations on the Deployment, beside those of addOnOverlay.
	patch string
	// works is a script that succeeds once the add-on does its job, given that its Deployment is available.
	works string
}

// addOnOverlay sets the image, and the tolerations of applications.
const addOnOverlay = `resources: [upstream/%s]
patches:
- target: {kind: Deployment}
  patch: |
    - {op: replace, path: /spec/template/spec/containers/0/image, value: "%s"}
    - {op: add, path: /spec/template/spec/tolerations, value: %s}
    %s
`

// kubeadm's kubelets sign their own serving certificates.
const metricsServerPatch = `- {op: add, path: /spec/template/spec/containers/0/args/-, value: --kubelet-insecure-tls}`

// Kueue's own request of 500m does not fit on a customised node with two CPUs, whose pods request 1650m.
const kueuePatch = `- {op: replace, path: /spec/template/spec/containers/0/imagePullPolicy, value: IfNotPresent}
    - {op: replace, path: /spec/template/spec/containers/0/resources/requests/cpu, value: 100m}`

const metricsServerWorks = `nodes=$(kubectl get nodes -o jsonpath='{.items[*].metadata.name}')
for node in $nodes; do
	kubectl top node $node
done`

// kueueWorks requires a leader, which runs the controllers, both APIServices, and a webhook that suspends a queued Job.
const kueueWorks = `kubectl -n kueue-system get leases -o jsonpath='{.items[*].spec.holderIdentity}' | grep kueue-controller-manager
kubectl wait apiservices -l app.kubernetes.io/name=kueue --for=condition=Available --timeout=0
kubectl create job queued --image=` + pauseImage + ` --dry-run=client -o json |
	jq '.metadata.labels["kueue.x-k8s.io/queue-name"] = "any"' |
	kubectl create --dry-run=server -o json -f - |
	jq -e .spec.suspend`

// addOns lists them in the order in which they are applied. Kueue is last: until it is ready, its webhook rejects
// new pods outside kube-system and its own namespace.
func addOns() []addOn {
	return []addOn{
		{
			pin:           build.MetricsServer,
			repository:    "registry.k8s.io/metrics-server/metrics-server",
			programPath:   "/metrics-server",
			user:          "65534",
			manifestDir:   "manifests",
			kustomization: "overlays/release",
			namespace:     "kube-system",
			deployment:    "metrics-server",
			patch:         metricsServerPatch,
			works:         metricsServerWorks,
		},
		{
			pin:           build.LocalPathProvisioner,
			repository:    "docker.io/rancher/local-path-provisioner",
			programPath:   "/usr/bin/local-path-provisioner",
			manifestDir:   "deploy",
			kustomization: ".",
			namespace:     "local-path-storage",
			deployment:    "local-path-provisioner",
			works:         "kubectl get storageclass local-path",
		},
		{
			pin:           build.Kueue,
			repository:    "registry.k8s.io/kueue/kueue",
			programPath:   "/manager",
			user:          "65532:65532",
			manifestDir:   "config",
			kustomization: "default",
			namespace:     "kueue-system",
			deployment:    "kueue-controller-manager",
			patch:         kueuePatch,
			works:         kueueWorks,
		},
	}
}

// checkAddOns refuses the clusters that upstream's manifests do not suit.
func (o Options) checkAddOns() error {
	switch {
	case !o.AddOns:
		return nil
	case o.NoCNI:
		return errors.New("the add-ons need a network plugin")
	case o.Production:
		return errors.New("a production lab cannot have the add-ons")
	case !o.Layout.usesKubeadm():
		return fmt.Errorf("a lab with the layout %s cannot have the add-ons", o.Layout)
	}
	return nil
}

// startAddOns loads the images on every node, applies the manifests and waits until each add-on works.
func (l *Lab) startAddOns(ctx context.Context, s AddOnSoftware) error {
	err := each(l.AllNodes(), func(m Machine) error { return m.importArchives(ctx, s.archives) })
	if err != nil {
		return err
	}
	for _, a := range s.addOns {
		if err := l.applyAddOn(ctx, a); err != nil {
			return fmt.Errorf("apply %s: %w", a.pin.Name, err)
		}
	}
	for _, a := range s.addOns {
		if err := l.awaitAddOn(ctx, a.addOn); err != nil {
			return fmt.Errorf("wait for %s: %w", a.pin.Name, err)
		}
	}
	return nil
}

// applyAddOn returns once the add-on's pod exists. It leaves the kustomization in /shared/addons/NAME.
func (l *Lab) applyAddOn(ctx context.Context, a installedAddOn) error {
	dir := l.Shared("addons/" + a.pin.Name)
	manifests := os.DirFS(filepath.Join(a.built.SourceDir, a.manifestDir))
	if err := os.CopyFS(filepath.Join(dir, "upstream"), manifests); err != nil {
		return err
	}
	overlay := fmt.Appendf(nil, addOnOverlay, a.kustomization, a.image().name, l.AppTolerations(), a.patch)
	if err := os.WriteFile(filepath.Join(dir, "kustomization.yaml"), overlay, 0o644); err != nil {
		return err
	}
	// Kueue's CRDs are too large for the annotation of a client-side apply.
	return l.Workstation.Run(ctx, fmt.Sprintf(`kubectl apply --server-side -k /shared/addons/%s
		kubectl -n %s wait deployment/%s --for=jsonpath='{.status.replicas}'=1 --timeout=3m`,
		a.pin.Name, a.namespace, a.deployment))
}

func (l *Lab) awaitAddOn(ctx context.Context, a addOn) error {
	// The list of pods is for the error message.
	return l.Workstation.Await(ctx, fmt.Sprintf(`kubectl -n %[1]s get pods
		kubectl -n %[1]s wait deployment/%[2]s --for=condition=Available --timeout=20s
		%[3]s`, a.namespace, a.deployment, a.works))
}
