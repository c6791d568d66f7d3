package culprit

import (
	"testing"
	"time"

	"golang.org/x/tools/txtar"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/internal/analysis/load"
	"github.com/ktriage/ktriage/internal/model/sample"
)

func TestOnlyAWorkloadThatServesNothingIsStoppedWithoutAQuestion(t *testing.T) {
	const stopped, asked, kept = "stopped", "asked", "kept"
	service := func(namespace, spec string) string {
		return "-- list kube:/api/v1/services --\nmetadata: {name: front, namespace: " + namespace + "}\nspec: {" + spec + "}\n"
	}
	const own, other = "selector: {app: sync}, ", "selector: {app: cart}, "
	const https = "ports: [{name: https, port: 443}]"
	for name, tt := range map[string]struct{ services, podSpec, want string }{
		"a Service selects other pods":      {service("shop", other+https), "", stopped},
		"a Service selects by other labels": {service("shop", "selector: {name: cart}, "+https), "", stopped},
		"a Service is in another namespace": {service("bank", own+https), "", stopped},
		"a Service selects it":              {service("shop", own+https), "", kept},
		"its Service has only metrics":      {service("shop", own+"ports: [{name: http-metrics, port: 80}]"), "", asked},
		"a Service selects a primary":       {service("shop", "selector: {app: sync, role: primary}, "+https), "", asked},
		"a Service selects one revision":    {service("shop", "selector: {pod-template-hash: abc}, "+https), "", asked},
		"a Service has no selector":         {service("shop", https), "", asked},
		"it has its node's address":         {service("shop", other+https), "hostNetwork: true", asked},
		"it has a host port":                {service("shop", other+https), "containers: [{name: a, ports: [{containerPort: 1, hostPort: 1}]}]", asked},
		"the Services could not be listed":  {"", "", asked},
	} {
		input := tt.services + `-- list kube:/apis/apps/v1/statefulsets --
-- list kube:/apis/apps/v1/deployments --
metadata: {name: sync, namespace: shop}
spec: {template: {metadata: {labels: {app: sync}}, spec: {` + tt.podSpec + "}}}\n"
		source := capture.NewScript(time.Time{}, 0, txtar.Parse([]byte(input)))
		exposure, _ := load.Serving.One(collectors.Collect(t.Context(), source, time.Time{}, 0, collectors.Options{}, load.Serving).Snapshot)
		r := stop(load.Workload{Kind: "Deployment", Ref: sample.Ref{Namespace: "shop", Name: "sync"}}, exposure)
		got := stopped
		if r.Action == nil {
			got = kept
		} else if r.Unless != "" {
			got = asked
		}
		if got != tt.want {
			t.Errorf("%s: got %s, want %s", name, got, tt.want)
		}
	}
}
