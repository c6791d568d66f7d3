package generate

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/lab/kubeadm"
)

// A Build is a ktriage binary.
type Build struct {
	// Name is for the table, and ID is a digest of the file.
	Name, ID string
	binary   []byte
}

// ReadBuild reads NAME=FILE or FILE.
func ReadBuild(arg string) (Build, error) {
	name, file, named := strings.Cut(arg, "=")
	if !named {
		name, file = filepath.Base(arg), arg
	}
	binary, err := os.ReadFile(file)
	if err != nil {
		return Build{}, fmt.Errorf("read the ktriage to grade: %w", err)
	}
	return Build{Name: name, ID: BuildID(binary), binary: binary}, nil
}

// BuildID is the digest under which a binary's results are kept.
func BuildID(binary []byte) string { return fmt.Sprintf("%.6x", sha256.Sum256(binary)) }

// A Series is a seed on a shape of cluster. Its trials can be compared between builds.
type Series struct {
	Seed   Seed           `json:"seed"`
	Nodes  int            `json:"nodes"`
	Layout kubeadm.Layout `json:"layout,omitempty"`
	// Chronic is set if the cluster has trouble that stays.
	Chronic bool `json:"chronic,omitempty"`
	// ThroughFix is set if ktriage fix makes the changes, and is graded in the place of doctor.
	ThroughFix bool `json:"throughFix,omitempty"`
	// Repairs is set if the first repair that doctor prints is pasted, and graded in the place of the diagnosis.
	Repairs bool `json:"repairs,omitempty"`
	// Scripted names the directory of scripted faults that take the place of the seed's changes.
	Scripted string `json:"scripted,omitempty"`
}

// dir holds the series' results, reports and captures.
func (s Series) dir(root string) string {
	name := fmt.Sprintf("seed-%d-nodes-%d", s.Seed, s.Nodes)
	if s.Scripted != "" {
		name = fmt.Sprintf("%s-nodes-%d", fileName(s.Scripted), s.Nodes)
	}
	if s.Layout != kubeadm.Stacked {
		name += "-" + s.Layout.String()
	}
	if s.Chronic {
		name += "-chronic"
	}
	if s.ThroughFix {
		name += "-fix"
	}
	if s.Repairs {
		name += "-repairs"
	}
	return filepath.Join(root, name)
}

// A Trial is one change, with what it broke and what one build said.
type Trial struct {
	Label
	Verdict
	// Transient is set if probes failed at first and none failed twice. Such a trial is neither breaking nor harmless.
	Transient bool            `json:"transient,omitempty"`
	Answers   map[Mode]Answer `json:"answers"`
	// Edit is set in a series that goes through ktriage fix.
	Edit *EditResult `json:"edit,omitempty"`
	// Repairs has a result for each of [repairModes] in a series of repairs, if the change is breaking.
	Repairs map[Mode]Repair `json:"repairs,omitempty"`
	// Seconds includes the recovery.
	Seconds int `json:"seconds"`
}

// Results are the trials of one build in one series.
type Results struct {
	Series
	Build  string  `json:"build"`
	Name   string  `json:"name"`
	Trials []Trial `json:"trials"`
}

func (r *Results) file(root string) string { return filepath.Join(r.dir(root), r.Build+".json") }

// Load reads the results so far. There need not be any.
func Load(root string, s Series, b Build) (*Results, error) {
	r := &Results{Series: s, Build: b.ID}
	if err := r.read(r.file(root)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	r.Name = b.Name
	return r, nil
}

func (r *Results) read(file string) error {
	data, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(data, r); err != nil {
		return fmt.Errorf("read %s: %w", file, err)
	}
	return nil
}

func (r *Results) index(id string) int {
	return slices.IndexFunc(r.Trials, func(t Trial) bool { return t.ID == id })
}

// add saves a trial, in the place of an earlier one of the same change. The file is never left half written.
func (r *Results) add(root string, t Trial) error {
	if i := r.index(t.ID); i >= 0 {
		r.Trials[i] = t
	} else {
		r.Trials = append(r.Trials, t)
	}
	data, err := json.MarshalIndent(r, "", "  ")
	if err != nil {
		return err
	}
	file := r.file(root)
	if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o755), os.WriteFile(file+".new", append(data, '\n'), 0o644)); err != nil {
		return err
	}
	return os.Rename(file+".new", file)
}

// knownHarmless lists the changes that broke nothing in the series' runs of any build.
func knownHarmless(root string, s Series) (map[string]bool, error) {
	files, err := fs.Glob(os.DirFS(s.dir(root)), "*.json")
	harmless := map[string]bool{}
	for _, file := range files {
		var r Results
		err = errors.Join(err, r.read(filepath.Join(s.dir(root), file)))
		for _, t := range r.Trials {
			if !t.Breaking() && !t.Transient {
				harmless[t.ID] = true
			}
		}
	}
	return harmless, err
}
