package e2e

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	authenticationv1 "k8s.io/api/authentication/v1"
	authorizationv1 "k8s.io/api/authorization/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/yaml"

	"github.com/ktriage/ktriage/lab/cluster"
	"github.com/ktriage/ktriage/lab/matrix"
)

const (
	kustomize = "../../deploy/kustomize/"
	// home is the namespace of what is deployed, and the name of its account.
	home = "ktriage"
	// deadAPI is an API whose server there is not: trouble that is quick to make
	// and to mend.
	deadAPI = "v1.nobody.example.com"
	// noState is what a run says that cannot continue from the one before.
	noState = "not continuing from a previous run"
)

// TestDeployed has a real API server take each variant of deploy/kustomize, and
// runs the pods as a node would: with the command line, the user, the file system
// and the account's token that are in the manifest, and nothing else.
func TestDeployed(t *testing.T) {
	bin := ktriage(t)
	lab := theLab.get(t)
	client, err := lab.Client()
	must(t, err)
	ctx := t.Context()
	t.Cleanup(func() {
		for _, args := range [][]string{{"delete", "apiservice", deadAPI}, {"delete", "-k", kustomize + "defrag", "--timeout=60s"}} {
			if out, err := kubectlCommand(context.Background(), lab, append(args, "--ignore-not-found")...).CombinedOutput(); err != nil {
				t.Errorf("kubectl %s: %v: %s", strings.Join(args, " "), err, out)
			}
		}
	})

	kubectl(t, lab, "apply", "-k", kustomize+"base")
	for _, v := range []string{"base", "report", "serve", "etcd", "defrag", "fairness"} {
		kubectl(t, lab, "apply", "--dry-run=server", "-k", kustomize+v)
	}
	for _, v := range []string{"base", "report", "serve"} {
		admitted(t, lab, v)
	}

	t.Run("base prints its report and continues from its state", func(t *testing.T) {
		wait(ctx, t, client, true, "create", "configmaps", home)
		wait(ctx, t, client, true, "list", "pods", "")
		base := pod{lab: lab, bin: bin, spec: pods(t, lab, "base")[0], token: token(ctx, t, client)}
		for _, first := range []bool{true, false} {
			code, out := base.run(t, "--window=1s")
			instances := regexp.MustCompile(`(?m)^  API server +\d+(/\d+)? up `).MatchString(out)
			if code != 0 || !instances || strings.Contains(out, "state is not stored") || strings.Contains(out, noState) != first {
				t.Errorf("first run: %t; exits %d: %s", first, code, out)
			}
		}
	})
	// Its role would hide a verb that is missing from the report's.
	kubectl(t, lab, "delete", "-f", kustomize+"base/rbac-state.yaml")
	wait(ctx, t, client, false, "create", "configmaps", home)

	kubectl(t, lab, "apply", "-k", kustomize+"report")
	apply(t, lab, `{"apiVersion": "apiregistration.k8s.io/v1", "kind": "APIService", "metadata": {"name": "`+deadAPI+`"}, "spec": {"group": "nobody.example.com", "version": "v1",
		"groupPriorityMinimum": 100, "versionPriority": 100, "insecureSkipTLSVerify": true, "service": {"namespace": "`+home+`", "name": "nobody"}}}`)
	kubectl(t, lab, "wait", "--for=condition=Available=False", "apiservice/"+deadAPI, "--timeout=30s")
	wait(ctx, t, client, true, "create", "configmaps", home)
	wait(ctx, t, client, true, "create", "events", "kube-system")
	wait(ctx, t, client, true, "list", "pods", "")
	p := pod{lab: lab, bin: bin, spec: pods(t, lab, "report")[0], token: token(ctx, t, client)}

	t.Run("the role of the report suffices", func(t *testing.T) {
		code, out := p.run(t)
		if code != 0 || !strings.Contains(out, "configmap ktriage/report") || strings.Contains(out, "; 0 events") {
			t.Errorf("exits %d: %s", code, out)
		}
		refused(t, kept(ctx, t, client))
		events, err := client.CoreV1().Events("kube-system").List(ctx, metav1.ListOptions{FieldSelector: "source=ktriage"})
		must(t, err)
		if !slices.ContainsFunc(events.Items, func(e corev1.Event) bool { return strings.Contains(e.Message, deadAPI) }) {
			t.Errorf("no event of ktriage's tells of %s", deadAPI)
		}
	})
	few := []string{"--window=1s", "--only=apiservice-unavailable"}
	t.Run("what was told is not told again", func(t *testing.T) {
		if code, out := p.run(t, few...); code != 0 || !strings.Contains(out, ", 0 new") || !strings.Contains(out, "; 0 events") {
			t.Errorf("exits %d: %s", code, out)
		}
	})
	for _, ns := range []string{home, "kube-system"} {
		role, err := client.RbacV1().Roles(ns).Get(ctx, "ktriage-report", metav1.GetOptions{})
		must(t, err)
		for i, rule := range role.Rules {
			for _, verb := range rule.Verbs {
				t.Run("without "+verb+" "+rule.Resources[0], func(t *testing.T) {
					if verb == "create" { // of what is there already there is nothing to create
						kubectl(t, lab, "delete", "configmap", "-n", home, "report", "--ignore-not-found")
					} else if code, out := p.run(t, few...); code != 0 {
						t.Fatalf("with all verbs: exits %d: %s", code, out)
					}
					withoutVerb(ctx, t, client, role, i, verb)
					code, out := p.run(t, few...)
					if want := fmt.Sprintf("cannot %s resource %q", verb, rule.Resources[0]); code != 5 || !strings.Contains(out, want) || !strings.Contains(out, "permissions --to-configmap") {
						t.Errorf("exits %d, want 5 and %s: %s", code, want, out)
					}
				})
			}
		}
	}
	t.Run("OpenReports", func(t *testing.T) {
		if code, out := p.run(t, append(few, "--openreports")...); code != 5 || !strings.Contains(out, "install the custom resources") {
			t.Errorf("without its definition: exits %d: %s", code, out)
		}
		kubectl(t, lab, "apply", "-f", openReportsDefinition(t))
		defer kubectl(t, lab, "delete", "-f", openReportsDefinition(t))
		kubectl(t, lab, "wait", "--for=condition=Established", "crd/clusterreports.openreports.io", "--timeout=30s")
		if code, out := p.run(t, append(few, "--openreports")...); code != 5 || !strings.Contains(out, "permissions --to-configmap ktriage/report --events --openreports") {
			t.Errorf("without the right: exits %d: %s", code, out)
		}
		// As the hint says.
		out, err := exec.CommandContext(ctx, bin, "permissions", "--to-configmap", "ktriage/report", "--events", "--openreports", "--for", "serviceaccount:ktriage/ktriage").Output()
		must(t, err)
		apply(t, lab, string(out))
		wait(ctx, t, client, true, "create", "clusterreports.openreports.io", "")
		if code, out := p.run(t, append(few, "--openreports")...); code != 0 || !strings.Contains(out, "clusterreports.openreports.io") {
			t.Errorf("exits %d: %s", code, out)
		}
		if got := kubectl(t, lab, "get", "clusterreports.openreports.io", "ktriage", "-o", "jsonpath={.summary.fail}{.summary.warn} {.results[0].policy}"); !strings.HasSuffix(got, "apiservice-unavailable") {
			t.Errorf("the cluster report says %q", got)
		}
	})
	t.Run("served", func(t *testing.T) {
		kubectl(t, lab, "apply", "-f", kustomize+"base/rbac-state.yaml")
		must(t, cluster.Until(ctx, 30*time.Second, "the state's role", func(ctx context.Context) error {
			return kubectlCommand(ctx, lab, "auth", "can-i", "update", "configmap/ktriage-state", "-n", home, "--as=system:serviceaccount:ktriage:ktriage").Run()
		}))
		served := p
		served.spec = pods(t, lab, "serve")[0]
		served.serve(t)
	})
	t.Run("on a control-plane node", func(t *testing.T) {
		kubectl(t, lab, "apply", "-k", kustomize+"defrag")
		admitted(t, lab, "defrag")
		on := p
		for _, on.spec = range pods(t, lab, "defrag") {
			if on.spec.Containers[0].Args[0] != "report" {
				continue // TestCures defragments
			}
			code, out := on.run(t)
			if code != 0 {
				t.Errorf("exits %d: %s", code, out)
			}
			r := kept(ctx, t, client)
			refused(t, r)
			for _, f := range r.Findings {
				if f.Status == "unknown" {
					t.Errorf("%s %s is unknown: %+v", f.Check, f.Target, f.Gap)
				}
			}
		}
	})
}

