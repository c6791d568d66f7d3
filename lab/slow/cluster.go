package slow

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	admissionv1 "k8s.io/api/admission/v1"
	registrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/util/cert"
)

func (b *Bench) onCluster(f Fault) injection {
	server := b.lab.Nodes[f.Choice%len(b.lab.Nodes)]
	switch f.Resource {
	case Webhook:
		return b.slowWebhook(time.Duration(f.between(150, 1500)) * time.Millisecond)
	case LargeObjects:
		writers, client := f.between(2, 4), b.clientFor(server, "state-sync").CoreV1().ConfigMaps("state-sync")
		return b.load(fmt.Sprintf("state-sync rewrites %d ConfigMaps of 900 KiB through %s", writers, server.Name), "state-sync", nil, writers, func(ctx context.Context, n int) {
			m := &corev1.ConfigMap{ObjectMeta: named(fmt.Sprint("state-", n)), Data: map[string]string{"state": filler(900 << 10)}}
			if _, err := client.Update(ctx, m, metav1.UpdateOptions{}); err != nil {
				_, _ = client.Create(ctx, m, metav1.CreateOptions{}) // the next round tries again
			}
			sleep(ctx, 300*time.Millisecond)
		})
	case Lists:
		listers, client := f.between(6, 16), b.clientFor(server, "inventory").CoreV1()
		fill := func(ctx context.Context) error {
			return parallel(200, func(n int) error {
				m := &corev1.ConfigMap{ObjectMeta: named(fmt.Sprint("dashboard-", n)), Data: map[string]string{"json": filler(30 << 10)}}
				return ignoreExisting(client.ConfigMaps("dashboards").Create(ctx, m, metav1.CreateOptions{}))
			})
		}
		return b.load(fmt.Sprintf("inventory lists all ConfigMaps %d at a time through %s", listers, server.Name), "dashboards", fill, listers, func(ctx context.Context, _ int) {
			if body, err := client.RESTClient().Get().Resource("configmaps").SetHeader("Accept", "application/json").Stream(ctx); err == nil {
				_, _ = io.Copy(io.Discard, body) // only the load matters
				body.Close()
			}
		})
	case Seats:
		return b.takeSeats(f.between(6, 16))
	case RateLimit:
		count, client := f.between(300, 500), b.clientFor(server, "preview-bot").AppsV1()
		fill := func(ctx context.Context) error {
			return parallel(count, func(n int) error {
				return ignoreExisting(client.Deployments("previews").Create(ctx, idleDeployment(fmt.Sprint("preview-", n)), metav1.CreateOptions{}))
			})
		}
		return b.load(fmt.Sprintf("%d new Deployments wait behind the controller manager's --kube-api-qps of 20", count), "previews", fill, 0, nil)
	}
	nothing := func(context.Context) error { return nil }
	return injection{"nothing is wrong", nothing, nothing}
}

// load is the injection that fills a namespace, repeats a request from some workers, and empties the namespace afterwards.
func (b *Bench) load(doc, ns string, fill func(context.Context) error, workers int, request func(ctx context.Context, worker int)) injection {
	var running sync.WaitGroup
	stop := func() {}
	on := func(ctx context.Context) error {
		err := ignoreExisting(b.client.CoreV1().Namespaces().Create(ctx, &corev1.Namespace{ObjectMeta: named(ns)}, metav1.CreateOptions{}))
		if err == nil && fill != nil {
			err = fill(ctx)
		}
		if err != nil {
			return err
		}
		ctx, stop = context.WithCancel(ctx)
		for n := range workers {
			running.Go(func() { wait.UntilWithContext(ctx, func(ctx context.Context) { request(ctx, n) }, time.Millisecond) })
		}
		return nil
	}
	off := func(ctx context.Context) error {
		stop()
		running.Wait()
		options, all := metav1.DeleteOptions{}, metav1.ListOptions{}
		return errors.Join(
			b.client.AppsV1().Deployments(ns).DeleteCollection(ctx, options, all), b.client.AppsV1().ReplicaSets(ns).DeleteCollection(ctx, options, all),
			b.client.CoreV1().ConfigMaps(ns).DeleteCollection(ctx, options, all))
	}
	return injection{doc, on, off}
}

func filler(size int) string { return fmt.Sprint(time.Now().UnixNano()) + strings.Repeat("x", size) }

// parallel calls do for each number below n, eight at a time.
func parallel(n int, do func(int) error) error {
	errs := make([]error, n)
	var next atomic.Int64
	var wg sync.WaitGroup
	for range 8 {
		wg.Go(func() {
			for i := int(next.Add(1)) - 1; i < n; i = int(next.Add(1)) - 1 {
				errs[i] = do(i)
			}
		})
	}
	wg.Wait()
	return errors.Join(errs...)
}

