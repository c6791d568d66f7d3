package slow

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
	"path"
	"slices"
	"strings"
)

const healthyName = "healthy"

// diagnose saves the default report of doctor --ssh as NAME-ssh.txt, its capture as NAME-ssh.tar.gz, and the part of
// that which needed only a kubeconfig as NAME-plain.tar.gz. One run loads the cluster less than two.
func (b *Bench) diagnose(ctx context.Context, name string) error {
	const capture = "slow.tar.gz"
	if err := os.RemoveAll(b.lab.Shared(capture)); err != nil {
		return err
	}
	out, err := b.lab.Workstation.Ktriage(ctx, "doctor", "--ssh", "--record", "/shared/"+capture)
	if err != nil {
		return err
	}
	whole, err := os.ReadFile(b.lab.Shared(capture))
	if err != nil {
		return fmt.Errorf("doctor exited with %d: %s: %w", out.Exit, out.Stderr, err)
	}
	plain, err := withoutNodes(whole)
	return errors.Join(err, os.WriteFile(name+"-ssh.txt", []byte(out.Stdout), 0o644),
		os.WriteFile(name+"-ssh.tar.gz", whole, 0o644), os.WriteFile(name+"-plain.tar.gz", plain, 0o644))
}

// withoutNodes returns a capture without what was collected on the nodes.
func withoutNodes(capture []byte) ([]byte, error) {
	unzipped, err := gzip.NewReader(bytes.NewReader(capture))
	if err != nil {
		return nil, err
	}
	var out bytes.Buffer
	zipped := gzip.NewWriter(&out)
	from, to, dropped := tar.NewReader(unzipped), tar.NewWriter(zipped), ""
	for {
		header, err := from.Next()
		if errors.Is(err, io.EOF) {
			err = errors.Join(to.Close(), zipped.Close())
			return out.Bytes(), err
		} else if err != nil {
			return nil, err
		}
		content, err := io.ReadAll(from)
		if err != nil {
			return nil, err
		}
		record := strings.TrimSuffix(header.Name, path.Ext(header.Name))
		if path.Dir(header.Name) != "requests" {
			if content, err = withoutNodeList(content); err != nil {
				return nil, err
			}
		} else if path.Ext(header.Name) == ".json" && isOfNode(content) {
			dropped = record // its body follows
		}
		if record == dropped {
			continue
		}
		header.Size = int64(len(content))
		if err := to.WriteHeader(header); err != nil {
			return nil, err
		}
		if _, err := to.Write(content); err != nil {
			return nil, err
		}
	}
}

func isOfNode(request []byte) bool {
	var r struct{ Or []string }
	return json.Unmarshal(request, &r) == nil && slices.ContainsFunc(r.Or, func(tag string) bool { return strings.HasPrefix(tag, "node:") })
}

func withoutNodeList(meta []byte) ([]byte, error) {
	var fields map[string]json.RawMessage
	if err := json.Unmarshal(meta, &fields); err != nil {
		return nil, err
	}
	delete(fields, "nodes")
	return json.Marshal(fields)
}