// pods are those of a variant.
func pods(t *testing.T, lab *cluster.Lab, variant string) []corev1.PodSpec {
	t.Helper()
	var out []corev1.PodSpec
	for _, doc := range strings.Split(kubectl(t, lab, "kustomize", kustomize+variant), "\n---\n") {
		var x struct {
			Kind string
			Spec struct {
				Template    corev1.PodTemplateSpec
				JobTemplate batchv1.JobTemplateSpec
			}
		}
		if yaml.Unmarshal([]byte(doc), &x) != nil {
			continue // it is no workload
		}
		switch x.Kind {
		case "Deployment":
			out = append(out, x.Spec.Template.Spec)
		case "CronJob":
			out = append(out, x.Spec.JobTemplate.Spec.Template.Spec)
		}
	}
	if len(out) == 0 {
		t.Fatalf("%s has no pods", variant)
	}
	return out
}

// admitted has the API server judge the pods of a variant by the level of their
// namespace, which it does of pods alone.
func admitted(t *testing.T, lab *cluster.Lab, variant string) {
	t.Helper()
	for i, spec := range pods(t, lab, variant) {
		b, err := json.Marshal(corev1.Pod{
			TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Pod"}, ObjectMeta: metav1.ObjectMeta{Namespace: home, Name: fmt.Sprintf("%s-%d", variant, i)}, Spec: spec,
		})
		must(t, err)
		apply(t, lab, string(b), "--dry-run=server")
	}
}

