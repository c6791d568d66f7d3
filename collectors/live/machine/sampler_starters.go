package machine

import (
	"os"
	"path"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors/host"
)

// addStarters says what starts the service of each user that has one.
func (s *Sampler) addStarters(lists ...[]host.User) {
	for _, users := range lists {
		for i, u := range users {
			if name, isService := strings.CutSuffix(u.Unit, ".service"); isService {
				users[i].Starter = s.starterOf(name)
			}
		}
	}
}

// starterOf goes by the unit files, because a timer or a socket starts the service of its own name by default.
func (s *Sampler) starterOf(name string) host.Starter {
	existsIn := func(dir, file string) bool {
		_, err := os.Lstat(path.Join(s.node.at(dir), file))
		return err == nil
	}
	exists := func(file string) bool {
		return slices.ContainsFunc(unitDirectories, func(dir string) bool { return existsIn(dir, file) })
	}
	switch {
	case exists(name + ".socket"):
	case existsIn("/run/systemd/transient", name+".service"): // even with a timer, which is transient too
		return host.ByHand
	case exists(name + ".timer"), exists("timers.target.wants/" + name + ".timer"): // an instance of a template has only the link
		return host.ByTimer
	}
	return host.BySystem
}
