//go:build kubeadm

package e2e

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/lab/matrix"
)

var loadChecks = regexp.MustCompile("^(" + strings.Join([]string{
	"host-(cpu-busy|psi|iowait|steal|disk-latency|disk-saturated)",
	"etcd-(wal-fsync-slow|backend-commit-slow|apply-slow|grpc-slow|heartbeat-failures|peer-rtt-high)",
	"etcd-(slow-read-index|log-slow-apply|log-late-heartbeat|log-expensive-unary)",
	"apiserver-(.*latency.*|watch-cache-lag)",
}, "|") + ")$")

// aboutLoad reports whether a problem can be true of any lab, whose machines share the host's CPUs and disk.
func aboutLoad(p matrix.Problem) bool { return loadChecks.MatchString(p.Check) }

func onlyLoad(r matrix.Report) bool {
	return len(r.Problems) > 0 && !slices.ContainsFunc(r.Problems, func(p matrix.Problem) bool { return !aboutLoad(p) })
}

// overloadPercent is the share of the last minute in which some task has waited, from which the host counts as overloaded.
const overloadPercent = 20

// isHostOverloaded asks the kernel, and not ktriage. Warnings about load are then no false alarms.
func isHostOverloaded(t *testing.T) bool {
	for _, resource := range []string{"cpu", "io"} {
		pressure, err := os.ReadFile("/proc/pressure/" + resource)
		must(t, err)
		var avg10, avg60 float64
		_, err = fmt.Sscanf(string(pressure), "some avg10=%f avg60=%f", &avg10, &avg60)
		must(t, err)
		if t.Logf("the host's tasks have waited for %s %.0f%% of the last minute", resource, avg60); avg60 >= overloadPercent {
			return true
		}
	}
	return false
}

// despiteLoad returns the flag with which doctor passes despite warnings about load. The report supplies the checks' IDs.
func despiteLoad(r matrix.Report) string {
	var ids []string
	for _, f := range r.Findings {
		if loadChecks.MatchString(f.Check) && !slices.Contains(ids, f.Check) {
			ids = append(ids, f.Check)
		}
	}
	return "--despite=" + strings.Join(ids, ",")
}