func apply(t *testing.T, lab *cluster.Lab, objects string, flags ...string) {
	t.Helper()
	cmd := kubectlCommand(t.Context(), lab, append([]string{"apply", "-f", "-"}, flags...)...)
	cmd.Stdin = strings.NewReader(objects)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("kubectl apply: %v: %s", err, out)
	}
}

// wait waits until the API server has heard what the account may, or may not.
func wait(ctx context.Context, t *testing.T, c kubernetes.Interface, want bool, verb, resource, namespace string) {
	t.Helper()
	resource, group, _ := strings.Cut(resource, ".")
	what := &authorizationv1.ResourceAttributes{Namespace: namespace, Verb: verb, Group: group, Resource: resource}
	if resource == "configmaps" && verb != "create" {
		what.Name = "report"
	}
	must(t, cluster.Until(ctx, 30*time.Second, "the right to "+verb+" "+resource, func(ctx context.Context) error {
		r, err := c.AuthorizationV1().SubjectAccessReviews().Create(ctx, &authorizationv1.SubjectAccessReview{Spec: authorizationv1.SubjectAccessReviewSpec{
			User: "system:serviceaccount:" + home + ":" + home, ResourceAttributes: what,
		}}, metav1.CreateOptions{})
		if err == nil && r.Status.Allowed != want {
			err = fmt.Errorf("allowed: %t", r.Status.Allowed)
		}
		return err
	}))
}

