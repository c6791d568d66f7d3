package setup

import (
	"cmp"
	"fmt"
	"maps"
	"net"
	"regexp"
	"slices"
	"strings"
	"time"

	"sigs.k8s.io/yaml"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/internal/clock"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/kubeadm"
	"github.com/ktriage/ktriage/internal/analysis/defaults"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/edit/field"
	model "github.com/ktriage/ktriage/internal/model/setup"
)

// A file is one key of an add-on's ConfigMap.
type file struct {
	*addon
	key, text string
	stored    kubeadm.Config
	recorded  string // the text in the last healthy run, if that is known
}

func (a *addon) config() {
	c, gap := checks.Of(a.p, defaults.Configs, collectors.Target{Component: collectors.Cluster, Name: a.name})
	if gap != nil {
		if gap.Reason != collectors.Absent { // which references has reported
			notCompared(a.p, "configmap/"+a.name, gap)
		}
		return
	}
	first := len(a.found)
	stored, _ := checks.One(a.p, kubeadm.Stored)
	read := func(key string, compare func(file)) {
		f := file{a, key, c.Files[key], stored, a.history.RecordedFile("kube-system/"+a.name, key)}
		if strings.TrimSpace(f.text) == "" {
			f.differs(key, isMissing)
		} else {
			compare(f)
		}
	}
	if a.name == "coredns" {
		read("Corefile", file.corefile)
	} else {
		read("config.conf", file.proxySettings)
		read("kubeconfig.conf", file.proxyServer)
	}
	a.dropStaleDefaults(a.found[first:])
	a.repairFiles(a.found[first:], c.Files)
	if len(a.found) == first {
		a.touched()
	}
}

// dropStaleDefaults removes the fixes that would give kubeadm's value to a setting which the last healthy run had customized.
// The record lacks the text of a file that has a comment or an unknown plugin.
func (a *addon) dropStaleDefaults(all []*difference) {
	if a.history.Record == nil {
		return
	}
	for _, d := range all {
		d.identify()
		part := a.history.Record.Setup.Find(d.ref.Kind, recordedName(d.ref), "")
		wasCustomized := part != nil && part.Customized[d.Setting] != ""
		if wasCustomized && d.mayBeDeliberate() && !d.fix.isRecorded {
			d.fix = fileFix{}
		}
	}
}

// recentEdit is how long an edit of unknown content is reported (heuristic).
const recentEdit = time.Hour

// touched records a recent edit of a ConfigMap in which no difference was found.
func (a *addon) touched() {
	r := defaults.InSystem("ConfigMap", a.name)
	e := difference{object: a.have.Get(r)}.lastWrite()
	if e.Time == nil || e.Manager == "kubeadm" || clock.Server(a.p).Sub(e.Time.Time) > recentEdit {
		return
	}
	if e.Time.Sub(a.have.Get(r).GetCreationTimestamp().Time) <= time.Second {
		return // it was installed, not edited
	}
	d := a.differs(r, "", "was edited, but ktriage cannot tell what changed")
	d.Needed, d.Edit, d.Source = false, model.Touched, ""
	d.repair = []checks.Remedy{{
		Title: "read ConfigMap kube-system/" + a.name, Command: "kubectl -n kube-system get configmap " + a.name + " -o yaml", Risk: checks.ReadOnly,
	}}
	d.repair = append(d.repair, a.correctByHand(d)...)
}

// describe turns what is said of the file, such as "lacks the plugin", into what is said of its ConfigMap.
func (f file) describe(text string) string {
	if text == isMissing {
		return "has no " + f.key + ", or an empty one"
	}
	if content, ok := strings.CutPrefix(text, "has "); ok {
		return "has a " + f.key + " with " + content
	}
	return "has a " + f.key + " that " + text
}

const isMissing = "is missing or empty"

// differs records a difference. The caller sets its fix, if it knows one.
func (f file) differs(field, format string, args ...any) *difference {
	text := fmt.Sprintf(format, args...)
	d := f.addon.differs(defaults.InSystem("ConfigMap", f.name), field, "%s", f.describe(text))
	d.File, d.stored = f.key, "key "+f.key+" "+text
	return d
}

// set returns the fix that gives a field of a YAML file a value.
func (f file) set(path, name, value string) fileFix {
	return fileFix{change: change(edit.SetInFile, f.key+":"+path, value), title: "set " + name + " to " + value}
}

