package build

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
)

// EarlyEtcd is a release before 3.5.20. Those leave a member that joined as a
// learner nameless and unpromoted in the database.
const EarlyEtcd = "v3.5.16"

// EnsureEtcdTools builds what is missing of one version's etcd, etcdctl and etcdutl, and
// returns their directory. The version is EarlyEtcd or an OldEtcd of Sets.
func EnsureEtcdTools(ctx context.Context, lab, version string, progress io.Writer) (string, error) {
	cache, err := CacheDir()
	if err != nil {
		return "", err
	}
	module := etcdModule(version)
	if version == EarlyEtcd {
		module = "etcd-" + strings.TrimPrefix(version, "v")
	}
	dir := filepath.Join(cache, "etcd-"+version)
	for name, pkg := range map[string]string{"etcd": "server", "etcdctl": "etcdctl", "etcdutl": "etcdutl"} {
		t := target{out: filepath.Join(dir, name), pkg: "go.etcd.io/etcd/" + pkg + "/v3", module: module, ldflags: "-s -w"}
		if _, err := os.Stat(t.out); err == nil {
			continue
		}
		fmt.Fprintf(progress, "building %s %s\n", name, version)
		if err := t.build(ctx, lab, progress); err != nil {
			return "", fmt.Errorf("build %s %s: %w", name, version, err)
		}
	}
	return dir, nil
}
