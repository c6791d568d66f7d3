package healthy

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"

	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/model/ownership"
	"github.com/ktriage/ktriage/internal/parse/allowlist"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// longest is the length from which a value is kept as a digest. In practice that is a CA bundle or a list of rules.
const longest = 200

const digestPrefix = "sha256:"

// IsDigest reports whether a recorded value stands for a long one.
func IsDigest(v string) bool { return strings.HasPrefix(v, digestPrefix) }

var (
	mailbox = lazyregexp.New(`[\w.%+-]+@[\w-]+(\.[\w-]+)*\.[A-Za-z]{2,24}\b`)
	// standIn matches what a capture has for a public IP address, and a record for an e-mail address.
	standIn = lazyregexp.New(`\b240\.\d+\.\d+\.\d+\b|\b2001:db8::|` + anyMailbox)
)

const anyMailbox = "user@redacted.invalid"

// IsRedacted reports whether a part of a value was redacted. Captures number their stand-ins, so such values cannot be compared.
func IsRedacted(v string) bool { return redact.HasStandIn(v) || standIn().MatchString(v) }

func withoutMailboxes(v string) string {
	if !strings.Contains(v, "@") {
		return v
	}
	return mailbox().ReplaceAllString(v, anyMailbox)
}

// Value returns a setting's value as a record keeps it. A digest is never of a secret, which could be guessed from it.
func Value(name, v string) string {
	prefix := name + "="
	if v = withoutMailboxes(strings.TrimPrefix(redact.Text(prefix+v), prefix)); len(v) > longest && !IsRedacted(v) {
		return fmt.Sprintf("%s%.6x", digestPrefix, sha256.Sum256([]byte(v)))
	}
	return v
}

// partOf reduces an object to the fields that a capture keeps, so that a replay gives the same part.
func partOf(kind string, o objects.Object) Part {
	o = allowlist.Apply(o)
	p := Part{Kind: kind, Name: strings.TrimPrefix(o.GetNamespace()+"/"+o.GetName(), "/"), Values: map[string]string{}}
	p.Created = o.GetCreationTimestamp().UTC()
	p.Changed = p.Created
	for _, e := range o.GetManagedFields() {
		if e.Subresource == "" && e.Time != nil && !e.Time.Time.Before(p.Changed) {
			p.Changed, p.By = e.Time.UTC(), e.Manager
		}
		if e.Subresource == "" && e.Time != nil && e.Manager != kube.RestartManager && e.Time.After(p.Edited) {
			p.Edited = e.Time.UTC()
		}
	}
	if n := o.GetGeneration(); n > 0 {
		p.Values[Revision] = fmt.Sprint(n)
	}
	owner := ownership.Of(o)
	p.Object, p.Owner = restorableJSON(kind, o), Owner{Tool: owner.Tool, Source: owner.Source}
	clearUncompared(o)
	switch o := o.(type) {
	case *corev1.Node:
		info := o.Status.NodeInfo
		p.set("", map[string]any{kubeletVersion: info.KubeletVersion, "containerRuntimeVersion": info.ContainerRuntimeVersion, "osImage": info.OSImage})
		p.set(unschedulable, o.Spec.Unschedulable)
		p.set(taints, operatorTaints(o))
		if n, ok := o.Status.Allocatable[corev1.ResourcePods]; ok {
			p.set(allocatablePods, n.String())
		}
		for label := range o.Labels {
			if strings.HasPrefix(label, roleLabel) {
				p.set("label "+label, "set")
			}
		}
		return p
	case *objects.RBAC:
		p.set("", map[string]any{"rules": digest(o.Rules), "subjects": digest(o.Subjects), "roleRef": o.RoleRef.Name})
		return p
	case *storagev1.StorageClass:
		p.set(defaultClass, o.Annotations[defaultClassAnnotation])
	}
	var fields map[string]any
	if b, err := json.Marshal(o); err == nil && json.Unmarshal(b, &fields) == nil {
		for _, name := range []string{"apiVersion", "kind", "metadata", "status"} {
			delete(fields, name)
		}
		p.set("", fields)
	}
	return p
}

// The settings of a node that older records lack. Their absence means that they are unknown.
const (
	taints          = "spec.taints"
	allocatablePods = "status.allocatable.pods"
)

const (
	unschedulable          = "spec.unschedulable"
	roleLabel              = "node-role.kubernetes.io/"
	defaultClass           = "is-default-class"
	defaultClassAnnotation = "storageclass.kubernetes.io/" + defaultClass
)

// operatorTaints lists the taints that keep pods off a node and that no controller manages.
func operatorTaints(n *corev1.Node) string {
	var all []string
	for _, t := range n.Spec.Taints {
		if t.Effect != corev1.TaintEffectPreferNoSchedule && t.Key != corev1.TaintNodeUnschedulable && !kube.IsManagedTaint(t.Key) {
			all = append(all, t.ToString())
		}
	}
	slices.Sort(all)
	return "[" + strings.Join(all, ", ") + "]"
}

// unrecorded are the fields of a pod template that carry its hash, or free text.
var unrecorded = []string{"metadata", "args", "command", "env"}

func digest(list any) string {
	b, _ := json.Marshal(list) // of strings
	if len(b) <= len("null") {
		return ""
	}
	return fmt.Sprintf("%s%.6x", digestPrefix, sha256.Sum256([]byte(withoutMailboxes(string(b)))))
}

// set adds a decoded JSON value under its path. Items with a name are addressed by it, so that their order does not matter.
func (p *Part) set(path string, v any) {
	switch v := v.(type) {
	case nil:
	case map[string]any:
		for name, x := range v {
			if !slices.Contains(unrecorded, name) {
				p.set(strings.TrimPrefix(path+"."+name, "."), x)
			}
		}
	case []any:
		named := map[string]any{}
		for _, x := range v {
			if item, ok := x.(map[string]any); ok && item["name"] != nil {
				named[fmt.Sprintf("%s[%v]", path, item["name"])] = item
			}
		}
		if len(named) < len(v) {
			b, _ := json.Marshal(v) // it was just decoded
			p.set(path, string(b))
			return
		}
		for path, item := range named {
			if item := item.(map[string]any); len(item) > 1 {
				delete(item, "name")
			}
			p.set(path, item)
		}
	case float64:
		p.Values[path] = fmt.Sprintf("%.15g", v)
	default:
		if s := fmt.Sprint(v); s != "" && s != "false" {
			p.Values[path] = Value(path, s)
		}
	}
}
