package cmdline

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/internal/dev/fuzzseed"
)

func FuzzParse(f *testing.F) {
	fuzzseed.Add(f)
	f.Add("kube-apiserver\n--a_b=1\n-c\n2\n--feature-gates=A=true\n--d")
	f.Add("/bin/sh\n-c\nexec etcd --name='a' --b c")
	f.Fuzz(func(t *testing.T, lines string) {
		args, end := strings.Split(lines, "\n"), 0
		for _, flag := range Parse(args) {
			if flag.Name == "" || flag.From < end || flag.To < flag.From || flag.To > len(args) {
				t.Fatalf("%+v does not follow argument %d of %q", flag, end, args)
			}
			end = flag.To
		}
	})
}
