package runs

import (
	"bytes"
	"errors"
	"os"

	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/render/prometheus"
)

// overwriteMetrics keeps latest.prom from showing an earlier status after a run that could not be stored, as on a full disk.
// It reuses the file's own space for all metrics, or else for the status alone. If that fails too, it leaves none.
func (f *Folder) overwriteMetrics(r *report.Report) {
	const name = "latest.prom"
	file, err := f.root.OpenFile(name, os.O_WRONLY, 0)
	if err != nil {
		_ = f.root.Remove(name) // the run reports that it was not stored
		return
	}
	defer file.Close()
	brief := &report.Report{Tool: r.Tool, Cluster: r.Cluster, StartedAt: r.StartedAt, Status: r.Status}
	for _, r := range []*report.Report{r, brief} {
		var metrics bytes.Buffer
		if prometheus.Write(&metrics, r) != nil {
			continue
		}
		if _, err := file.WriteAt(metrics.Bytes(), 0); errors.Join(err, file.Truncate(int64(metrics.Len()))) == nil {
			return
		}
	}
	_ = file.Truncate(0)
}
