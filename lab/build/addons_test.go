package build

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

var requirement = regexp.MustCompile(`(?m)^(?:\t|require )(\S+) (v\S+)`)

// requiredVersions maps the modules that an add-on's pin requires to their versions.
func requiredVersions(t *testing.T, a AddOn) map[string]string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("..", a.Name, "go.mod"))
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(string(text), "\ntool "+a.mainPackage+"\n") {
		t.Errorf("%s/go.mod does not have the tool %s", a.Name, a.mainPackage)
	}
	versions := map[string]string{}
	for _, match := range requirement.FindAllStringSubmatch(string(text), -1) {
		versions[match[1]] = match[2]
	}
	return versions
}

func TestAddOnsArePinned(t *testing.T) {
	for _, a := range []AddOn{MetricsServer, LocalPathProvisioner, Kueue} {
		if requiredVersions(t, a)[a.module] == "" {
			t.Errorf("%s/go.mod does not require %s", a.Name, a.module)
		}
	}
}

// One different version of a basic library would have all of client-go compiled twice.
func TestMetricsServerAndProvisionerShareLibraries(t *testing.T) {
	provisioner := requiredVersions(t, LocalPathProvisioner)
	for module, want := range requiredVersions(t, MetricsServer) {
		got, shared := provisioner[module]
		if shared && got != want {
			t.Errorf("%s: the provisioner requires %s, and metrics-server %s", module, got, want)
		}
	}
}

func TestPinDigestChangesWithEitherFile(t *testing.T) {
	dir := t.TempDir()
	if _, err := pinDigest(dir); err == nil {
		t.Error("got a digest of a directory without a module")
	}
	seen := map[string]bool{}
	for _, pin := range []struct{ mod, sum string }{{"a", "b"}, {"changed", "b"}, {"a", "changed"}} {
		writeFile(t, filepath.Join(dir, "go.mod"), pin.mod)
		writeFile(t, filepath.Join(dir, "go.sum"), pin.sum)
		digest, err := pinDigest(dir)
		if err != nil {
			t.Fatal(err)
		}
		if seen[digest] {
			t.Errorf("%+v has the digest of another pin", pin)
		}
		seen[digest] = true
	}
}
