package topology

import (
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"
)

// twoHosts makes the shell's new network namespace cp-2, and joins a second one to it. Nothing listens, so a connection
// that passes the firewall is refused.
const twoHosts = `set -e
iptables() { iptables-nft "$@"; }
coproc unshare --net sh -c 'echo; read x'
read -r <&"${COPROC[0]}"
peer() { nsenter --target "$COPROC_PID" --net "$@"; }
ip link add eth0 up type veth peer name eth0 netns "$COPROC_PID"
ip address add 10.0.0.2/24 dev eth0
peer sh -c 'ip link set eth0 up; ip address add 10.0.0.1/24 dev eth0; ip address add 10.0.0.66/24 dev eth0'
passes() {
	peer ip route replace 10.0.0.2 dev eth0 src "$1"
	peer timeout "$2" bash -c '</dev/tcp/10.0.0.2/2380' 2>&1 | grep -q refused
}
`

func TestFirewallRepairsWithIptables(t *testing.T) {
	if exec.Command("unshare", "--net", "sh", "-c", "ip link && iptables-nft -S").Run() != nil {
		t.Skip("needs root and iptables")
	}
	var wg sync.WaitGroup
	for rules := range firewalls {
		setup := twoHosts
		for rule := range strings.SplitSeq(rules, ";") {
			if chain := strings.Fields(rule)[1]; !strings.HasSuffix(chain, "PUT") {
				setup = "iptables-nft -N " + chain + " 2>/dev/null\n" + setup
			}
			setup += "iptables " + rule + "\n"
		}
		wg.Go(func() {
			t.Run(rules, func(t *testing.T) {
				run := func(script string) string {
					cmd := exec.Command("unshare", "--net", "bash", "-c", setup+script)
					cmd.Env = append(os.Environ(), "LC_ALL=C")
					out, err := cmd.CombinedOutput()
					if err != nil {
						t.Fatalf("%s: %v\n%s", script, err, out)
					}
					return string(out)
				}
				r := blockedPeer(t, run("passes 10.0.0.1 3 && exit 9\niptables-nft-save -c -t filter")).Remedies[0]
				got := run("before=$(iptables -S)\n" + r.Command + `
					passes 10.0.0.1 60 && echo peer
					passes 10.0.0.66 3 && echo stranger
					` + strings.TrimPrefix(string(r.Cost.Undo), "run ") + `
					[ "$before" = "$(iptables -S)" ] && echo undone`)
				if want := "peer\nundone\n"; got != want {
					t.Errorf("%s: got %q, want %q", r.Command, got, want)
				}
			})
		})
	}
	wg.Wait()
}
