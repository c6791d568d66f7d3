package repair

import (
	"cmp"
	"fmt"
	"path"
	"strconv"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/edit"
)

// doubleRate doubles the controller manager's client rate limit. The scheduler ignores these flags if it has --config.
func (p faultyPod) doubleRate() checks.Remedy {
	const defaultBurst = "30"
	qps, qpsErr := strconv.Atoi(cmp.Or(p.flags["kube-api-qps"], fmt.Sprint(defaultQPS[p.component])))
	burst, burstErr := strconv.Atoi(cmp.Or(p.flags["kube-api-burst"], defaultBurst))
	known := len(p.flags) > 0 && qpsErr == nil && burstErr == nil
	if p.component != string(condition.Controllers) || !known || qps <= 0 {
		return checks.Remedy{}
	}
	r := p.edit(fmt.Sprintf("raise the client rate limit to %d QPS", 2*qps),
		setFlag("kube-api-qps", strconv.Itoa(2*qps)), setFlag("kube-api-burst", strconv.Itoa(2*max(burst, qps))))
	r.When = effect.ServersHaveRoom
	return r
}

// defaultInflightLimits are those of NewConfig in k8s.io/apiserver/pkg/server.
var defaultInflightLimits = map[string]int{"max-requests-inflight": 400, "max-mutating-requests-inflight": 200}

// defaultInflight removes those of the named limits on requests in flight that are below their default.
func (p faultyPod) defaultInflight(names []string) checks.Remedy {
	var lowered []string
	var changes []edit.Change
	for _, name := range names {
		if n, err := strconv.Atoi(p.flags[name]); err == nil && n > 0 && n < defaultInflightLimits[name] {
			lowered = append(lowered, fmt.Sprintf("--%s=%d (default %d)", name, n, defaultInflightLimits[name]))
			changes = append(changes, removeFlag(name))
		}
	}
	if len(changes) == 0 {
		return checks.Remedy{}
	}
	r := p.edit("remove "+strings.Join(lowered, " and "), changes...)
	r.If = "the API server has enough CPU and memory for more requests"
	return r
}

// trustClusterCA names the kubeconfig with which a component verifies the API server.
func (p faultyPod) trustClusterCA() checks.Remedy {
	file := p.flags["kubeconfig"]
	if !plain(file) || !path.IsAbs(file) || p.flags["config"] != "" { // a configuration file overrides the flag
		return checks.Remedy{}
	}
	return checks.Remedy{
		Title: fmt.Sprintf("replace the certificate authority in %s with the cluster's current CA, and restart %s", file, p.component),
		If:    "the rejected certificate is the API server's serving certificate", Risk: checks.Disruptive,
	}
}
