package integration

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/internal/dev/tier"
)

// TestOlderServers makes of the recording of a healthy cluster those of older ones:
// without the API groups, fields and metrics that came later, and with the metrics
// that they had in their place. Nothing may be found there, and nothing may be
// unknown for want of what such a server does not have.
func TestOlderServers(t *testing.T) {
	t.Parallel()
	history := tier.Corpus(t, "metrics-history")
	kubernetes, etcd := lifetimes(t, filepath.Join(history, "apiserver-metric-history.txt")), lifetimes(t, filepath.Join(history, "etcd-metric-history.txt"))
	if len(kubernetes) == 0 {
		t.Fatalf("%s is not there", history)
	}
	var newest struct{ Totals map[string]int }
	if err := judged("testdata/recordings/single-node.tar.gz", &newest); err != nil {
		t.Fatal(err)
	}
	for _, v := range []struct{ minor, etcd int }{{24, 4}, {25, 4}, {26, 5}, {27, 5}, {28, 5}, {29, 5}, {30, 5}, {31, 5}, {32, 5}, {33, 5}, {34, 6}, {35, 6}, {36, 6}} {
		t.Run(fmt.Sprintf("1.%d with etcd 3.%d", v.minor, v.etcd), func(t *testing.T) {
			t.Parallel()
			older := func(head map[string]any, body []byte) []byte {
				url, _ := head["url"].(string)
				for group, since := range groups {
					if v.minor < since && strings.HasPrefix(url, "kube:/apis/"+group) {
						head["gap"] = map[string]any{"reason": "absent", "detail": url + ": HTTP 404 Not Found: the server could not find the requested resource"}
						return nil
					}
				}
				text := strings.NewReplacer("v1.37.2", fmt.Sprintf("v1.%d.0", v.minor), `"minor": "37"`, fmt.Sprintf(`"minor": "%d"`, v.minor), "3.7.3", fmt.Sprintf("3.%d.30", v.etcd), `cluster_version="3.7"`, fmt.Sprintf(`cluster_version="3.%d"`, v.etcd)).Replace(string(body))
				switch {
				case strings.HasSuffix(url, "/maintenance/status") && v.etcd < 6:
					text = regexp.MustCompile(`"(storageVersion|dbSizeQuota|downgradeInfo)":("[^"]*"|\d+|{}),?`).ReplaceAllString(text, "")
					text = strings.Replace(text, ",}", "}", 1)
				case head["verb"] != "scrape":
				case strings.Contains(url, "/etcd-"):
					text = asServed(text, etcd, v.etcd)
				default:
					text = asServed(text, kubernetes, v.minor)
				}
				return []byte(text)
			}
			file := filepath.Join(t.TempDir(), "older.tar.gz")
			if err := rerecord("testdata/recordings/single-node.tar.gz", file, older); err != nil {
				t.Fatal(err)
			}
			var got struct {
				Problems []verdict
				Totals   map[string]int
				Findings []struct {
					verdict
					Gap *struct{ Reason, Detail string }
				}
			}
			if err := judged(file, &got); err != nil {
				t.Fatal(err)
			}
			for _, p := range got.Problems {
				t.Errorf("%s of %s: %s", p.Check, p.Target, p.Summary)
			}
			for _, f := range got.Findings {
				if f.Status == "unknown" && f.Gap.Reason != "not asked" {
					t.Errorf("%s of %s is unknown: %s: %s", f.Check, f.Target, f.Gap.Reason, f.Gap.Detail)
				}
			}
			if got.Totals["ok"] < newest.Totals["ok"]*3/4 {
				t.Errorf("%d verdicts are ok, and %d on the newest", got.Totals["ok"], newest.Totals["ok"])
			}
		})
	}
}

// groups are API groups, or kinds in them, by the minor version that first served
// them in the version that is asked for.
var groups = map[string]int{
	"flowcontrol.apiserver.k8s.io/v1/": 29, "admissionregistration.k8s.io/v1/validatingadmissionpolicies": 30, "resource.k8s.io/v1/": 34,
}

