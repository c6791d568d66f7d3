package integration

import (
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/render"
)

var programs = map[string]collectors.Component{
	"etcd": collectors.Etcd, "kube-apiserver": collectors.APIServer,
	"kube-scheduler": collectors.Scheduler, "kube-controller-manager": collectors.Controllers,
}

// A census is what the raw replies of a capture show, read without the collectors.
type census struct {
	pods      map[collectors.Component]map[string][]string // the texts by which a URL addresses each pod
	members   map[string]bool                              // etcd peer URLs
	endpoints map[string]bool
	answered  []string                      // URLs
	local     map[collectors.Component]bool // whether its loopback health check got a response
	refused   bool                          // by the kubeconfig's address
}

func takeCensus(t *testing.T, file string) census {
	t.Helper()
	f, err := os.Open(file)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	rec, err := capture.Open(f)
	if err != nil {
		t.Fatal(err)
	}
	c := census{
		pods: map[collectors.Component]map[string][]string{}, members: map[string]bool{}, endpoints: map[string]bool{},
		local: map[collectors.Component]bool{},
	}
	for r := range rec.All() {
		if r.Gap == nil {
			c.answered = append(append(c.answered, r.Request.URL), r.Request.Or...)
			if slices.Contains(r.Request.Or, "pass:companion") && strings.HasSuffix(r.Request.URL, "/member/list") {
				continue // a node's own view counts no instances, as in a run with --node
			}
			if err := c.read(r.Request.URL, r.Body); err != nil {
				t.Fatalf("%s: %v", r.Request.URL, err)
			}
		} else if strings.HasPrefix(r.Request.URL, "kube:/readyz") && strings.Contains(r.Gap.Detail, "connection refused") {
			c.refused = true
		}
	}
	return c
}

func (c *census) read(url string, body []byte) error {
	var doc struct {
		Items []struct {
			Metadata struct{ Name string }
			Spec     struct{ Containers []struct{ Name string } }
			Status   struct{ HostIP string }

			Endpoints []struct{ Addresses []string }
		}
		Members []struct{ PeerURLs []string }
	}
	var health []struct {
		Role   string
		Status int
	}
	var err error
	switch {
	case url == "host:/health":
		err = json.Unmarshal(body, &health)
	case strings.Contains(url, "/kube-system/pods?labelSelector"), strings.HasSuffix(url, "service-name%3Dkubernetes"),
		strings.HasSuffix(url, "/member/list"):
		err = json.Unmarshal(body, &doc)
	}
	for _, h := range health {
		c.local[programs[h.Role]] = c.local[programs[h.Role]] || h.Status != 0
	}
	for _, m := range doc.Members {
		c.members[m.PeerURLs[0]] = true
	}
	for _, item := range doc.Items {
		for _, e := range item.Endpoints {
			c.endpoints[e.Addresses[0]] = true
		}
		for _, container := range item.Spec.Containers {
			if of := programs[container.Name]; of != "" {
				if c.pods[of] == nil {
					c.pods[of] = map[string][]string{}
				}
				c.pods[of][item.Metadata.Name] = []string{"/" + item.Metadata.Name + ":"}
				if scheme := map[collectors.Component]string{collectors.Etcd: "etcd", collectors.APIServer: "apiserver"}[of]; scheme != "" {
					c.pods[of][item.Metadata.Name] = append(c.pods[of][item.Metadata.Name], scheme+"://"+item.Status.HostIP+":")
				}
			}
		}
	}
	return err
}

// instances returns how many processes the component has, or 0 if the run cannot know.
func (c census) instances(of collectors.Component, cluster report.Cluster) int {
	switch distribution := cluster.Distribution; {
	case cluster.Mode == "node", cluster.Mode == "managed": // a provider's endpoints are load balancers
		return 0
	case of == collectors.Etcd && distribution == "talos": // derived from kubeadm captures, whose etcd replies they keep
		return 0
	case of == collectors.Etcd:
		return max(len(c.pods[of]), len(c.members))
	case of == collectors.APIServer, distribution == "k3s", distribution == "microk8s":
		return max(len(c.pods[of]), len(c.endpoints))
	}
	return len(c.pods[of])
}

// silent returns how many of the component's pods gave no reply by any route.
func (c census) silent(of collectors.Component) (n int) {
	for _, ways := range c.pods[of] {
		if !slices.ContainsFunc(c.answered, func(url string) bool {
			return slices.ContainsFunc(ways, func(way string) bool { return strings.Contains(url, way) })
		}) {
			n++
		}
	}
	front := of == collectors.APIServer && slices.Contains(c.answered, "kube:/readyz?verbose")
	if n > 0 && (front || c.local[of]) { // one of them answered there
		n--
	}
	return n
}

func (c census) dead(of collectors.Component) bool {
	responds, probed := c.local[of]
	return probed && !responds || of == collectors.APIServer && c.refused
}

