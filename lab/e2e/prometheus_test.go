package e2e

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/ktriage/ktriage/lab/cluster"
	"github.com/ktriage/ktriage/lab/matrix"
)

// The first is served only after a webhook has rejected a request.
const (
	rejections    = "apiserver_admission_webhook_rejection_count"
	commitBuckets = "etcd_disk_backend_commit_duration_seconds_bucket"
)

// TestPrometheus scrapes two API servers as kube-prometheus-stack does. The
// schedulers listen on localhost, as with kubeadm, so Prometheus reaches only cp-1's.
func TestPrometheus(t *testing.T) {
	long(t)
	ktriage(t)
	if _, err := exec.LookPath("prometheus"); err != nil {
		t.Fatal("there is no prometheus: run apt-get install prometheus")
	}
	opts := cluster.Options{Dir: t.TempDir(), APIServers: 2}
	opts.SetArg(cluster.Etcd, "listen-metrics-urls", "http://0.0.0.0:2381")
	lab, err := up(t.Context(), opts)
	t.Cleanup(func() { cluster.Down(context.Background(), opts.Dir) })
	must(t, err)
	client, err := lab.Client()
	must(t, err)
	began := time.Now()
	stock, dropping := startPrometheus(t, lab, 9090, "none"), startPrometheus(t, lab, 9091, rejections+"|"+commitBuckets)
	blind := withoutDiscovery(t, lab, client)
	for _, server := range []string{stock, dropping} {
		awaitSeries(t, server, "count(process_start_time_seconds offset 20s) == 7")
	}

	t.Run("healthy without the metadata API", func(t *testing.T) {
		capture := filepath.Join(t.TempDir(), "capture.tgz")
		r := doctor(t, lab, append(matrix.EtcdFlags(lab), "--prometheus", withoutMetadata(t, stock), "--record", capture)...)
		wantHealthy(t, r)
		wantSources(t, r, "apiserver/cp-1 apiserver/cp-2 controllers/cp-1 etcd/cp-1 etcd/cp-2 etcd/cp-3 scheduler/cp-1",
			"controllers/cp-2 scheduler/cp-2")
		if have := time.Since(began).Seconds(); !r.Remembered || r.WindowSeconds < 15 || r.WindowSeconds > have {
			t.Errorf("the window is %vs, but Prometheus has run for %.0fs", r.WindowSeconds, have)
		}
		if !slices.ContainsFunc(r.Budgets, func(b matrix.Budget) bool { return b.Work == "write" && b.Has("wal-fsync") }) {
			t.Errorf("no write is split down to the WAL fsync: %+v", r.Budgets)
		}
		if replay := doctor(t, lab, "--from", capture); !reflect.DeepEqual(replay.Windows, r.Windows) {
			t.Errorf("the replay has the windows %v, want %v", replay.Windows, r.Windows)
		}
	})
	t.Run("instances that only Prometheus knows", func(t *testing.T) {
		r := doctor(t, lab, "--kubeconfig", blind, "--prometheus", stock)
		o := lab.Options
		wantSources(t, r, fmt.Sprintf("apiserver/%[1]s:6443 apiserver/%[2]s:6443 controllers/127.0.0.1:10257 "+
			"etcd/%[1]s:2381 etcd/%[2]s:2381 etcd/%[3]s:2381 scheduler/127.0.0.1:10259", o.NodeIP(0), o.NodeIP(1), o.NodeIP(2)), "")
		for _, w := range r.Windows {
			if !slices.ContainsFunc(r.Findings, func(f matrix.Finding) bool { return f.Target == w.Target && f.Status == "ok" }) {
				t.Errorf("no check evaluated %s", w.Target)
			}
		}
		wantUnknown(t, r, o.NodeIP(1)+":10259 (up is 0)", true)
		for _, f := range r.Findings {
			if f.Status == "critical" || f.Gap != nil && f.Gap.Reason == "bug in ktriage" {
				t.Error(f)
			}
		}
	})

	failWebhook(t, client)
	awaitSeries(t, stock, rejections+" offset 6s") // both servers have scraped it by then
	for name, tc := range map[string]struct {
		server, kubeconfig string
		dropped            bool
	}{
		"kept":                          {withoutMetadata(t, stock), lab.Options.Kubeconfig(), false},
		"dropped":                       {dropping, lab.Options.Kubeconfig(), true},
		"dropped, no metadata":          {withoutMetadata(t, dropping), lab.Options.Kubeconfig(), true},
		"dropped, no metadata or route": {withoutMetadata(t, dropping), blind, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := doctor(t, lab, "--kubeconfig", tc.kubeconfig, "--prometheus", tc.server, "--only", "webhooks,etcd")
			wantUnknown(t, r, rejections, tc.dropped)
			wantUnknown(t, r, commitBuckets, tc.dropped)
			for _, f := range r.Findings {
				if f.Check == "webhook-failing-closed" && f.Status == "ok" {
					t.Error(f)
				}
			}
		})
	}
}

