//go:build kubeadm

package e2e

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/lab/kubeadm"
)

const shopChart = `mkdir -p /shared/shop/templates
cat >/shared/shop/Chart.yaml <<'END'
{apiVersion: v2, name: shop, version: 1.0.0}
END
cat >/shared/shop/templates/all.yaml <<'END'
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      tolerations: [{operator: Exists}]
      containers:
      - name: web
        image: registry.k8s.io/pause:3.10.1
        resources:
          requests:
            cpu: {{ .Values.size }}m
            {{- if .Values.memory }}
            memory: {{ .Values.memory }}
            {{- end }}
---
apiVersion: v1
kind: ResourceQuota
metadata: {name: web}
spec: {hard: {pods: "{{ .Values.size }}"}}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {selector: {app: web}, ports: [{name: http, port: {{ .Values.size }} }]}
END
/shared/helm install shop /shared/shop -n shop --create-namespace --set size=10 --wait`

// TestHelmUpgrade shows that ktriage leaves no conflict for Helm 4's server-side apply.
func TestHelmUpgrade(t *testing.T) {
	long(t)
	lab := up(t, kubeadm.Options{Nodes: 1})
	must(t, lab.InstallHelm(t.Context(), t.Output()))
	m := lab.Workstation
	typed(t, m, "/shared/helm version --short", 0, "v4.")
	typed(t, m, shopChart, 0)

	const requests = "spec.template.spec.containers[0].resources.requests"
	undoCommand := regexp.MustCompile(`ktriage fix undo \w+`)
	size := 10
	for _, test := range []struct {
		name, edit string
		isUndone   bool
	}{
		{"a changed and an added field", "deployment/web --set '" + requests + ".cpu=5m' --set '" + requests + ".memory=20Mi'", false},
		{"an undone edit", "deployment/web --set '" + requests + ".cpu=6m'", true},
		{"another key of a list", "service/web --set 'spec.ports[0].port=8080'", false},
		{"an undone deletion", "resourcequota/web --delete", true},
	} {
		t.Run(test.name, func(t *testing.T) {
			out := typed(t, m, "ktriage fix object -n shop --yes "+test.edit, 0)
			if test.isUndone {
				typed(t, m, undoCommand.FindString(out)+" --yes", 0)
			}
			size++
			typed(t, m, fmt.Sprintf("/shared/helm upgrade shop /shared/shop -n shop --set size=%d,memory=%dMi --wait", size, size), 0)
			got := typed(t, m, "kubectl -n shop get deployment web -o jsonpath='{."+requests+"}'; "+
				"kubectl -n shop get resourcequota web -o jsonpath='{.spec.hard}'", 0)
			if want := fmt.Sprintf(`{"cpu":"%[1]dm","memory":"%[1]dMi"}{"pods":"%[1]d"}`, size); strings.TrimSpace(got) != want {
				t.Errorf("got %s, want %s", got, want)
			}
		})
	}
}
