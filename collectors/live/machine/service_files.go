package machine

import (
	"path"
	"slices"

	"github.com/ktriage/ktriage/collectors/host"
)

// DescribeService returns the setup of a role's systemd service, and all of its drop-ins. Of two with the same base name, the
// later one hides the earlier. It reports false if there is no such unit, or if one of its files cannot be read.
func DescribeService(c Config, r host.Role, unit string) (setup host.ProgramSetup, dropIns []string, ok bool) {
	s := newSource(c, nil)
	for _, dir := range slices.Backward(unitDirectories) {
		for _, name := range s.namesIn(path.Join(dir, unit+".d"), ".conf") {
			dropIns = append(dropIns, path.Join(dir, unit+".d", name))
		}
	}
	setup, ok = s.readSetup(r, unit)
	return setup, dropIns, ok
}
