package deliver

import (
	"net/url"
	"path"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/entity"
	"github.com/ktriage/ktriage/internal/report"
)

// namedByValue are the kinds of things whose name can be the value of a setting or a part of an error, such as a path or an address.
var namedByValue = []condition.RefKind{
	"", condition.RefProcess, condition.RefFile, condition.RefDevice, condition.RefCertificate, condition.RefAddress, condition.RefUnit,
}

// objectName returns a name if Kubernetes would accept it for an object, or else "". Those of RBAC objects have colons.
func objectName(name string) string {
	for part := range strings.SplitSeq(name, ":") {
		if len(validation.IsDNS1123Subdomain(part)) > 0 {
			return ""
		}
	}
	return name
}

// nodeName leaves out the address that stands for an instance whose node is unknown.
func nodeName(name string) string {
	if strings.Contains(name, ":") {
		return ""
	}
	return objectName(name)
}

// refNames keeps the kind and the program of a thing, and the names of objects.
func refNames(ref condition.Ref) condition.Ref {
	if objectName(strings.ToLower(string(ref.Kind))) == "" { // a log line can give the kind
		ref.Kind = ""
	}
	names := condition.Ref{Kind: ref.Kind, Program: ref.Program, Node: nodeName(ref.Node), Namespace: objectName(ref.Namespace)}
	if !slices.Contains(namedByValue, ref.Kind) {
		names.Name = objectName(ref.Name)
	}
	return names
}

// objectSegments says how many leading segments of a component's targets are kinds and names of objects, or ktriage's own words.
// The rest can be a client's user agent, or the name of a file or a mount.
var objectSegments = map[collectors.Component]int{
	collectors.Controllers: 3, collectors.Webhooks: 3,
	collectors.Pods: 2, collectors.Leases: 2, collectors.Nodes: 2, collectors.Topology: 2, collectors.Cluster: 2, collectors.Certificates: 2,
	collectors.Etcd: 1, collectors.APIServer: 1, collectors.Scheduler: 1, collectors.Host: 1,
}

// targetNames shortens a target to its names of objects.
func targetNames(t collectors.Target, subject condition.Ref) collectors.Target {
	names := collectors.Target{Component: t.Component, Of: nodeName(t.Of)}
	segments := entity.Segments(t)
	isServed := subject.Kind == condition.RefCertificate && !path.IsAbs(subject.Name)
	mayBePath := t.Component == collectors.Certificates && len(segments) > 1 && !isServed
	if mayBePath || subject.Kind == condition.RefFile || subject.Kind == condition.RefAddress {
		return names
	}
	parse := objectName
	if objectSegments[t.Component] == 1 {
		parse = nodeName
	}
	for _, segment := range segments[:min(len(segments), objectSegments[t.Component])] {
		if parse(segment) == "" {
			break
		}
		names.Name = path.Join(names.Name, segment)
	}
	return names
}

// scope names what an incident is about, if its problem covers more than that. Otherwise it is empty.
func scope(x report.Incident) string {
	if len(x.Parts) >= len(x.Problem.Parts) {
		return ""
	}
	return ownerNames(x.Parts)
}

func ownerNames(parts []report.Identity) string {
	var named []report.Identity
	for _, part := range parts {
		named = append(named, report.Identity{Owner: refNames(part.Owner)})
	}
	return report.Owners(named)
}

// serverAddress returns the kubeconfig's address of the API server without its user and query.
func serverAddress(server string) string {
	u, err := url.Parse(server)
	if err != nil || u.Host == "" {
		return ""
	}
	return (&url.URL{Scheme: u.Scheme, Host: u.Host, Path: u.Path}).String()
}
