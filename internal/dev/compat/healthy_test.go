package compat

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/publish/deliver"
)

// remembering has the releases that recorded a healthy run. The webhook gate was created after that run.
var remembering = onClusters[3:]

func TestHealthyRecordInTheStateDirectory(t *testing.T) {
	eachOf(t, remembering, testHealthyRecordInTheStateDirectory)
}

func testHealthyRecordInTheStateDirectory(t *testing.T, r release) {
	home := t.TempDir()
	if err := os.CopyFS(home+"/ktriage", os.DirFS(r.file("state"))); err != nil {
		t.Fatal(err)
	}
	files, _ := filepath.Glob(home + "/ktriage/healthy/*.json")
	text := read(t, files[0])
	record, err := healthy.Decode([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	wantWhole(t, text, encode(t, record))

	// The file is named after the API server's address. A proxy keeps the test's requests away from that.
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusBadGateway) }))
	defer proxy.Close()
	config := kubeconfig(t, map[string]any{
		"server": r.server, "proxy-url": proxy.URL, "certificate-authority-data": []byte(read(t, r.file("ca.crt"))),
	})
	later := machine{variables: map[string]string{"XDG_STATE_HOME": home}, ahead: time.Until(record.At.Add(time.Hour))}
	got := decode[report.Report](t, later.ktriage(t, 3, "doctor", "--kubeconfig", config, "--node=false",
		"--only", "function-read", "--window", "1s", "-o", "json")).LastHealthy
	if got == nil || !got.At.Equal(record.At) {
		t.Errorf("got %#v, want a comparison with the run of %s", got, record.At)
	}
}

func TestHealthyRecordInACapture(t *testing.T) {
	eachOf(t, releases[3:6], testHealthyRecordInACapture)
}

func testHealthyRecordInACapture(t *testing.T, r release) {
	want := decode[report.Report](t, read(t, r.reportDirectory(t)+"/latest.json")).LastHealthy
	got := decode[report.Report](t, ktriage(t, 2, "doctor", "--from", r.file("capture.tar.gz"), "-o", "json")).LastHealthy
	if len(want.Changes) == 0 || got == nil || !slices.Equal(got.Changes, want.Changes) {
		t.Errorf("got %#v, want %#v", got, want)
	}
}

func TestHealthyRecordInAConfigMap(t *testing.T) {
	eachOf(t, remembering, testHealthyRecordInAConfigMap)
}

func testHealthyRecordInAConfigMap(t *testing.T, r release) {
	m := decode[corev1.ConfigMap](t, read(t, r.file("configmap.json")))
	stored, err := deliver.Kept(&m)
	if err != nil {
		t.Fatal(err)
	}
	if record := stored.Kept(); record == nil || record.Setup.Find("PriorityClass", "batch", "").Values["value"] != "100" {
		t.Errorf("got %+v, want a record with the PriorityClass batch", record)
	}
}
