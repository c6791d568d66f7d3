package cli

import (
	"bytes"
	"compress/gzip"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/internal/config/ownrules"
	"github.com/ktriage/ktriage/internal/parse/allowlist"
)

// A user's rule can read every exported field of a fact, so captures must keep all API fields that facts expose.
func TestCapturesKeepWhatOwnRulesCanRead(t *testing.T) {
	seen := map[reflect.Type]bool{}
	var visit func(fact string, x reflect.Type)
	visit = func(fact string, x reflect.Type) {
		if seen[x] {
			return
		}
		seen[x] = true
		switch x.Kind() {
		case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
			visit(fact, x.Elem())
		case reflect.Struct:
			for f := range x.Fields() {
				switch {
				case !f.IsExported():
				case allowlist.Keeps(x, f):
					visit(fact, f.Type)
				default:
					t.Errorf("%s exposes %s.%s, which captures drop", fact, x, f.Name)
				}
			}
		}
	}
	for _, f := range ownrules.KnownFacts().Facts {
		if ownrules.Open(f) {
			visit(f.Name(), f.Type())
		}
	}
}

func TestCaptureDropsUnlistedFields(t *testing.T) {
	const objects = `apiVersion: v1
kind: List
items:
- {apiVersion: v1, kind: Node, metadata: {name: node-a}}
- apiVersion: v1
  kind: Pod
  metadata:
    name: web
    namespace: shop
    annotations: {kubernetes.io/change-cause: kubectl set env DSN=CANARY}
  spec:
    containers:
    - {name: app, workingDir: /CANARY, livenessProbe: {httpGet: {path: "/?t=CANARY", port: 80}}}
    volumes:
    - {name: a, csi: {driver: inline.example.com, volumeAttributes: {k: CANARY}}}
    - {name: b, flexVolume: {driver: x, options: {k: CANARY}}}
    - {name: c, persistentVolumeClaim: {claimName: data}}
  status: {phase: Pending, conditions: [{type: PodScheduled, status: "False", reason: Unschedulable}]}
- apiVersion: storage.k8s.io/v1
  kind: StorageClass
  metadata: {name: fast}
  provisioner: disks.example.com
  parameters: {restuserkey: CANARY}
  mountOptions: [p=CANARY]
`
	file := filepath.Join(t.TempDir(), "capture.tar.gz")
	var out bytes.Buffer
	execute(t.Context(), Invocation{
		Args: []string{"ktriage", "capture", "--from", "-", "-o", file}, Stdin: strings.NewReader(objects),
		Stdout: &out, Stderr: &out, Getenv: func(string) string { return "" }, Now: time.Now,
	})
	archive, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err, &out)
	}
	gz, err := gzip.NewReader(bytes.NewReader(archive))
	if err != nil {
		t.Fatal(err)
	}
	content, err := io.ReadAll(gz)
	if err != nil {
		t.Fatal(err)
	}
	for text, want := range map[string]bool{"CANARY": false, "inline.example.com": true, "disks.example.com": true} {
		if got := bytes.Contains(content, []byte(text)); got != want {
			t.Errorf("capture contains %s: got %t, want %t", text, got, want)
		}
	}
}
