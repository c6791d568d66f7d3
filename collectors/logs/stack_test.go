package logs

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/internal/parse/interpret"
)

func TestAPanicHasTheSameStackInEveryLayout(t *testing.T) {
	stack := []string{
		"goroutine 77 [running]:",
		"k8s.io/apimachinery/pkg/util/runtime.logPanic({0x1, 0x2}, {0x3, 0x4})", "\tk8s.io/apimachinery/pkg/util/runtime/runtime.go:10 +0x1",
		"panic({0x1?, 0x2?})", "\truntime/panic.go:10 +0x1",
		"sort.Slice({0x1, 0x2}, 0x3)", "\tsort/slice.go:10 +0x1",
		"k8s.io/kubernetes/pkg/controller/job.(*Controller).manageJob(...)", "\tk8s.io/kubernetes/pkg/controller/job/job_controller.go:10",
	}
	const header = `E0310 11:59:01.100000 9 panic.go:10] "Observed a panic" panic="index out of range" stacktrace=`
	layouts := map[string]string{
		"on its own lines": "panic: index out of range\n\n" + strings.Join(stack, "\n"),
		"as klog's block":  header + "<\n\t" + strings.Join(stack, "\n\t") + "\n >",
		"joined":           header + "< " + strings.ReplaceAll(strings.Join(stack, " "), "\t", "") + " >",
		"escaped":          header + `"` + strings.ReplaceAll(strings.Join(stack, `\n`), "\t", `\t`) + `"`,
	}
	want := interpret.Stack{Function: "job.(*Controller).manageJob", Program: interpret.Controllers}
	for name, text := range layouts {
		r := NewReader("a.log")
		for line := range strings.SplitSeq(text, "\n") {
			r.Add([]byte(line))
		}
		if hits := r.Log().Hits; len(hits) != 1 || hits[0].Stack != want {
			t.Errorf("%s: got %+v, want one hit with %+v", name, hits, want)
		}
	}
}
