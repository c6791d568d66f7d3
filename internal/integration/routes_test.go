package integration

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"
)

// TestRoutes replays network faults on three kubeadm nodes, from one viewpoint or several.
func TestRoutes(t *testing.T) {
	t.Parallel()
	for captures, want := range map[string]struct{ says, command string }{
		"peer-port-cp-3": {
			`rule blocks port 2380 .* from cp-3 to cp-1 and cp-2.* isolated`,
			`iptables -w -I OUTPUT 1 -d 10.88.0.11,10.88.0.12 -p tcp --dport 2380 -j ACCEPT && iptables -w -I INPUT 1 -s 10.88.0.11,10.88.0.12 -p tcp --dport 2380 -j ACCEPT`,
		},
		"mtu-cp-2":          {`large packets are lost from cp-2.* path MTU`, `ping -c 3 -W 1 -M do -s 1472 10.88.0.1`},
		"mtu-cp-2 mtu-cp-3": {`large packets are lost between cp-2 and.* path MTU`, `ping -c 3 -W 1 -M do -s 1472 10.88.0.1`},
		"lb-dead-cp-1":      {`load balancer .* is down.* cp-1, cp-2 and cp-3 answer directly`, `https://10.88.0.1:6443/readyz`},
	} {
		t.Run(captures, func(t *testing.T) {
			args := []string{"doctor", "-o", "json"}
			for _, name := range strings.Fields(captures) {
				args = append(args, "--from", "testdata/routes/"+name+".tar.gz")
			}
			_, out, errs := invoke(args...)
			var r struct {
				Problems []struct {
					Summary string
					Steps   []struct{ Command string }
				}
			}
			if err := json.Unmarshal([]byte(out), &r); err != nil || len(r.Problems) == 0 {
				t.Fatalf("no problem: %v\n%s", err, errs)
			}
			first, commands := r.Problems[0], ""
			for _, s := range first.Steps {
				commands += s.Command + "\n"
			}
			if !regexp.MustCompile(want.says).MatchString(first.Summary) || !strings.Contains(commands, want.command) {
				t.Errorf("got %s\n%swant %+v", first.Summary, commands, want)
			}
		})
	}
}
