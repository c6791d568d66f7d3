package machine

import (
	"cmp"
	"os"
	"path"
	"strings"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/kube/distro"
)

// service finds what holds or starts the control plane, where that is no kubelet.
func (s *Source) service() *host.Service {
	for _, l := range host.Layouts {
		config := s.serviceConfig(l.Config)
		home, from := config.Setting("data-dir")
		home = cmp.Or(home, l.Home)
		there := func(name string) bool {
			_, err := os.Stat(s.at(path.Join(home, name)))
			return err == nil
		}
		if !there(l.Mark) || l.Worker != "" && there(l.Worker) {
			continue
		}
		x := &host.Service{Distribution: l.Distribution, Role: l.Role, Home: home, HomeFrom: from, Mark: path.Join(home, l.Mark)}
		x.Address, _ = config.Setting("node-ip")
		if l.Role.Whole() {
			flag, _ := host.Process{Args: strings.Fields(string(config[0].Data))}.Flag("secure-port") // of MicroK8s
			port, _ := config.Setting("https-listen-port")
			x.Port = cmp.Or(port, flag, l.Port)
		}
		if l.Etcd != "" {
			x.Etcd = s.etcdIn(path.Join(home, l.Etcd))
		}
		if l.Store != "" && len(x.Etcd) == 0 {
			x.Data = path.Join(home, l.Store)
		}
		return x
	}
	return nil
}

// serviceConfig reads a configuration with its drop-ins. Without one, the defaults hold.
func (s *Source) serviceConfig(file string) host.Config {
	return host.ReadConfig(file, func(name string) []byte {
		b, _ := readSome(s.at(name), smallFile)
		return b
	}, func(dir string) (names []string) {
		entries, _ := os.ReadDir(s.at(dir))
		for _, e := range entries {
			names = append(names, e.Name())
		}
		return names
	})
}

// etcdIn is the command line that an etcd with its data in a folder would have;
// none if there is no data.
func (s *Source) etcdIn(dir string) []string {
	if _, err := os.Stat(s.at(path.Join(dir, "member"))); err != nil {
		return nil
	}
	file := path.Join(dir, "config")
	if args, ok := s.configFile(file); ok {
		return withDefaults(args, []string{"--data-dir=" + dir, "--config-file=" + file})
	}
	return []string{string(host.Etcd), "--data-dir=" + dir}
}

// profile returns the distribution of this control-plane node; nil on another machine.
func (s *Source) profile() *distro.Profile {
	return distro.OnNode(func(p *distro.Profile, file string) bool {
		home, _ := s.serviceConfig(p.Node.Config).Setting("data-dir")
		_, err := os.Stat(s.at(distro.Path(cmp.Or(home, p.Node.Home), file)))
		return err == nil
	})
}

// IsControlPlane reports whether a machine has the files of a control-plane node.
func IsControlPlane(c Config) bool { return newSource(c, nil).profile() != nil }
