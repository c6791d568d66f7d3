package interpret

import (
	"strings"

	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// A Stack is what the trace of a panicking goroutine says about the panic.
type Stack struct {
	Function string  `json:"function,omitempty"` // that panicked, with the last element of its package's path
	Program  Emitter `json:"program,omitempty"`  // whose goroutine it is; empty if no frame tells
}

// The formats are those of Go's runtime/traceback.go.
var (
	runningGoroutine = lazyregexp.New(`^goroutine \d+ .*\[running[^\]]*\]:$`)
	stackFrame       = lazyregexp.New(`^(?:created by )?([\w.~%/-]+(?:\.\(\*?\w+(?:\[\.\.\.\])?\)[\w.-]+)?)(?:\[\.\.\.\][\w.]*)?(?:\([^()]*\)| in goroutine \d+)$`)
)

// programPackages are the starts of the packages that run a program's goroutines.
var programPackages = []struct {
	prefix  string
	program Emitter
}{
	{"k8s.io/kubernetes/pkg/scheduler", Scheduler}, {"k8s.io/kubernetes/cmd/kube-scheduler", Scheduler},
	{"k8s.io/kubernetes/pkg/controller/", Controllers}, {"k8s.io/kubernetes/cmd/kube-controller-manager", Controllers},
	{"k8s.io/kubernetes/pkg/kubelet", Kubelet}, {"k8s.io/kubernetes/cmd/kubelet", Kubelet},
	{"k8s.io/kubernetes/pkg/registry", APIServer}, {"k8s.io/kubernetes/pkg/controlplane", APIServer},
	{"k8s.io/kubernetes/cmd/kube-apiserver", APIServer}, {"k8s.io/kube-aggregator/", APIServer},
	{"k8s.io/autoscaler/", Autoscaler}, {"go.etcd.io/etcd/server/", Etcd}, {"github.com/containerd/containerd", Runtime},
}

// relays are the packages that raise or pass on a panic for their caller.
var relays = []string{
	"k8s.io/apimachinery/pkg/util/runtime.", "k8s.io/klog", "go.uber.org/zap", "github.com/sirupsen/logrus.", "github.com/coreos/pkg/capnslog.",
}

// StartsStack reports whether a line is the header of a running goroutine's trace.
func StartsStack(text string) bool {
	return strings.HasPrefix(text, "goroutine ") && runningGoroutine().MatchString(text)
}

// Add reads the next line of the trace, and reports whether it is a frame or a frame's file.
func (s *Stack) Add(text string) bool {
	m := stackFrame().FindStringSubmatch(text)
	if m == nil {
		return strings.Contains(text, ".go:") && !strings.Contains(text, "] ")
	}
	name := m[1]
	root, _, hasPath := strings.Cut(name, "/")
	isLibrary := !strings.HasPrefix(name, "main.") && (!hasPath || !strings.Contains(root, ".")) // Go's own
	for _, prefix := range relays {
		isLibrary = isLibrary || strings.Contains(name, prefix)
	}
	switch {
	case name == "panic" || name == "runtime.gopanic": // the frames so far only handled it
		s.Function = ""
	case s.Function == "" && !isLibrary:
		s.Function = strings.Clone(name[strings.LastIndexByte(name, '/')+1:])
	}
	for _, p := range programPackages { // the outermost frame decides: the kubelet calls the scheduler's filters too
		if strings.Contains(name, p.prefix) {
			s.Program = p.program
		}
	}
	return true
}
