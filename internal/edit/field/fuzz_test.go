package field

import (
	"testing"

	"github.com/ktriage/ktriage/internal/dev/fuzzseed"
)

func FuzzCut(f *testing.F) {
	fuzzseed.Add(f)
	f.Add(`spec.containers[name=web].args[0]=--a=b`)
	f.Add(`metadata.labels["a.b/c"]=d`)
	f.Fuzz(func(t *testing.T, assignment string) {
		path, value, ok := Cut(assignment)
		if !ok {
			return
		}
		if _, err := Parse(path); err != nil || path+"="+value != assignment {
			t.Errorf("%q is cut into %q and %q: %v", assignment, path, value, err)
		}
	})
}