func wantSources(t *testing.T, r matrix.Report, stored, direct string) {
	t.Helper()
	got := map[bool][]string{}
	for _, w := range r.Windows {
		got[w.Prometheus] = append(got[w.Prometheus], w.Target)
	}
	if strings.Join(got[true], " ") != stored || strings.Join(got[false], " ") != direct {
		t.Errorf("from Prometheus %v and direct %v, want [%s] and [%s]", got[true], got[false], stored, direct)
	}
}

func wantUnknown(t *testing.T, r matrix.Report, why string, want bool) {
	t.Helper()
	got := slices.ContainsFunc(r.Findings, func(f matrix.Finding) bool {
		return f.Status == "unknown" && f.Gap != nil && strings.Contains(f.Gap.Detail, why)
	})
	if got != want {
		t.Errorf("a finding is unknown because of %q: got %v, want %v", why, got, want)
	}
}

// withoutDiscovery returns a kubeconfig that, as in a managed cluster, shows no control plane instances.
func withoutDiscovery(t *testing.T, lab *cluster.Lab, c kubernetes.Interface) string {
	t.Helper()
	namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: reader}}
	_, err := c.CoreV1().Namespaces().Create(t.Context(), namespace, metav1.CreateOptions{})
	must(t, err)
	return newAccount(t.Context(), t, lab, c, "blind", []rbacv1.ClusterRole{{
		TypeMeta: metav1.TypeMeta{Kind: "ClusterRole"},
		Rules: []rbacv1.PolicyRule{
			{NonResourceURLs: []string{"*"}, Verbs: []string{"get"}},
			{APIGroups: []string{admissionv1.GroupName, "coordination.k8s.io"}, Resources: []string{"*"}, Verbs: []string{"list"}},
		},
	}}).kubeconfig
}

// failWebhook has one API server reject a request because nothing listens at a webhook's URL.
func failWebhook(t *testing.T, c kubernetes.Interface) {
	t.Helper()
	address, none := "https://127.0.0.1:1", admissionv1.SideEffectClassNone
	meta := metav1.ObjectMeta{Name: "absent"}
	hook := &admissionv1.ValidatingWebhookConfiguration{ObjectMeta: meta, Webhooks: []admissionv1.ValidatingWebhook{{
		Name: "absent.example.com", SideEffects: &none, AdmissionReviewVersions: []string{"v1"},
		ClientConfig: admissionv1.WebhookClientConfig{URL: &address},
		Rules: []admissionv1.RuleWithOperations{{
			Operations: []admissionv1.OperationType{admissionv1.Create},
			Rule:       admissionv1.Rule{APIGroups: []string{""}, APIVersions: []string{"v1"}, Resources: []string{"configmaps"}},
		}},
	}}}
	_, err := c.AdmissionregistrationV1().ValidatingWebhookConfigurations().Create(t.Context(), hook, metav1.CreateOptions{})
	must(t, err)
	must(t, cluster.Until(t.Context(), time.Minute, "a rejected request", func(ctx context.Context) error {
		dry := metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}}
		if _, err := c.CoreV1().ConfigMaps(reader).Create(ctx, &corev1.ConfigMap{ObjectMeta: meta}, dry); err == nil {
			return fmt.Errorf("%s is not called yet", hook.Name)
		}
		return nil
	}))
}

