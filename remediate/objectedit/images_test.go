package objectedit

import (
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/internal/analysis/canary"
	"github.com/ktriage/ktriage/internal/edit"
)

func TestAnOlderImageIsARiskUnlessTheNewerNeverStarted(t *testing.T) {
	const (
		crashes  = "{spec: {nodeName: a, containers: [{name: web, image: 'mirror/web:2'}]}, status: {containerStatuses: [{name: web, restartCount: 3}]}}"
		unpulled = "{spec: {nodeName: a, containers: [{name: web, image: 'web:2'}]}, status: {containerStatuses: [{name: web, state: {waiting: {reason: ImagePullBackOff}}}]}}"
		older    = "{spec: {nodeName: a, containers: [{name: web, image: 'web:1'}]}, status: {phase: Running}}"
	)
	for _, tt := range []struct {
		name, earlier, progress string
		pods                    []string
		isRisk                  bool
	}{
		{"the newer image crashes", "web:1", "ProgressDeadlineExceeded", []string{older, crashes}, true},
		{"it was never pulled", "web:1", "", []string{older, unpulled}, false},
		{"it was never pulled, and the older pod is gone", "web:1", "ProgressDeadlineExceeded", []string{unpulled}, false},
		{"it has rolled out, and cannot be pulled any more", "web:1", "NewReplicaSetAvailable", []string{unpulled}, true},
		{"it has rolled out, and has no pod now", "web:1", "NewReplicaSetAvailable", nil, true},
		{"the image stays", "web:2", "NewReplicaSetAvailable", []string{crashes}, false},
		{"the older program has no data", "registry.k8s.io/coredns/coredns:v1.11.3", "", []string{crashes}, false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := newServer(t)
			s.runner.DryRun = true
			s.change(web, "spec.template", parse(t, "{spec: {containers: [{name: web, image: 'web:2', args: [new]}]}}"))
			s.change(web, "status.conditions", []any{document{"type": "Progressing", "reason": tt.progress}})
			for revision, image := range map[string]string{"1": tt.earlier, "2": "web:2"} {
				s.put("/apis/apps/v1/namespaces/shop/replicasets/"+revision, parse(t, "{metadata: {annotations: {deployment.kubernetes.io/revision: '"+revision+
					"'}, ownerReferences: [{controller: true, uid: "+string(meta(s.objects[web]).GetUID())+"}]}, spec: {template: {spec: {containers: [{name: web, image: '"+image+"'}]}}}}"))
			}
			delete(s.objects, shopPods+"old")
			for i, pod := range tt.pods {
				s.put(shopPods+strings.Repeat("p", i+1), parse(t, pod))
			}
			for _, change := range []edit.Change{{Op: edit.RollBack}, {Op: edit.RestoreTemplate, Name: edit.PodTemplate}} {
				e, err := s.cluster.Plan(t.Context(), &edit.Object{Resource: "deploy", Namespace: "shop", Name: "web", Changes: []edit.Change{change}})
				s.want(s.run(e, err), "")
				if isShown := strings.Contains(s.out.String(), "WARNING: web:2 may have run"); (e.Risk != "") != tt.isRisk || isShown != tt.isRisk {
					t.Errorf("--%s: got the risk %q, want one: %t\n%s", change.Op, e.Risk, tt.isRisk, &s.out)
				}
			}
		})
	}
}

func TestAFailedImageOfANetworkAddOnIsRolledBack(t *testing.T) {
	for name, spec := range map[string]string{
		"kube-proxy":       "containers: [{image: 'example.com/kube-proxy:v1'}]",
		"a network plugin": "containers: [{image: 'agent:1'}], volumes: [{hostPath: {path: /opt/cni/bin}}]",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newProxyServer(t, func(int) canary.Outcome { return canary.Done })
			s.runner.Timeout = time.Second
			s.change(proxy, "spec.template.spec", parse(t, "{"+spec+"}"))
			s.stored = func(document) { s.put(shopPods+"new", parse(t, "{status: {containerStatuses: [{restartCount: 1}]}}")) }
			s.want(s.fix("daemonset/proxy", "set spec.template.spec.containers[0].image=broken:2"), "the previous content was restored")
		})
	}
}