// A lifetime is from which minor version to which one a metric was served.
type lifetime struct{ from, to int }

func lifetimes(t *testing.T, file string) map[string]lifetime {
	text, err := os.ReadFile(file)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if err != nil {
		t.Fatal(err)
	}
	out := map[string]lifetime{}
	for _, m := range regexp.MustCompile(`(?m)^(\w+) \| v?\d\.(\d+)[.\d]*–v?\d\.(\d+)`).FindAllStringSubmatch(string(text), -1) {
		from, _ := strconv.Atoi(m[2])
		to, _ := strconv.Atoi(m[3])
		out[m[1]] = lifetime{from, to}
	}
	return out
}

// before is what a metric was called, or what told the same, in older versions.
var before = map[string]string{
	"apiserver_storage_size_bytes":                  "apiserver_storage_db_total_size_in_bytes",
	"apiserver_storage_db_total_size_in_bytes":      "etcd_db_total_size_in_bytes",
	"apiserver_resource_objects":                    "apiserver_storage_objects",
	"apiserver_request_sli_duration_seconds":        "apiserver_request_slo_duration_seconds",
	"apiserver_flowcontrol_nominal_limit_seats":     "apiserver_flowcontrol_request_concurrency_limit",
	"apiserver_flowcontrol_current_executing_seats": "apiserver_flowcontrol_request_concurrency_in_use",
	"apiserver_watch_cache_initializations_total":   "apiserver_watch_cache_watch_cache_initializations_total",
	"etcd_mvcc_put_total":                           "etcd_debugging_mvcc_put_total",
}

var (
	metricName = regexp.MustCompile(`^(?:# (?:TYPE|HELP) )?(\w+)`)
	suffix     = regexp.MustCompile(`_(bucket|sum|count)$`)
)

// asServed leaves of metrics what a version served, by the names that they had.
func asServed(text string, served map[string]lifetime, minor int) string {
	var b strings.Builder
	for line := range strings.Lines(text) {
		m := metricName.FindStringSubmatchIndex(line)
		if m == nil {
			b.WriteString(line)
			continue
		}
		name := line[m[2]:m[3]]
		family := name
		if _, ok := served[family]; !ok {
			family = suffix.ReplaceAllString(name, "")
		}
		now := family
		for now != "" && served[now].from > minor {
			now = before[now]
		}
		if now != "" {
			b.WriteString(line[:m[2]] + now + strings.TrimPrefix(name, family) + line[m[3]:])
		}
	}
	return b.String()
}

// rerecord copies a recording. What edit returns takes the place of a reply, and it
// may change the head of the request.
func rerecord(from, to string, edit func(head map[string]any, body []byte) []byte) error {
	packed, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	gz, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		return err
	}
	var out bytes.Buffer
	zip, _ := gzip.NewWriterLevel(&out, gzip.NoCompression) // fails only on an invalid level
	write := tar.NewWriter(zip)
	add := func(name string, body []byte) error {
		if err := write.WriteHeader(&tar.Header{Name: name, Mode: 0o600, Size: int64(len(body))}); err != nil {
			return err
		}
		_, err := write.Write(body)
		return err
	}
	var head map[string]any
	for in := tar.NewReader(gz); ; {
		h, err := in.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return err
		}
		body, err := io.ReadAll(in)
		if err != nil {
			return err
		}
		switch {
		case !strings.HasPrefix(h.Name, "requests/"):
			err = add(h.Name, body)
		case strings.HasSuffix(h.Name, ".json"):
			head = map[string]any{}
			if err = json.Unmarshal(body, &head); err == nil && head["gap"] != nil {
				err = add(h.Name, body)
			}
		default:
			body = edit(head, body)
			text, _ := json.Marshal(head)
			if err = add(strings.TrimSuffix(h.Name, ".body")+".json", text); err == nil && head["gap"] == nil {
				err = add(h.Name, body)
			}
		}
		if err != nil {
			return err
		}
	}
	if err := errors.Join(write.Close(), zip.Close()); err != nil {
		return err
	}
	return os.WriteFile(to, out.Bytes(), 0o600)
}
