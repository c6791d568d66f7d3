package e2e

import (
	"bufio"
	"context"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

const editedObjects = `
apiVersion: v1
kind: Namespace
metadata: {name: edits}
---
apiVersion: apps/v1
kind: Deployment
metadata: {namespace: edits, name: app, annotations: {meta.helm.sh/release-name: app, meta.helm.sh/release-namespace: edits}}
spec:
  replicas: 2
  selector: {matchLabels: {app: app}}
  template: {metadata: {labels: {app: app}}, spec: {containers: [{name: app, image: "app:1", readinessProbe: {tcpSocket: {port: 80}}}]}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {namespace: edits, name: db}
spec:
  replicas: 2
  selector: {matchLabels: {app: db}}
  template: {metadata: {labels: {app: db}}, spec: {containers: [{name: db, image: "db:1"}]}}
---
{apiVersion: v1, kind: Secret, metadata: {namespace: edits, name: db}, stringData: {pin: hunter1}}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: edits}
webhooks:
- name: edits.e2e.ktriage.dev
  failurePolicy: Ignore
  sideEffects: None
  admissionReviewVersions: [v1]
  clientConfig: {service: {namespace: edits, name: absent}}
  rules: [{apiGroups: [""], apiVersions: [v1], resources: [configmaps], operations: [CREATE]}]
  namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: default}}
---
apiVersion: apiregistration.k8s.io/v1
kind: APIService
metadata: {name: v1.edits.e2e.ktriage.dev}
spec: {group: edits.e2e.ktriage.dev, version: v1, groupPriorityMinimum: 20000, versionPriority: 1, service: {namespace: edits, name: absent}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {namespace: edits, name: editor}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}
subjects: [{kind: User, name: editor}]
`

// TestFixObject edits objects while an aggregated API is down and a webhook fails open.
func TestFixObject(t *testing.T) {
	bin, lab, state := ktriage(t), theLab.get(t), t.TempDir()
	apply(t, lab, editedObjects)
	t.Cleanup(func() {
		remove := kubectlCommand(context.Background(), lab, "delete", "--ignore-not-found", "--wait=false", "-f", "-")
		remove.Stdin = strings.NewReader(editedObjects)
		must(t, remove.Run())
	})
	settled := func(t *testing.T) {
		kubectl(t, lab, "-n", "edits", "rollout", "status", "--timeout=1m", "deployments,statefulsets")
	}
	settled(t)

	command := func(t *testing.T, args string) *exec.Cmd {
		cmd := exec.CommandContext(t.Context(), bin, strings.Fields(args)...)
		cmd.Env = append(os.Environ(), "KUBECONFIG="+lab.Options.Kubeconfig(), "XDG_STATE_HOME="+state)
		return cmd
	}
	run := func(t *testing.T, code int, args string, phrases ...string) string {
		t.Helper()
		cmd := command(t, args)
		out, _ := cmd.CombinedOutput()
		t.Logf("ktriage %s\n%s", args, out)
		if got := cmd.ProcessState.ExitCode(); got != code {
			t.Fatalf("got exit code %d, want %d", got, code)
		}
		for _, p := range phrases {
			if !strings.Contains(string(out), p) {
				t.Errorf("it does not say %q", p)
			}
		}
		return string(out)
	}
	// until starts a command, and reads its output up to a phrase.
	until := func(t *testing.T, args, phrase string) (*exec.Cmd, io.Writer, *bufio.Reader) {
		t.Helper()
		cmd := command(t, args)
		in, err := cmd.StdinPipe()
		must(t, err)
		pipe, err := cmd.StderrPipe()
		must(t, err)
		must(t, cmd.Start())
		out, seen := bufio.NewReader(pipe), ""
		for !strings.Contains(seen, phrase) {
			more, err := out.ReadString(' ')
			if seen += more; err != nil {
				t.Fatalf("no %q in:\n%s", phrase, seen)
			}
		}
		return cmd, in, out
	}
	want := func(t *testing.T, object, path, value string) {
		t.Helper()
		if got := kubectl(t, lab, "-n", "edits", "get", object, "-o", "jsonpath={"+path+"}"); got != value {
			t.Errorf("%s of %s is %q, want %q", path, object, got, value)
		}
	}
	const (
		fix, undo   = "fix object -n edits --yes ", "fix undo --yes"
		image       = ".spec.template.spec.containers[0].image"
		selector    = ".spec.template.spec.nodeSelector"
		nowhere     = " --set " + selector + ".disk=none"
		webhook     = "validatingwebhookconfiguration/edits"
		hookPolicy  = ".webhooks[0].failurePolicy"
		doctor      = "doctor --only host-edit-unfinished,webhook-timeout-long --window 1s --logs=false -o json"
		rolledBack  = "the previous content was restored, and the previous state is back"
		someoneElse = "changed by someone else"
	)

	t.Run("refused", func(t *testing.T) {
		run(t, 4, fix+"deploy/app --set spec.replicas=2", "would change nothing")
		run(t, 4, fix+"deploy/app --set spec.replica=3", `unknown field "spec.replica"`)
		run(t, 4, fix+"deploy/app --set status.replicas=3", "drops this change")
		run(t, 4, fix+"deploy/app --remove spec.revisionHistoryLimit", "drops this change")
		run(t, 4, fix+"ns/edits --delete", "cannot be undone")
		run(t, 0, fix+"deploy/app --set spec.replicas=1 --dry-run", "stops 1 of 2 running replicas")
		run(t, 0, fix+webhook+" --delete --dry-run", "+++ /dev/null")
		want(t, "deploy/app", ".metadata.generation", "1")
		want(t, webhook, ".metadata.generation", "1")
	})
	t.Run("right edit and undo", func(t *testing.T) {
		run(t, 0, fix+"deploy/app --set spec.template.spec.containers[name=app].image=app:2",
			"image: app:2", "restarts 2 running replicas", "managed by Helm", "is verified")
		want(t, "deploy/app", image, "app:2")
		kubectl(t, lab, "-n", "edits", "scale", "deploy/app", "--replicas=3")
		run(t, 0, undo)
		want(t, "deploy/app", image, "app:1")
		want(t, "deploy/app", ".spec.replicas", "3")
	})
	t.Run("wrong edits", func(t *testing.T) {
		for _, object := range []string{"deploy/app", "sts/db"} {
			settled(t)
			run(t, 5, fix+object+nowhere+" --timeout=20s", "Unschedulable", rolledBack)
			want(t, object, selector, "")
		}
		settled(t)
		run(t, 5, fix+webhook+" --set "+hookPolicy+"=Fail", "failed calling webhook", rolledBack)
		want(t, webhook, hookPolicy, "Ignore")
	})
	t.Run("conflict", func(t *testing.T) {
		for code, change := range map[int][]string{
			0: {"patch", "deploy/app", "--subresource=status", "--type=merge", "-p", `{"status":{"collisionCount":1}}`},
			4: {"label", "deploy/app", "team=a"},
		} {
			cmd, in, out := until(t, "fix object -n edits deploy/app --set spec.revisionHistoryLimit="+map[int]string{0: "5", 4: "6"}[code], "Continue?")
			kubectl(t, lab, append([]string{"-n", "edits"}, change...)...)
			io.WriteString(in, "yes\n")
			rest, _ := io.ReadAll(out)
			cmd.Wait()
			if got := cmd.ProcessState.ExitCode(); got != code || strings.Contains(string(rest), someoneElse) != (code == 4) {
				t.Errorf("after kubectl %s: got exit code %d, want %d\n%s", change[0], got, code, rest)
			}
		}
		want(t, "deploy/app", ".spec.revisionHistoryLimit", "5")
	})
	t.Run("delete, secret and throttle", func(t *testing.T) {
		run(t, 0, fix+webhook+" --delete")
		run(t, 4, fix+webhook+" --delete", "does not exist")
		run(t, 0, undo)
		want(t, webhook, hookPolicy, "Ignore")

		out := run(t, 0, fix+"secret/db --set stringData.pin=hunter2", "(hidden, changed)") + run(t, 0, undo)
		if strings.Contains(out, "hunter") || strings.Contains(out, "aHVudGVy") {
			t.Error("it shows the Secret's value")
		}
		want(t, "secret/db", ".data.pin", "aHVudGVyMQ==")

		name := regexp.MustCompile(`throttle-\w+`).FindString(run(t, 0, "fix throttle editor --verbs=list --resource=pods --yes"))
		want(t, "flowschema/"+name, ".status.conditions[0].reason", "Found")
		run(t, 0, undo)
		if left := kubectl(t, lab, "get", "flowschemas,prioritylevelconfigurations", "-o", "name"); strings.Contains(left, name) {
			t.Errorf("%s is left", name)
		}
	})
	t.Run("killed", func(t *testing.T) {
		for _, stage := range []string{"saved", "applied", "verifying", "restoring", "restored"} {
			cmd, _, _ := until(t, fix+"deploy/app --timeout=2s"+nowhere, ": "+stage+": ")
			must(t, cmd.Process.Kill())
			cmd.Wait()
			run(t, 4, fix+"deploy/app --set spec.replicas=1", "is unfinished")
			run(t, 1, doctor, "of Deployment edits/app is unfinished", "ktriage fix undo")
			run(t, 0, undo)
			want(t, "deploy/app", selector, "")
			settled(t)
		}
		run(t, 0, doctor)
	})
	t.Run("locked out", func(t *testing.T) {
		out := run(t, 5, fix+"rolebinding/editor --as=editor --timeout=3s --set subjects[name=editor].name=nobody", "NOT restored")
		saved := regexp.MustCompile(regexp.QuoteMeta(filepath.Join(state, "ktriage")) + `\S+\.yaml`).FindString(out)
		kubectl(t, lab, "replace", "-f", saved)
		want(t, "rolebinding/editor", ".subjects[0].name", "editor")
		run(t, 0, undo)
	})
}
