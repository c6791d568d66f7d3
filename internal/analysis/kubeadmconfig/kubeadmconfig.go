// Package kubeadmconfig computes what keeps an edit of a node's file through kubeadm upgrade.
//
// An upgrade writes the manifests and the kubelet's configuration again, from two ConfigMaps that all nodes share. Most
// settings can be stored there. A setting needs a kubeadm patch if it is one node's own or secret, or if the ConfigMap has
// no field for it.
package kubeadmconfig

import (
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"

	"sigs.k8s.io/yaml"

	"github.com/ktriage/ktriage/internal/analysis/filesettings"
	"github.com/ktriage/ktriage/internal/edit/splice"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// A Plan keeps one edit. It is empty if kubeadm would write the edited settings anyway.
type Plan struct {
	// Settings are those that the ConfigMap must get, and Document is its content with them.
	Settings []string
	Document []byte
	// NeedsReview says that storing them is not enough to repeat the edit, or does more. For example, the ConfigMap has a
	// third value, or lacks an earlier edit that this one may depend on, or an undo would not restore it.
	NeedsReview bool
	// Patches are the files for kubeadm upgrade --patches, by name.
	Patches map[string][]byte
	// Returning are the flags that kubeadm writes in its own way, whatever the ConfigMap or a patch of the edit has.
	Returning []string
}

func decode(text []byte) (map[string]any, error) {
	value, err := splice.Decode(text)
	doc, isMap := value.(map[string]any)
	if err == nil && !isMap {
		err = errors.New("it is not a YAML map")
	}
	return doc, err
}

// store sets Document, and keeps the other lines of the stored text.
func (p *Plan) store(text []byte, doc any) (err error) {
	if len(p.Settings) > 0 {
		p.Document, err = splice.Rewrite(text, doc)
	}
	return err
}

func (p *Plan) addPatch(name string, content any) {
	if p.Patches == nil {
		p.Patches = map[string][]byte{}
	}
	p.Patches[name], _ = yaml.Marshal(content) // it was decoded from YAML
}

// changedKeys returns the sorted keys whose values differ.
func changedKeys[V any](before, after map[string]V) []string {
	keys := slices.Concat(slices.Collect(maps.Keys(before)), slices.Collect(maps.Keys(after)))
	slices.Sort(keys)
	return slices.DeleteFunc(slices.Compact(keys), func(key string) bool { return reflect.DeepEqual(before[key], after[key]) })
}

// ownKubeletFields describe one node, or may hold credentials.
var ownKubeletFields = []string{
	"address", "podCIDR", "providerID", "resolvConf", "staticPodURL", "staticPodURLHeader", "tlsCertFile", "tlsPrivateKeyFile",
}

// machineKubeletFields name CPUs, NUMA nodes or an address, which a machine that joins later may lack.
var machineKubeletFields = []string{"healthzBindAddress", "reservedMemory", "reservedSystemCPUs"}

// ForKubelet plans for an edit of the kubelet's configuration. stored is the KubeletConfiguration in kubelet-config.
func ForKubelet(stored, before, after []byte) (p Plan, _ error) {
	doc, err := decode(stored)
	if err != nil {
		return p, fmt.Errorf("read the KubeletConfiguration: %w", err)
	}
	old, _ := decode(before) // the edit may repair its syntax
	edited, err := decode(after)
	if err != nil {
		return p, err
	}
	// kubeadm detects the runtime's socket and systemd-resolved on each node.
	differs := func(name string, file map[string]any) bool {
		isDetected := name == "containerRuntimeEndpoint" || (name == "resolvConf" && file[name] == "/run/systemd/resolve/resolv.conf")
		return !isDetected && !haveSameEffect(name, doc, file)
	}
	hasDiffered := slices.ContainsFunc(changedKeys(doc, old), func(name string) bool { return differs(name, old) && !slices.Contains(ownKubeletFields, name) })
	own := map[string]any{}
	for _, name := range changedKeys(old, edited) {
		switch {
		case !differs(name, edited):
		case slices.Contains(ownKubeletFields, name):
			own[name] = edited[name]
		default:
			p.Settings = append(p.Settings, name)
			p.NeedsReview = p.NeedsReview || hasDiffered || slices.Contains(machineKubeletFields, name)
			if doc[name] = edited[name]; doc[name] == nil {
				delete(doc, name)
			}
		}
	}
	if len(own) > 0 {
		p.addPatch("kubeletconfiguration+merge.yaml", own)
	}
	return p, p.store(stored, doc)
}

// HasKubeletSettings reports whether the running configuration of another kubelet has the Settings.
func (p Plan) HasKubeletSettings(running map[string]any) bool {
	doc, err := decode(p.Document)
	return err == nil && len(running) > 0 && !slices.ContainsFunc(p.Settings, func(name string) bool { return !haveSameEffect(name, doc, running) })
}

// haveSameEffect compares one field of two configurations. kubeadm writes a zero for many fields that it leaves at their default.
func haveSameEffect(name string, a, b map[string]any) bool {
	return !slices.ContainsFunc(filesettings.Changes(settingsOf(name, a[name]), settingsOf(name, b[name])), func(c setup.Change) bool {
		return !setup.LeavesDefault(c.Setting, c.From) || !setup.LeavesDefault(c.Setting, c.To)
	})
}

func settingsOf(name string, value any) filesettings.Values {
	text, _ := yaml.Marshal(map[string]any{name: value}) // it was decoded from YAML
	return filesettings.OfDocument(text)
}
