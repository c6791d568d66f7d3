package defaults

import (
	"encoding/json"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	rbacv1 "k8s.io/api/rbac/v1"

	"github.com/ktriage/ktriage/collectors/objects"
)

type document = map[string]any

func manifest(apiVersion string, r objects.Ref, meta, fields document) string {
	if meta["name"] = r.Name; r.Namespace != "" {
		meta["namespace"] = r.Namespace
	}
	fields["apiVersion"], fields["kind"], fields["metadata"] = apiVersion, r.Kind, meta
	b, _ := json.Marshal(fields) // strings, lists and maps
	return string(b)
}

// Subject returns a subject of a binding as the API server stores it.
func Subject(s objects.Ref) rbacv1.Subject {
	subject := rbacv1.Subject{Kind: s.Kind, Namespace: s.Namespace, Name: s.Name}
	if s.Kind != rbacv1.ServiceAccountKind {
		subject.APIGroup = rbacv1.GroupName
	}
	return subject
}

// Manifest returns the role or binding as JSON. A role has the rules of the feature gates that are on by default.
// Source: kubernetes, plugin/pkg/auth/authorizer/rbac/bootstrappolicy.
func (d Default) Manifest() string {
	const aggregateTo = "rbac.authorization.k8s.io/aggregate-to-"
	meta, labels, fields := document{}, document{}, document{}
	if !d.Kubeadm {
		labels[bootstrapLabel] = bootstrapValue
		meta["labels"], meta["annotations"] = labels, document{rbacv1.AutoUpdateAnnotationKey: "true"}
	}
	if d.Binding() {
		var subjects []rbacv1.Subject
		for _, s := range d.Subjects {
			subjects = append(subjects, Subject(s))
		}
		fields["subjects"], fields["roleRef"] = subjects, rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: d.Role.Kind, Name: d.Role.Name}
		return manifest(rbacv1.SchemeGroupVersion.String(), d.Ref, meta, fields)
	}
	if slices.Contains([]string{"admin", "edit", "view"}, d.Name) {
		fields["aggregationRule"] = document{"clusterRoleSelectors": []document{{"matchLabels": document{aggregateTo + d.Name: "true"}}}}
	} else {
		fields["rules"] = slices.Concat(d.Rules, d.Gated)
	}
	into, isPart := strings.CutPrefix(d.Name, "system:aggregate-to-")
	if !isPart {
		into = map[string]string{"view": "edit", "edit": "admin"}[d.Name]
	}
	if into != "" {
		labels[aggregateTo+into] = "true"
	}
	return manifest(rbacv1.SchemeGroupVersion.String(), d.Ref, meta, fields)
}

// The add-ons' objects below are from kubernetes, cmd/kubeadm/app/phases/addons.

// AddonAccount returns the manifest of kubeadm's ServiceAccount coredns or kube-proxy.
func AddonAccount(name string) string {
	return manifest("v1", InSystem("ServiceAccount", name), document{}, document{})
}

// DNSService returns the manifest of kubeadm's Service kube-dns, or "" if the serviceSubnet is not valid.
// The Service has the tenth address of the first subnet.
func DNSService(serviceSubnet string) string {
	first, _, _ := strings.Cut(serviceSubnet, ",")
	subnet, err := netip.ParsePrefix(strings.TrimSpace(first))
	if err != nil {
		return ""
	}
	address := subnet.Masked().Addr()
	for range 10 {
		address = address.Next()
	}
	port := func(name, protocol string, number int) document {
		return document{"name": name, "protocol": protocol, "port": number, "targetPort": number}
	}
	return manifest("v1", InSystem("Service", "kube-dns"), document{
		"labels":      document{"k8s-app": "kube-dns", "kubernetes.io/cluster-service": "true", "kubernetes.io/name": "CoreDNS"},
		"annotations": document{"prometheus.io/port": "9153", "prometheus.io/scrape": "true"},
	}, document{"spec": document{
		"clusterIP": address.String(), "selector": document{"k8s-app": "kube-dns"},
		"ports": []document{port("dns", "UDP", 53), port("dns-tcp", "TCP", 53), port("metrics", "TCP", 9153)},
	}})
}

const corefile = `.:53 {
    errors
    health {
       lameduck 5s
    }
    ready
    kubernetes %s in-addr.arpa ip6.arpa {
       pods insecure
       fallthrough in-addr.arpa ip6.arpa
       ttl 30
    }
    prometheus :9153
    forward . /etc/resolv.conf {
       max_concurrent 1000
    }
    cache 30%s
    loop
    reload
    loadbalance
}
`

// Corefile returns what kubeadm 1.minor writes for a cluster domain.
func Corefile(minor int, domain string) string {
	var uncached string
	if minor >= 32 {
		uncached = fmt.Sprintf(" {\n       disable success %[1]s\n       disable denial %[1]s\n    }", domain)
	}
	return fmt.Sprintf(corefile, domain, uncached)
}

// CoreDNSConfigMap returns the manifest of kubeadm's ConfigMap coredns with a Corefile.
func CoreDNSConfigMap(corefile string) string {
	return manifest("v1", InSystem("ConfigMap", "coredns"), document{}, document{"data": document{"Corefile": corefile}})
}