// withoutVerb takes one verb out of a role until the test ends.
func withoutVerb(ctx context.Context, t *testing.T, c kubernetes.Interface, role *rbacv1.Role, rule int, verb string) {
	t.Helper()
	set := func(ctx context.Context, rules []rbacv1.PolicyRule, may bool) {
		r := role.DeepCopy()
		r.ResourceVersion, r.Rules = "", rules
		_, err := c.RbacV1().Roles(r.Namespace).Update(ctx, r, metav1.UpdateOptions{})
		must(t, err)
		wait(ctx, t, c, may, verb, role.Rules[rule].Resources[0], role.Namespace)
	}
	fewer := role.DeepCopy().Rules
	fewer[rule].Verbs = slices.DeleteFunc(fewer[rule].Verbs, func(v string) bool { return v == verb })
	if len(fewer[rule].Verbs) == 0 { // the API server takes no rule without one
		fewer = slices.Delete(fewer, rule, rule+1)
	}
	set(ctx, fewer, false)
	t.Cleanup(func() { set(context.Background(), role.Rules, true) })
}

func token(ctx context.Context, t *testing.T, c kubernetes.Interface) string {
	t.Helper()
	seconds := int64(3600)
	r, err := c.CoreV1().ServiceAccounts(home).CreateToken(ctx, home, &authenticationv1.TokenRequest{Spec: authenticationv1.TokenRequestSpec{ExpirationSeconds: &seconds}}, metav1.CreateOptions{})
	must(t, err)
	return r.Status.Token
}

// kept is the report in the ConfigMap.
func kept(ctx context.Context, t *testing.T, c kubernetes.Interface) matrix.Report {
	t.Helper()
	m, err := c.CoreV1().ConfigMaps(home).Get(ctx, "report", metav1.GetOptions{})
	must(t, err)
	z, err := gzip.NewReader(bytes.NewReader(m.BinaryData["report.json.gz"]))
	must(t, err)
	var r matrix.Report
	must(t, json.NewDecoder(z).Decode(&r))
	if len(r.Findings) == 0 {
		t.Error("the report holds nothing")
	}
	return r
}

// refused tells what a report lacks for want of rights in the cluster. Etcd's own
// are a matter of its client certificate.
func refused(t *testing.T, r matrix.Report) {
	t.Helper()
	for _, f := range r.Findings {
		if f.Gap != nil && (f.Gap.Reason == "forbidden" || f.Gap.Reason == "unauthorized") && f.Status == "unknown" && !strings.HasPrefix(f.Gap.Detail, "etcd://") {
			t.Errorf("%s %s was refused: %+v", f.Check, f.Target, f.Gap)
		}
	}
}

// openReportsDefinition is the file that comes with the API's module.
func openReportsDefinition(t *testing.T) string {
	t.Helper()
	cmd := exec.Command("go", "mod", "download", "-json", "github.com/openreports/reports-api")
	cmd.Dir = "../.."
	out, err := cmd.Output()
	must(t, err)
	var module struct{ Dir string }
	must(t, json.Unmarshal(out, &module))
	return filepath.Join(module.Dir, "config", "crd", "openreports.io_clusterreports.yaml")
}

// A pod is run without a container runtime.
type pod struct {
	lab   *cluster.Lab
	bin   string
	spec  corev1.PodSpec
	token string
}

