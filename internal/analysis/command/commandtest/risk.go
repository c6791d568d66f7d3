package commandtest

import (
	"regexp"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

var risks = []checks.Risk{checks.ReadOnly, checks.Safe, checks.Disruptive, checks.Dangerous}

func calls(patterns ...string) func() *regexp.Regexp {
	return lazyregexp.New(`^(?:` + strings.Join(patterns, "|") + `) `)
}

// rules give the lowest label that a call may carry; the first match counts. A call that none matches is
// disruptive, so a new program has to be reviewed and listed before it can be called read-only or safe.
var rules = []struct {
	risk  checks.Risk
	calls func() *regexp.Regexp
}{
	{checks.Safe, calls(`rm -r /root/etcd-current`)}, // the same command line has just created it
	{checks.Dangerous, calls(
		`etcd[cu]tl (member remove|snapshot restore|del)`, `rm`, `kubeadm reset`, `k0s restore`, `cluster-restore.sh`, `ktriage fix etcd-restore`,
		`.* --(cluster-reset|force-new-cluster|recover-from\S*)`, `kubectl taint .*out-of-service\S*`,
	)},
	{checks.Disruptive, calls(
		`journalctl .*--(vacuum|rotate)\S*`, `find .*-(delete|exec)`, `sed (.* )?-i\S*`, `curl .*(-X|-d|--data)\S*`,
		`dmesg .*-[cC]`, `ip .*(add|del|delete|set|flush)`, `ktriage etcd perf .*--load\S*`, `(date|ss) .*(--set|-K)`,
	)},
	{checks.ReadOnly, calls(`ktriage fix undo --list`)},
	{checks.Safe, calls(
		`sysctl (.* )?(-w|-p|--system|\S+=\S*)`, `cp`, `mkdir`, `ionice`, `cpupower`, `modprobe`, `p?kill -CONT`,
		`systemctl (start|enable)`, `ktriage (fix etcd-snapshot|capture)`, `kubeadm (upgrade plan|token create)`,
		`crictl pull`, `talosctl etcd snapshot`, `(k3s|rke2) etcd-snapshot save`, `ktriage (fix .*--dry-run|etcd restore-runbook)`,
		`kubectl patch .*--dry-run=server`, // it stores nothing, but calls admission webhooks
	)},
	{checks.ReadOnly, calls(
		`awk|base64|cat|cmp|cut|diff|echo|grep|head|jq|sed|sha256sum|sleep|sort|tail|tr|uniq|wc|true|test|dirname`,
		`date|df|dmesg|du|find|findmnt|free|ls|lsblk|lsmod|lsof|namei|pgrep|ps|smartctl|stat|sysctl|uname|uptime|nproc`,
		`iostat|iotop|pidstat|top|vmstat|journalctl|curl|dig|getent|nslookup|ip|ping|ss|nc|swapon --show|tc -s qdisc show|iptables-save|nft list|kill \$!`,
		`chronyc (tracking|sources)`, `timedatectl (status|timesync-status)`, `systemctl (status|cat|show|is-active)`,
		`openssl (x509|s_client|verify)`, `\S+ (--version|version)`, `(k3s )?crictl (ps|pods|logs|info|inspect|images)`,
		`kubectl (get|describe|logs|top|events|explain|api-resources|cluster-info|port-forward|rollout status)`,
		`kubectl (auth (can-i|whoami)|config (view|get-contexts|current-context))`,
		`ktriage (doctor|explain|checks|certs|load|pending|vitals|permissions|etcd (status|top|perf))`,
		`etcd[cu]tl (endpoint|member list|alarm list|get|snapshot status)`,
		`kubeadm (certs check-expiration|token list|config images list)`,
		`talosctl (logs|containers|processes|etcd status|etcd alarm list)`, `minikube logs --problems`, `aws logs tail`, `gcloud logging read`, `az monitor log-analytics query`,
	)},
	{checks.ReadOnly, lazyregexp.New(`^(talosctl service \S+|hostname) $`)},
}

// leastRisk classifies a call by the program that it finally runs.
func leastRisk(args []string) checks.Risk {
	program, rest := args[0], args[1:]
	if program == "etcdctl.sh" { // kubespray's wrapper adds the certificates
		program = "etcdctl"
	}
	if slices.Contains([]string{"kubectl", "etcdctl", "crictl", "talosctl", "xargs"}, program) {
		for len(rest) > 1 && strings.HasPrefix(rest[0], "-") {
			if program != "xargs" && !strings.Contains(rest[0], "=") {
				rest = rest[1:] // the flag's value
			}
			rest = rest[1:]
		}
	}
	call := strings.Join(append([]string{program}, rest...), " ") + " "
	var inner []string
	switch {
	case program == "xargs" || program == "sudo":
		inner = rest
	case program == "timeout" && len(rest) > 1:
		inner = rest[1:]
	case strings.HasPrefix(call, "crictl exec ") && len(rest) > 2:
		inner = rest[2:]
	case strings.HasPrefix(call, "kubectl exec "):
		inner = rest[slices.Index(rest, "--")+1:]
	}
	if len(inner) > 0 {
		return leastRisk(inner)
	}
	for _, r := range rules {
		if r.calls().MatchString(call) {
			return r.risk
		}
	}
	return checks.Disruptive
}
