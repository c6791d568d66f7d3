package main

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/lab/cluster"
	"github.com/ktriage/ktriage/lab/faults"
	"github.com/ktriage/ktriage/lab/matrix"
)

// demoCommands between them make every request that a command can replay. The first gives the diagnosis.
var demoCommands = []string{"doctor --window 30s", "load", "etcd top", "etcd perf"}

// demo slows the disks of the running lab, records it with each of the demoCommands, and joins their captures.
func demo(ctx context.Context, args []string) error {
	if len(args) != 1 || os.Getenv("KTRIAGE_BIN") == "" {
		return fmt.Errorf("%w: demo takes the file to write, and needs KTRIAGE_BIN", errUsage)
	}
	lab, err := cluster.Open(cluster.DefaultDir())
	if err != nil {
		return err
	}
	if err := faults.Inject(ctx, lab, faults.Demo()); err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "ktriage-demo-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	joined := joinedCapture{sourceOf: map[string]string{}}
	for i, command := range demoCommands {
		file := filepath.Join(dir, fmt.Sprint(i, ".tar.gz"))
		flags := []string{"--record", file, "--kubeconfig", lab.Options.Kubeconfig()}
		out, exit := exec.CommandContext(ctx, os.Getenv("KTRIAGE_BIN"), slices.Concat(strings.Fields(command), flags, matrix.EtcdFlags(lab))...).CombinedOutput()
		if err := joined.add(file); err != nil { // the exit code is a status otherwise
			return fmt.Errorf("ktriage %s: %w: %s", command, errors.Join(exit, err), out)
		}
	}
	return joined.write(args[0])
}

type archivedFile struct {
	name    string
	content []byte
}

// A joinedCapture has each request from the first capture that made it, and the description of the first capture.
type joinedCapture struct {
	requests []archivedFile
	meta     archivedFile
	sourceOf map[string]string // the capture, by request
}

func (j *joinedCapture) add(file string) error {
	zipped, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	unzipped, err := gzip.NewReader(bytes.NewReader(zipped))
	if err != nil {
		return err
	}
	archive, record := tar.NewReader(unzipped), ""
	for {
		header, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		content, err := io.ReadAll(archive)
		if err != nil {
			return err
		}
		if path.Dir(header.Name) != "requests" {
			if j.meta.name == "" {
				j.meta = archivedFile{header.Name, content}
			}
			continue
		}
		if path.Ext(header.Name) == ".json" { // its body follows
			if record, err = j.nameRecord(file, content); err != nil {
				return err
			}
		}
		if record != "" {
			j.requests = append(j.requests, archivedFile{record + path.Ext(header.Name), content})
		}
	}
}

// nameRecord returns the name of a request's files, or "" if an earlier capture has that request.
func (j *joinedCapture) nameRecord(file string, header []byte) (string, error) {
	var request struct{ Verb, URL, Or, Sample any }
	if err := json.Unmarshal(header, &request); err != nil {
		return "", err
	}
	key := fmt.Sprint(request)
	if source, ok := j.sourceOf[key]; ok && source != file {
		return "", nil
	}
	j.sourceOf[key] = file
	return fmt.Sprintf("requests/%05d", len(j.requests)+1), nil
}

func (j *joinedCapture) write(file string) error {
	var out bytes.Buffer
	zipped := gzip.NewWriter(&out)
	archive := tar.NewWriter(zipped)
	for _, f := range append(j.requests, j.meta) {
		if err := archive.WriteHeader(&tar.Header{Name: f.name, Mode: 0o600, Size: int64(len(f.content))}); err != nil {
			return err
		}
		if _, err := archive.Write(f.content); err != nil {
			return err
		}
	}
	if err := errors.Join(archive.Close(), zipped.Close()); err != nil {
		return err
	}
	return os.WriteFile(file, out.Bytes(), 0o644)
}