// command is the container's, in a file system that holds what the image and the
// volumes do, none of it its user's.
func (p pod) command(t *testing.T, more ...string) *exec.Cmd {
	t.Helper()
	root, o := t.TempDir(), p.lab.Options
	write := func(name string, mode os.FileMode, b []byte) {
		must(t, os.MkdirAll(filepath.Dir(filepath.Join(root, name)), 0o755))
		must(t, os.WriteFile(filepath.Join(root, name), b, mode))
	}
	copied := func(from, to string, mode os.FileMode) {
		b, err := os.ReadFile(from)
		must(t, err)
		write(to, mode, b)
	}
	copied(p.bin, "ktriage", 0o755)
	// One that is built for this machine may want its libraries; a release does not.
	libraries, _ := exec.Command("ldd", p.bin).Output()
	for _, lib := range regexp.MustCompile(`/\S+`).FindAllString(string(libraries), -1) {
		copied(lib, lib, 0o755)
	}
	const account = "var/run/secrets/kubernetes.io/serviceaccount/"
	write(account+"token", 0o644, []byte(p.token))
	write(account+"namespace", 0o644, []byte(home))
	conf, err := clientcmd.BuildConfigFromFlags("", o.Kubeconfig())
	must(t, err)
	must(t, rest.LoadTLSFiles(conf))
	write(account+"ca.crt", 0o644, conf.CAData)
	server, err := url.Parse(conf.Host)
	must(t, err)
	for _, v := range p.spec.Volumes {
		if *v.HostPath.Type == corev1.HostPathFile {
			copied(filepath.Join(o.NodeDir(0), v.HostPath.Path), v.HostPath.Path, 0o600)
		}
	}
	c, s := p.spec.Containers[0], p.spec.SecurityContext
	chroot, err := exec.LookPath("chroot") // which ip would not find without a PATH
	must(t, err)
	args := slices.Concat([]string{chroot, fmt.Sprintf("--userspec=%d:%d", *s.RunAsUser, *s.RunAsGroup), fmt.Sprintf("--groups=%d", *s.RunAsGroup), root, "/ktriage"}, c.Args, more)
	if p.spec.HostNetwork {
		args = append([]string{"ip", "netns", "exec", o.Netns(0)}, args...)
	}
	cmd := exec.CommandContext(t.Context(), args[0], args[1:]...)
	cmd.Env = []string{"KUBERNETES_SERVICE_HOST=" + server.Hostname(), "KUBERNETES_SERVICE_PORT=" + server.Port()}
	for _, e := range c.Env {
		if e.ValueFrom == nil {
			cmd.Env = append(cmd.Env, e.Name+"="+e.Value)
			continue
		}
		if e.ValueFrom.FieldRef.FieldPath != "spec.nodeName" {
			t.Fatalf("what is in %s?", e.Name)
		}
		cmd.Env = append(cmd.Env, e.Name+"="+o.NodeName(0))
	}
	return cmd
}

func (p pod) run(t *testing.T, more ...string) (code int, out string) {
	t.Helper()
	cmd := p.command(t, more...)
	b, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		t.Fatal(err)
	}
	return cmd.ProcessState.ExitCode(), string(b)
}

// serve runs a pod that does not end by itself, until it is ready and has told how
// the cluster is, and ends it as a node would.
func (p pod) serve(t *testing.T) {
	t.Helper()
	cmd := p.command(t, "--listen=127.0.0.1:0")
	errs, err := cmd.StderrPipe()
	must(t, err)
	must(t, cmd.Start())
	defer cmd.Process.Kill()
	lines := bufio.NewScanner(errs)
	if !lines.Scan() {
		t.Fatalf("it ends at once: %v", cmd.Wait())
	}
	_, at, ok := strings.Cut(lines.Text(), "serving on ")
	if !ok {
		t.Fatalf("it says %s", lines.Text())
	}
	get := func(path string) (int, string) {
		resp, err := http.Get(at + path)
		must(t, err)
		defer resp.Body.Close()
		b, err := io.ReadAll(resp.Body)
		must(t, err)
		return resp.StatusCode, string(b)
	}
	if code, body := get("readyz"); code != http.StatusServiceUnavailable {
		t.Errorf("ready before its first run: %s", body)
	}
	if !lines.Scan() { // the first run ends
		t.Fatalf("it ends: %v", cmd.Wait())
	}
	if !strings.Contains(lines.Text(), "configmap ktriage/ktriage-state") {
		t.Errorf("it does not continue from base's state and keep its own: %s", lines.Text())
	}
	for path, want := range map[string]string{"readyz": "there is a report", "healthz": "ok", "metrics": "ktriage_report_current 1", "report.json": deadAPI, "": deadAPI} {
		if code, body := get(path); code != http.StatusOK || !strings.Contains(body, want) {
			t.Errorf("/%s: %d %.300s, want %s", path, code, body, want)
		}
	}
	var r matrix.Report
	_, body := get("report.json")
	must(t, json.Unmarshal([]byte(body), &r))
	refused(t, r)
	must(t, cmd.Process.Signal(syscall.SIGTERM))
	if err := cmd.Wait(); err != nil {
		t.Errorf("told to end: %v", err)
	}
}