// withoutMetadata returns a proxy that serves only queries. Thanos has no target metadata either.
func withoutMetadata(t *testing.T, server string) string {
	t.Helper()
	u, err := url.Parse(server)
	must(t, err)
	mux := http.NewServeMux()
	mux.Handle("/api/v1/query", httputil.NewSingleHostReverseProxy(u))
	proxy := httptest.NewServer(mux)
	t.Cleanup(proxy.Close)
	return proxy.URL
}

func awaitSeries(t *testing.T, server, query string) {
	t.Helper()
	must(t, cluster.Until(t.Context(), 2*time.Minute, query, func(context.Context) error {
		resp, err := http.Get(server + "/api/v1/query?query=" + url.QueryEscape(query))
		if err != nil {
			return err
		}
		defer resp.Body.Close()
		body, err := io.ReadAll(resp.Body)
		if err == nil && !strings.Contains(string(body), `"value"`) {
			err = fmt.Errorf("got %s", body)
		}
		return err
	}))
}

// stackConfig has the job names, target labels and bucket drops of
// kube-prometheus-stack, and also drops the metrics that match drop.
func stackConfig(o cluster.Options, token, drop string) string {
	const (
		histograms = "(etcd_request|apiserver_request|apiserver_request_sl[io])_duration_seconds_bucket"
		bounds     = "0.15 0.2 0.3 0.35 0.4 0.45 0.6 0.7 0.8 0.9 1.25 1.5 1.75 2 3 3.5 4 4.5 6 7 8 9 15 20 40 45 50"
	)
	buckets := histograms + ";(" + strings.NewReplacer(" ", "|", ".", `\.`).Replace(bounds) + `)(\.0)?`
	var b strings.Builder
	b.WriteString("global: {scrape_interval: 5s}\nscrape_configs:\n")
	for _, job := range []struct {
		kind               cluster.Kind
		name, scheme, port string
		local              bool
	}{
		{cluster.APIServer, "apiserver", "https", "6443", false},
		{cluster.Etcd, "kube-etcd", "http", "2381", false},
		{cluster.Scheduler, "kube-scheduler", "https", "10259", true},
		{cluster.ControllerManager, "kube-controller-manager", "https", "10257", true},
	} {
		fmt.Fprintf(&b, `- job_name: serviceMonitor/monitoring/kube-prometheus-stack-%s/0
  scheme: %s
  tls_config: {insecure_skip_verify: true}
  authorization: {credentials: %q}
  metric_relabel_configs:
  - {action: drop, source_labels: [__name__, le], regex: %q}
  - {action: drop, source_labels: [__name__], regex: %q}
  static_configs:
`, job.name, job.scheme, token, buckets, drop)
		for _, c := range o.Components(job.kind) {
			host, labels := o.NodeIP(c.Node), "namespace: default, service: kubernetes, endpoint: https"
			if job.kind != cluster.APIServer {
				labels = "namespace: kube-system, endpoint: http-metrics, service: kube-prometheus-stack-" + job.name + ", pod: " + c.Name()
			}
			if job.local && c.Node == 0 {
				host = "127.0.0.1"
			}
			fmt.Fprintf(&b, "  - {targets: [%q], labels: {job: %s, %s}}\n", host+":"+job.port, job.name, labels)
		}
	}
	return b.String()
}

// startPrometheus runs a server on cp-1 and returns its URL.
func startPrometheus(t *testing.T, lab *cluster.Lab, port int, drop string) string {
	t.Helper()
	dir, o := t.TempDir(), lab.Options
	config, err := clientcmd.BuildConfigFromFlags("", o.TokenKubeconfig())
	must(t, err)
	file := filepath.Join(dir, "prometheus.yml")
	must(t, os.WriteFile(file, []byte(stackConfig(o, config.BearerToken, drop)), 0o600))
	address := fmt.Sprint(o.NodeIP(0), ":", port)
	cmd := exec.CommandContext(t.Context(), "ip", "netns", "exec", o.Netns(0), "prometheus", "--log.level=warn",
		"--config.file="+file, "--storage.tsdb.path="+filepath.Join(dir, "data"), "--web.listen-address="+address)
	cmd.Stderr = os.Stderr
	must(t, cmd.Start())
	t.Cleanup(func() { cmd.Wait() }) // the test's context has killed it
	return "http://" + address
}
