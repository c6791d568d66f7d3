// Package reports runs scripted faults and saves what ktriage says with only a kubeconfig, for a reader to grade.
// docs/measurements.md describes the files and the results.
package reports

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"

	"sigs.k8s.io/yaml"

	"github.com/ktriage/ktriage/lab/trial"
)

// Kind is the complaint with which an operator would run ktriage.
type Kind string

// Healthy is the kind of a busy cluster without a fault.
const Healthy Kind = "healthy"

var kinds = []Kind{"slowness", "pending", "controller", Healthy}

// ClusterType is the kubeadm lab, the plain process lab, or a distribution that the process lab emulates.
type ClusterType string

const (
	onKubeadm   ClusterType = "kubeadm"
	onProcesses ClusterType = "processes"
)

var clusterTypes = []ClusterType{onKubeadm, onProcesses, "eks", "gke", "aks", "k3s"}

var flagPattern = regexp.MustCompile(`^(etcd|kube-apiserver|kube-controller-manager|kube-scheduler):(\w[\w-]*)=(.*)$`)

// A Fault is the content of one YAML file.
type Fault struct {
	// ID is the file's name without its extension.
	ID      string      `json:"-"`
	Title   string      `json:"title"`
	Source  string      `json:"source"`
	Kind    Kind        `json:"kind"`
	Answer  string      `json:"answer"`
	Cluster ClusterType `json:"cluster"`
	Flags   []string    `json:"flags"`
	Proxy   bool        `json:"proxy"`
	// Wait is the least time from the end of Run to doctor, in seconds.
	Wait    int    `json:"wait"`
	Replace bool   `json:"replace"`
	Run     string `json:"run"`
	Check   string `json:"check"`
	Undo    string `json:"undo"`

	digest string
}

// Identity implements [trial.Fault].
func (f Fault) Identity() trial.Identity { return trial.Identity{ID: f.ID, Digest: f.digest} }

// setup is the same for faults that can share a cluster.
func (f Fault) setup() string { return fmt.Sprint(f.Cluster, f.Flags) }

// neutralName names the fault's results without giving it away.
func (f Fault) neutralName() string { return "report-" + trial.Digest([]byte(f.ID)) }

// ReadFaults reads a directory's files and groups them by cluster. It reports the mistakes of all files at once.
func ReadFaults(dir string) ([]Fault, error) {
	faults, err := trial.ReadFaults(dir, parseFault)
	slices.SortStableFunc(faults, func(a, b Fault) int { return cmp.Compare(a.setup(), b.setup()) })
	return faults, err
}

func parseFault(id trial.Identity, data []byte) (Fault, error) {
	f := Fault{ID: id.ID, Wait: 45, digest: id.Digest}
	if err := yaml.UnmarshalStrict(data, &f); err != nil {
		return f, err
	}
	return f, f.validate()
}

func (f Fault) validate() error {
	switch {
	case f.Title == "" || f.Run == "" || f.Check == "":
		return errors.New("title, run and check are required")
	case !slices.Contains(kinds, f.Kind):
		return fmt.Errorf("kind must be one of %v", kinds)
	case !slices.Contains(clusterTypes, f.Cluster):
		return fmt.Errorf("cluster must be one of %v", clusterTypes)
	case f.Kind != Healthy && (f.Answer == "" || f.Source == ""):
		return errors.New("a fault needs an answer and a source")
	case f.Cluster == onKubeadm && len(f.Flags) > 0:
		return errors.New("flags cannot be used on kubeadm: edit the manifest in run")
	case f.Wait < 0 || f.Wait > 600:
		return errors.New("wait must be between 0 and 600 seconds")
	}
	for _, flag := range f.Flags {
		if !flagPattern.MatchString(flag) {
			return fmt.Errorf("flag %q must have the form kube-scheduler:kube-api-qps=5", flag)
		}
	}
	for field, script := range map[string]string{"run": f.Run, "check": f.Check, "undo": f.Undo} {
		if err := trial.CheckSyntax(script); err != nil {
			return fmt.Errorf("%s: %w", field, err)
		}
	}
	return nil
}