// TestStatusLinesAreTrue compares the status of each component with the raw replies of every capture.
func TestStatusLinesAreTrue(t *testing.T) {
	t.Parallel()
	for _, name := range recordings(t) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			file := recordingsDir + name + ".tar.gz"
			var r report.Report
			judgeRecording(t, file, &r)
			c := takeCensus(t, file)
			for program, of := range programs {
				checkCount(t, &r, c, of)
				checkStatus(t, &r, c, of, program)
			}
			checkIdentities(t, &r)
		})
	}
}

func checkCount(t *testing.T, r *report.Report, c census, of collectors.Component) {
	got, _ := r.ReachedOf(of)
	want := c.instances(of, r.Cluster)
	if got.Known != want {
		t.Errorf("%s: got %d instances, want %d", of, got.Known, want)
	}
	if most := max(0, want-c.silent(of)); got.Answered > most {
		t.Errorf("%s: %d respond, but only %d gave a reply", of, got.Answered, most)
	}
	if r.Status == checks.OK && got.Answered != want {
		t.Errorf("%s: %d of %d respond in a healthy cluster", of, got.Answered, want)
	}
}

func checkStatus(t *testing.T, r *report.Report, c census, of collectors.Component, program string) {
	status := checks.OutOfScope
	for _, s := range r.Components {
		if s.Component == of {
			status = s.Status
		}
	}
	if c.dead(of) && status != checks.Critical {
		t.Errorf("%s is dead, but its status is %s", of, status)
	}
	for _, f := range r.Findings {
		about := f.Target.Component == of || f.Target.String() == "host/"+program ||
			strings.HasPrefix(f.Target.String(), "pods/kube-system/"+program+"-")
		if about && (f.Status == checks.Critical && status != checks.Critical || f.Status.Bad() && !status.Bad()) {
			t.Errorf("%s is %s, but %s of %s is %s", of, status, f.Check, f.Target, f.Status)
		}
	}
}

// checkIdentities holds that logs are reported under the process that wrote them, once per check.
func checkIdentities(t *testing.T, r *report.Report) {
	notANode := regexp.MustCompile(`^(etcd|kubelet|kube-(apiserver|scheduler|controller-manager))$|restart`)
	seen := map[string]bool{}
	for _, f := range r.Findings {
		i := slices.IndexFunc(f.Evidence, func(e checks.Evidence) bool { return e.Fact == "logs.seen" && e.Field != "lines" })
		if i < 0 {
			continue
		}
		if f.Target.Name == "" || notANode.MatchString(f.Target.Name) {
			t.Errorf("%s has the target %s", f.Check, f.Target)
		}
		if key := fmt.Sprint(f.Check, f.Target); seen[key] {
			t.Errorf("%s is reported twice for %s", f.Check, f.Target)
		} else {
			seen[key] = true
		}
	}
}

func TestEveryFormatShowsADeadAPIServer(t *testing.T) {
	t.Parallel()
	var r report.Report
	judgeRecording(t, recordingsDir+"node/node-oom-killed.tar.gz", &r)
	for format, want := range map[string]string{
		"text":       `API server +down on cp-1`,
		"markdown":   `\| API server \|  \| \S+ down on cp-1 \|`,
		"html":       `<b>API server</b></td><td></td><td><span class="tally critical">down on cp-1`,
		"prometheus": `ktriage_component_status{component="apiserver",status="critical"} 1`,
	} {
		var out strings.Builder
		if err := render.Render(&out, format, &r, render.Options{}); err != nil {
			t.Fatal(err)
		}
		if !regexp.MustCompile(want).MatchString(out.String()) {
			t.Errorf("%s lacks %s", format, want)
		}
	}
}

func TestSuppressionsOfFormerTargetsStillMatch(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct{ capture, check, former, now string }{
		{"kubeadm/ip-changed", "log-listen-error", "cluster/etcd", "etcd/cp-1"},
		{"kubeadm/ip-changed", "kubelet-log-registration", "nodes/kubelet", "nodes/cp-1"},
		{"kubeadm/kubelet-stopped", "apiserver-log-kubelet", "nodes/kube-apiserver", "apiserver/cp-1"},
		{"kcm-wrong-port", "log-api-unreachable", "apiserver/cp-1", "controllers/cp-1"},
	} {
		config := t.TempDir() + "/ktriage.yaml"
		text := fmt.Sprintf("suppressions:\n- {check: %s, target: %s, reason: known, expires: never}\n", tt.check, tt.former)
		if err := os.WriteFile(config, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		_, out, errs := invoke("doctor", "--from", recordingsDir+tt.capture+".tar.gz", "--config", config, "-o", "json")
		var r report.Report
		if err := json.Unmarshal([]byte(out), &r); err != nil {
			t.Fatalf("%v: %s", err, errs)
		}
		var got []string
		for _, f := range r.Findings {
			if f.Status == checks.Suppressed && string(f.Check) == tt.check {
				got = append(got, f.Target.String())
			}
		}
		if !slices.Equal(got, []string{tt.now}) {
			t.Errorf("%s on %s suppresses %q, want %s", tt.check, tt.former, got, tt.now)
		}
	}
}
