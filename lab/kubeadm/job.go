package kubeadm

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"

	"github.com/ktriage/ktriage/lab/build"
)

// overlay selects the image under test as deploy/README.md advises.
const overlay = `resources: [../%s]
images: [{name: ghcr.io/ktriage/ktriage, newTag: lab}]
`

// Deploy applies a variant of the checkout's deploy/kustomize, with an image of the binary under test.
func (l *Lab) Deploy(ctx context.Context, variant string) error {
	module, err := build.ModuleDir(ctx)
	if err != nil {
		return err
	}
	manifests := l.Shared("kustomize")
	err = errors.Join(
		l.loadKtriageImage(ctx),
		os.RemoveAll(manifests),
		os.CopyFS(manifests, os.DirFS(filepath.Join(module, "../deploy/kustomize"))),
		os.Mkdir(manifests+"/lab", 0o755),
		os.WriteFile(manifests+"/lab/kustomization.yaml", fmt.Appendf(nil, overlay, variant), 0o644),
	)
	if err != nil {
		return err
	}
	// Only RunJob starts a run, whatever the time of day.
	return l.Workstation.Run(ctx, `kubectl apply -k /shared/kustomize/lab
		kubectl -n ktriage get cronjobs -o name | xargs -r kubectl -n ktriage patch -p '{"spec":{"suspend":true}}'`)
}

// loadKtriageImage gives each node an image of the binary under test, with the tag "lab".
func (l *Lab) loadKtriageImage(ctx context.Context) error {
	i := image{
		name: "ghcr.io/ktriage/ktriage:lab", entrypoint: []string{"/ktriage"}, user: "65532:65532",
		files: map[string]string{"/ktriage": l.Shared("ktriage")},
	}
	archive := filepath.Join(l.Dir, i.fileName())
	defer os.Remove(archive)
	if err := i.save(archive); err != nil {
		return err
	}
	return each(l.AllNodes(), func(m Machine) error { return m.importImage(ctx, archive) })
}

// UpgradeChart is the workstation's command that installs or upgrades the release of [Lab.InstallChart].
const UpgradeChart = "/shared/helm upgrade --install ktriage /shared/chart -n ktriage --create-namespace -f /shared/values.yaml --set image.tag=lab"

// InstallChart installs the checkout's Helm chart with some values, and an image of the binary under test. It needs helm on the PATH.
func (l *Lab) InstallChart(ctx context.Context, values string) error {
	module, err := build.ModuleDir(ctx)
	if err != nil {
		return err
	}
	helm, err := exec.LookPath("helm")
	if err != nil {
		return fmt.Errorf("install the chart: %w", err)
	}
	program, err := os.ReadFile(helm)
	err = errors.Join(
		err,
		os.WriteFile(l.Shared("helm"), program, 0o755),
		os.WriteFile(l.Shared("values.yaml"), []byte(values), 0o644),
		os.RemoveAll(l.Shared("chart")),
		os.CopyFS(l.Shared("chart"), os.DirFS(filepath.Join(module, "../deploy/helm/ktriage"))),
		l.loadKtriageImage(ctx),
	)
	if err != nil {
		return err
	}
	return l.Workstation.Run(ctx, UpgradeChart)
}

// RunJob runs a deployed CronJob once, with args appended to those of its container.
// Stdout is the pod's log. containerd 1.6 can lose its end if much is written just before the exit.
func (l *Lab) RunJob(ctx context.Context, cronJob string, args ...string) (Outcome, error) {
	extra, err := json.Marshal(args)
	if err != nil {
		return Outcome{}, err
	}
	_, err = output(l.Workstation.Command(ctx, "bash", "-eo", "pipefail", "-c", `
		kubectl -n ktriage create job once --from="cronjob/$0" --dry-run=client -o json |
			jq --argjson extra "$1" '.spec.template.spec.containers[0].args += $extra' | kubectl create -f -`,
		cronJob, string(extra)))
	if err != nil {
		return Outcome{}, fmt.Errorf("create a job from %s: %w", cronJob, err)
	}
	out, err := l.awaitJob(ctx)
	cleanUp := "kubectl -n ktriage delete job once; kubectl -n ktriage delete pods -l job-name=once --ignore-not-found"
	return out, errors.Join(err, l.Workstation.Run(ctx, cleanUp))
}

func (l *Lab) awaitJob(ctx context.Context) (Outcome, error) {
	status, err := l.Workstation.Output(ctx, `k="kubectl -n ktriage"
		$k wait job/once --for=jsonpath='{.status.conditions[0].type}' --timeout=6m >&2 || { $k describe pods; exit 1; }
		$k get pods -l job-name=once -o jsonpath='{.items[0].status.containerStatuses[0].state.terminated.exitCode}'`)
	if err != nil {
		return Outcome{}, err
	}
	exit, err := strconv.Atoi(status)
	if err != nil {
		return Outcome{}, fmt.Errorf("the job's pod did not run to its end: %w", err)
	}
	log, err := l.Workstation.Output(ctx, "kubectl -n ktriage logs job/once")
	return Outcome{Stdout: log, Exit: exit}, err
}
