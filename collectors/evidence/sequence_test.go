package evidence

import (
	"encoding/json"
	"fmt"
	"io"
	"runtime"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
)

// mixedFiles returns more files than are open at once. The first are the longest, so later ones overtake them.
func mixedFiles(t *testing.T) (all []entry) {
	for i := range maxOpen + 20 {
		at := time.Date(2026, 3, 4, 5, i, 0, 0, time.UTC)
		log := strings.Repeat(writtenAt(at, alarmRaised), 1+4000/(1+i*i))
		pod := fmt.Sprintf(`{"apiVersion":"v1","kind":"Pod","metadata":{"namespace":"a","name":"b"},"spec":{"nodeName":"node-%d"}}`+"\n", i)
		text := []string{
			log,
			pod + log,
			"nothing of interest\n",
			log + writtenAt(at, `<syslog> w-1 k3s[8]: E<klog> 8 a.go:1] "Unable to schedule pod" err="0/3 nodes are available: 3 Insufficient cpu."`),
			string(gzOf(t, []byte(log))),
			string(tarOf(t, entry{name: "etcd.log", text: log}, entry{name: "empty"})),
			writtenAt(at, `{"kind":"Event","apiVersion":"audit.k8s.io/v1","auditID":"1","stage":"ResponseComplete","verb":"get","requestURI":"/api",`+
				`"user":{"username":"a"},"responseStatus":{"code":200},"requestReceivedTimestamp":"<rfc3339>","stageTimestamp":"<rfc3339>"}`),
		}[i%7]
		all = append(all, entry{name: fmt.Sprintf("%03d", i), text: text})
	}
	return all
}

func TestFilesReadInParallelAsOneAfterTheOther(t *testing.T) {
	entries, loose := mixedFiles(t), map[string]string{}
	for _, x := range entries {
		loose[x.name] = x.text
	}
	archive := string(tarOf(t, entries...))
	for name, files := range map[string]map[string]string{
		"a directory": loose, "a tar": {"a": archive}, "a truncated tar": {"a": archive[:len(archive)-30_001]}, "a zip": {"a": string(zipOf(t, entries...))},
	} {
		read := func(readers int) []any {
			defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(readers))
			e := evidence(t, files)
			if len(e.logs) < maxOpen/2 || len(e.Left) == 0 || e.distribution == nil || e.offline.Audit == nil {
				t.Fatalf("%s: got %d logs, skipped %v, distribution %v, audit %v", name, len(e.logs), e.Left, e.distribution, e.offline.Audit)
			}
			var pods []string
			for _, o := range e.held("v1", "Pod") {
				pods = append(pods, fmt.Sprint((&unpacker{packs: &e.packs}).pod(o)))
			}
			audit, _ := json.Marshal(e.offline.Audit)
			reply, _ := e.answerLogs()
			logs, _ := io.ReadAll(reply.Body)
			return []any{e.Read, e.Left, e.At, e.Incomplete, e.files, e.recognisedBy, string(audit), pods, string(logs)}
		}
		want := read(1)
		for _, readers := range []int{2, maxReaders} {
			if diff := cmp.Diff(want, read(readers)); diff != "" {
				t.Errorf("%s with %d readers: -want +got:\n%s", name, readers, diff)
			}
		}
	}
}

func TestFewFilesAreOpenWhileTheFirstIsSlow(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(3))
	line := writtenAt(time.Date(2026, 3, 4, 5, 6, 7, 0, time.UTC), alarmRaised)
	for _, c := range []struct {
		name, text string
		want       int
	}{
		{"logs that were read to their end", line, maxOpen},
		{"long logs that wait at a document", strings.Repeat(line, maxHeldIdle/len(line)+1) + "\n$ kubectl get ns\nNAME STATUS AGE\ndefault Active 1d\n", 3},
	} {
		synctest.Test(t, func(t *testing.T) {
			slow, release := io.Pipe()
			files, opened := []File{Stream("a", time.Time{}, slow)}, 1
			for i := range c.want + 2 {
				files = append(files, File{Name: fmt.Sprint("b", i), Open: func() (io.ReadCloser, error) {
					opened++
					return io.NopCloser(strings.NewReader(c.text)), nil
				}})
			}
			go func() {
				synctest.Wait()
				if opened != c.want {
					t.Errorf("%s: got %d open files, want %d", c.name, opened, c.want)
				}
				release.Close()
			}()
			if e, err := New(t.Context(), files, Options{}); err != nil || len(e.Read) != len(files)-1 {
				t.Errorf("%s: got %v, want all but the empty file read", c.name, err)
			}
		})
	}
}
