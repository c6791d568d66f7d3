package repair

import (
	"maps"
	"strings"

	"github.com/ktriage/ktriage/collectors/kubeadm"
)

const etc = "/etc/kubernetes/"

// defaultFiles returns the files that every version of kubeadm passes to a component, by flag.
func defaultFiles(component string) map[string]string {
	p, _ := kubeadm.Expected(component, 0, kubeadm.Config{}, kubeadm.Node{})
	maps.DeleteFunc(p.Flags, func(_, value string) bool { return !strings.HasPrefix(value, etc) })
	return p.Flags
}
