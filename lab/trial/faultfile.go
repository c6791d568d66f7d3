package trial

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// ReadFaults parses the YAML files of a directory in the order of their names. A fault's ID is the name of its file
// without the extension. The error has the mistakes of all files.
func ReadFaults[F any](dir string, parse func(id Identity, data []byte) (F, error)) ([]F, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	var faults []F
	var errs []error
	seen := map[string]bool{}
	for _, entry := range entries {
		extension := filepath.Ext(entry.Name())
		if extension != ".yaml" && extension != ".yml" {
			continue
		}
		file := filepath.Join(dir, entry.Name())
		data, err := os.ReadFile(file)
		if err != nil {
			return nil, err
		}
		id := Identity{ID: strings.TrimSuffix(entry.Name(), extension), Digest: Digest(data)}
		fault, err := parse(id, data)
		if err == nil && seen[id.ID] {
			err = errors.New("another file has the same name")
		}
		if err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", file, err))
		}
		seen[id.ID] = true
		faults = append(faults, fault)
	}
	if len(faults) == 0 {
		return nil, fmt.Errorf("%s has no .yaml file", dir)
	}
	return faults, errors.Join(errs...)
}

// CheckSyntax parses a bash script without running it.
func CheckSyntax(script string) error {
	cmd := exec.Command("bash", "-n")
	cmd.Stdin = strings.NewReader(script)
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%w: %s", err, bytes.TrimSpace(out))
	}
	return nil
}
