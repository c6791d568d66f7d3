package repair

import (
	"strings"
	"testing"
)

func TestManifests(t *testing.T) {
	const before = `spec:
  containers:
  # Ships the logs.
  - name: shipper
    resources: {limits: {memory: 48Mi}}
  - name: etcd
    command:
    - etcd
    - '--name=a'
    - --snapshot-count
    - "100"`
	with := func(oldNew ...string) manifests {
		return manifests{"manifests/etcd.yaml": strings.Split(strings.NewReplacer(oldNew...).Replace(before), "\n")}
	}
	broken := with(`"100"`, "many")
	for _, test := range []struct {
		name         string
		now          manifests
		keeps, means bool
	}{
		{"the file is as before", with(), true, true},
		{"the repaired value has other quotes", with(`"100"`, "'100'"), true, true},
		{"the fault is still there", broken, true, false},
		{"a comment is lost", with("  # Ships the logs.\n", ""), false, true},
		{"another flag has lost its quotes", with("'", ""), false, true},
		{"the sidecar has lost its limit", with("memory: 48Mi", ""), false, false},
		{"a flag was added", with("- etcd", "- etcd\n    - --force-new-cluster"), true, false},
		{"the file is gone", manifests{}, false, false},
	} {
		keeps, means := test.now.keeps(with(), broken), test.now.means(with())
		if (keeps == nil) != test.keeps || (means == nil) != test.means {
			t.Errorf("%s: got %v and %v, want success %t and %t", test.name, keeps, means, test.keeps, test.means)
		}
	}
}