// setAsRecorded returns the fix that gives a field of a YAML file its value of the last healthy run. That is the zero fix if
// the value is the same. It returns false if the record has none.
func (f file) setAsRecorded(path, name string, present any) (fileFix, bool) {
	var doc any
	at, err := field.Parse(path)
	if err != nil || yaml.Unmarshal([]byte(f.recorded), &doc) != nil {
		return fileFix{}, false
	}
	value, err := at.Get(doc)
	if err != nil || value == nil {
		return fileFix{}, false
	}
	if asJSON(value) == asJSON(present) {
		return fileFix{}, true
	}
	title := "set " + name + " to " + asJSON(value)
	return fileFix{change: change(edit.SetInFile, f.key+":"+path, value), title: title, isRecorded: true}, true
}

// proxySettings compares with kubeadm's componentconfigs/kubeproxy.go, which leaves all but a few settings at their zero value.
func (f file) proxySettings() {
	var doc map[string]any
	if err := yaml.Unmarshal([]byte(f.text), &doc); err != nil {
		f.differs(f.key, "is not valid: %v", err)
		return
	}
	good := map[string][]string{
		"apiVersion": {"kubeproxy.config.k8s.io/v1alpha1"}, "kind": {"KubeProxyConfiguration"}, "bindAddress": {"0.0.0.0", "::"},
		"clientConnection.kubeconfig": {"/var/lib/kube-proxy/kubeconfig.conf"}, "mode": {"", "iptables"},
	}
	if subnet := f.stored.Networking.PodSubnet; subnet != "" {
		good["clusterCIDR"] = []string{subnet}
	}
	var walk func(prefix string, m map[string]any)
	walk = func(prefix string, m map[string]any) {
		for _, key := range slices.Sorted(maps.Keys(m)) {
			path, value := prefix+key, m[key]
			if inner, ok := value.(map[string]any); ok {
				walk(path+".", inner)
				continue
			}
			text, want := fmt.Sprint(value), good[path]
			zero := model.IsZero(text)
			if slices.Contains(want, text) || want == nil && (zero || path == "clusterCIDR" && !f.stored.Known) {
				continue
			}
			whereas := ", which kubeadm leaves unset"
			fix := fileFix{change: edit.Change{Op: edit.RemoveInFile, Name: f.key + ":" + path}, title: "remove " + path}
			if want != nil && want[0] != "" {
				whereas, fix = f.whereas(asJSON(want[0])), f.set(path, path, want[0])
			}
			if recorded, ok := f.setAsRecorded(path, path, value); ok {
				fix = recorded
			}
			d := f.differs(path, "has %s: %s%s", path, asJSON(value), whereas).withValues(cmp.Or(want...), text)
			d.fix = fix
			if d.Needed = false; !zero {
				d.Words = [][]string{{key, text}}
			}
		}
	}
	walk("", doc)
}

var serverLine = regexp.MustCompile(`(?m)^\s*server: *["']?([^\s"']+)`)

// proxyServer accepts the controlPlaneEndpoint and the address of any API server.
func (f file) proxyServer() {
	var known []string
	port := "6443"
	all, _ := checks.One(f.p, cluster.Instances)
	for _, i := range all {
		if i.Role == cluster.RoleAPIServer {
			port = i.Flag("secure-port", port)
			known = append(known, "https://"+net.JoinHostPort(i.Flag("advertise-address", i.HostIP), port))
		}
	}
	if endpoint := f.stored.ControlPlaneEndpoint; endpoint != "" {
		if _, _, err := net.SplitHostPort(endpoint); err != nil {
			endpoint = net.JoinHostPort(strings.Trim(endpoint, "[]"), port)
		}
		known = slices.Insert(known, 0, "https://"+endpoint)
	}
	switch m := serverLine.FindStringSubmatch(f.text); {
	case m == nil:
		f.differs("server", "names no server")
	case f.stored.Known && len(known) > 0 && !slices.Contains(known, m[1]):
		d := f.differs("server", "has the server %s%s", m[1], f.whereas(known[0])).withValues(known[0], m[1])
		const path = "clusters[0].cluster.server"
		d.fix = f.set(path, "the server", known[0])
		// An edit of kubeadm's configuration may have moved the endpoint since the last healthy run.
		isReconfigured := slices.ContainsFunc(f.history.Changes, func(c healthy.Change) bool { return c.Name == "kube-system/kubeadm-config" })
		if recorded, ok := f.setAsRecorded(path, "the server", m[1]); ok && !isReconfigured {
			d.fix = recorded
		}
		d.isUnresolved = true
		d.Needed, d.Words = false, [][]string{{strings.TrimPrefix(m[1], "https://")}}
	}
}