// tenants is a priority level with few seats, which the measuring client shares with an uploader.
const tenants = `apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: PriorityLevelConfiguration
metadata: {name: tenants}
spec:
  type: Limited
  limited:
    nominalConcurrencyShares: 1
    borrowingLimitPercent: 0
    limitResponse: {type: Queue, queuing: {queues: 1, handSize: 1, queueLengthLimit: 200}}
---
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: FlowSchema
metadata: {name: tenants}
spec:
  matchingPrecedence: 500
  priorityLevelConfiguration: {name: tenants}
  distinguisherMethod: {type: ByUser}
  rules:
  - subjects: [{kind: User, user: {name: deployer}}, {kind: User, user: {name: uploader}}]
    resourceRules: [{verbs: ["*"], apiGroups: ["*"], resources: ["*"], namespaces: ["*"]}]
`

// takeSeats holds seats without using a CPU: the body of each request arrives late.
func (b *Bench) takeSeats(uploads int) injection {
	server := b.lab.Nodes[0]
	client := b.clientFor(server, "uploader").CoreV1().RESTClient()
	kubectl := func(ctx context.Context, verb string) error {
		return b.lab.Workstation.Run(ctx, "kubectl "+verb+" -f - <<'END'\n"+tenants+"END")
	}
	doc := fmt.Sprintf("uploader keeps %d requests in the small priority level tenants, on %s", uploads, server.Name)
	inject := b.load(doc, "uploads", func(ctx context.Context) error { return kubectl(ctx, "apply") }, uploads, func(ctx context.Context, _ int) {
		body, w := io.Pipe()
		go func() {
			_, _ = io.WriteString(w, `{"metadata": {"name": "upload"}`) // the request reports a failure
			sleep(ctx, time.Duration(uploads)*150*time.Millisecond)
			_, _ = io.WriteString(w, "}")
			w.Close()
		}()
		client.Post().Namespace("uploads").Resource("configmaps").Param("dryRun", "All").SetHeader("Content-Type", "application/json").Body(body).Do(ctx)
		body.Close()
	})
	off := inject.off
	inject.off = func(ctx context.Context) error {
		return errors.Join(off(ctx), kubectl(ctx, "delete --ignore-not-found"))
	}
	return inject
}

const (
	webhookName = "policy.example.com"
	webhookPort = 8443
)

// serveWebhook admits everything after the bench's delay, until ctx ends.
func (b *Bench) serveWebhook(ctx context.Context) error {
	certificate, key, err := cert.GenerateSelfSignedCertKey(b.lab.Workstation.IP, nil, nil)
	if err != nil {
		return err
	}
	pair, err := tls.X509KeyPair(certificate, key)
	if err != nil {
		return err
	}
	listener, err := b.listen(webhookPort)
	if err != nil {
		return err
	}
	server := &http.Server{ReadHeaderTimeout: time.Minute, Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var review admissionv1.AdmissionReview
		if err := json.NewDecoder(r.Body).Decode(&review); err != nil || review.Request == nil {
			http.Error(w, "not an AdmissionReview", http.StatusBadRequest)
			return
		}
		sleep(r.Context(), time.Duration(b.webhookDelay.Load()))
		review.Request, review.Response = nil, &admissionv1.AdmissionResponse{UID: review.Request.UID, Allowed: true}
		_ = json.NewEncoder(w).Encode(review) // the API server reports a failure
	})}
	context.AfterFunc(ctx, func() { server.Close() })
	go server.Serve(tls.NewListener(listener, &tls.Config{Certificates: []tls.Certificate{pair}}))

	hooks := b.client.AdmissionregistrationV1().ValidatingWebhookConfigurations()
	_ = hooks.Delete(ctx, "policy", metav1.DeleteOptions{}) // that of an earlier run has another CA
	_, err = hooks.Create(ctx, &registrationv1.ValidatingWebhookConfiguration{ObjectMeta: named("policy"), Webhooks: []registrationv1.ValidatingWebhook{{
		Name: webhookName, AdmissionReviewVersions: []string{"v1"}, SideEffects: new(registrationv1.SideEffectClassNone), FailurePolicy: new(registrationv1.Ignore),
		ClientConfig:      registrationv1.WebhookClientConfig{URL: new(fmt.Sprintf("https://%s:%d/", b.lab.Workstation.IP, webhookPort)), CABundle: certificate},
		NamespaceSelector: &metav1.LabelSelector{MatchLabels: map[string]string{corev1.LabelMetadataName: namespace}},
		Rules: []registrationv1.RuleWithOperations{{
			Operations: []registrationv1.OperationType{registrationv1.Create, registrationv1.Update},
			Rule:       registrationv1.Rule{APIGroups: []string{""}, APIVersions: []string{"v1"}, Resources: []string{"configmaps"}},
		}},
	}}}, metav1.CreateOptions{})
	return err
}

func (b *Bench) slowWebhook(delay time.Duration) injection {
	set := func(d time.Duration) func(context.Context) error {
		return func(context.Context) error { b.webhookDelay.Store(int64(d)); return nil }
	}
	return injection{fmt.Sprintf("the webhook %s takes %s", webhookName, delay), set(delay), set(0)}
}
