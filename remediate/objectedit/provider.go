package objectedit

import (
	"cmp"
	"context"
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/ktriage/ktriage/collectors/functions"
	"github.com/ktriage/ktriage/internal/kube"
)

// A role is the part that a workload has in Services and DNS.
type role int

const (
	noRole       role = iota
	serviceProxy      // kube-proxy
	dnsServer         // cluster DNS, or a cache on each node
	networkAgent      // a CNI plugin, or another program that configures a node's network and may replace kube-proxy
)

const dnsPort = 53

// A provider is a workload that Services or DNS depend on.
type provider struct {
	*workload
	role role
}

// roleOf goes by what the pods run, mount and serve, since an add-on can have any name. The Services are those of its namespace.
func roleOf(w *workload, services []corev1.Service) role {
	pod := w.pod()
	var isProxy, servesDNS, configuresNetwork bool
	for _, c := range pod.Spec.Containers {
		runs := func(program string) bool { return strings.Contains(path.Base(c.Image), program) }
		isProxy = isProxy || runs("kube-proxy") || (len(c.Command) > 0 && path.Base(c.Command[0]) == "kube-proxy")
		servesDNS = servesDNS || runs("coredns") || slices.ContainsFunc(c.Ports, func(p corev1.ContainerPort) bool { return p.ContainerPort == dnsPort })
		if s := c.SecurityContext; s != nil && s.Capabilities != nil {
			configuresNetwork = configuresNetwork || slices.Contains(s.Capabilities.Add, "NET_ADMIN")
		}
	}
	servesDNS = servesDNS || slices.ContainsFunc(services, func(s corev1.Service) bool {
		return hasDNSPort(s) && len(s.Spec.Selector) > 0 && labels.SelectorFromSet(s.Spec.Selector).Matches(labels.Set(pod.Labels))
	})
	mountsNetworkFiles := slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool {
		return v.HostPath != nil && (strings.Contains(v.HostPath.Path+"/", "/cni/") || path.Base(v.HostPath.Path) == "xtables.lock")
	})
	switch {
	case servesDNS:
		return dnsServer
	case w.Kind != "DaemonSet":
	case isProxy:
		return serviceProxy
	case mountsNetworkFiles, pod.Spec.HostNetwork && configuresNetwork, functions.MayImplementServices(pod):
		return networkAgent
	}
	return noRole
}

func hasDNSPort(s corev1.Service) bool {
	return slices.ContainsFunc(s.Spec.Ports, func(p corev1.ServicePort) bool { return p.Port == dnsPort })
}

// providersOf returns the providers that an object is, or belongs to, before or after its edit. It passes over what cannot be
// listed: an edit of an object that only belongs to a provider is then not verified.
func (a api) providersOf(ctx context.Context, x *object) (found []provider) {
	for _, d := range []document{x.Before, x.After} {
		if len(found) == 0 && d != nil {
			found = a.providersUsing(ctx, d)
		}
	}
	return found
}

func (a api) providersUsing(ctx context.Context, d document) (found []provider) {
	namespace, name, kind := meta(d).GetNamespace(), meta(d).GetName(), kindOf(d)
	if w := workloadOf(d); w != nil {
		if r := roleOf(w, a.servicesIn(ctx, namespace)); r != noRole {
			return []provider{{w, r}}
		}
		return nil
	}
	add := func(namespace string, uses func(provider) bool) {
		found = append(found, slices.DeleteFunc(a.providersIn(ctx, namespace), func(p provider) bool { return !uses(p) })...)
	}
	switch kind {
	case "Service":
		var s corev1.Service
		if convert(d, &s) == nil && hasDNSPort(s) && kube.IsSystemNamespace(namespace) {
			add(namespace, func(p provider) bool { return p.role == dnsServer })
		}
	case "ConfigMap", "Secret":
		add(namespace, func(p provider) bool { return p.useOf(d).reads })
	case "ServiceAccount":
		add(namespace, func(p provider) bool { return p.serviceAccount() == name })
	default:
		for namespace, accounts := range a.boundAccounts(ctx, d) {
			add(namespace, func(p provider) bool { return slices.Contains(accounts, p.serviceAccount()) })
		}
	}
	return found
}

func (a api) servicesIn(ctx context.Context, namespace string) []corev1.Service {
	services, _ := listAll[corev1.Service](ctx, a, "/api/v1/namespaces/"+namespace+"/services")
	return services
}

func (a api) providersIn(ctx context.Context, namespace string) (found []provider) {
	services := a.servicesIn(ctx, namespace)
	for _, kind := range []string{"DaemonSet", "Deployment"} {
		workloads, _ := listAll[*workload](ctx, a, "/apis/apps/v1/namespaces/"+namespace+"/"+strings.ToLower(kind)+"s")
		for _, w := range workloads {
			w.Kind = kind // the items of a list have none
			if r := roleOf(w, services); r != noRole {
				found = append(found, provider{w, r})
			}
		}
	}
	return found
}

// boundAccounts returns the ServiceAccounts that a role or binding gives permissions to, by namespace.
func (a api) boundAccounts(ctx context.Context, d document) map[string][]string {
	const group = "/apis/" + rbacv1.GroupName + "/v1"
	m := meta(d)
	if m.GroupVersionKind().Group != rbacv1.GroupName {
		return nil
	}
	var bindings []rbacv1.RoleBinding
	isBinding := false
	switch m.GetKind() {
	case "ClusterRole":
		bindings, _ = listAll[rbacv1.RoleBinding](ctx, a, group+"/clusterrolebindings")
	case "Role":
		bindings, _ = listAll[rbacv1.RoleBinding](ctx, a, group+"/namespaces/"+m.GetNamespace()+"/rolebindings")
	default:
		isBinding = convert([]document{d}, &bindings) == nil
	}
	accounts := map[string][]string{}
	for _, b := range bindings {
		grants := isBinding || (b.RoleRef.Kind == m.GetKind() && b.RoleRef.Name == m.GetName())
		for _, s := range b.Subjects {
			if namespace := cmp.Or(s.Namespace, b.Namespace); grants && s.Kind == rbacv1.ServiceAccountKind {
				accounts[namespace] = append(accounts[namespace], s.Name)
			}
		}
	}
	return accounts
}

func (p provider) serviceAccount() string { return cmp.Or(p.pod().Spec.ServiceAccountName, "default") }

// A use is how pods depend on a ConfigMap or Secret.
type use struct{ reads, mounts, requires bool }

func (p provider) useOf(d document) (u use) {
	refer := func(kind, name string, optional *bool, isVolume bool) {
		if kind == kindOf(d) && name == meta(d).GetName() {
			u = use{reads: true, mounts: u.mounts || isVolume, requires: u.requires || optional == nil || !*optional}
		}
	}
	pod := p.pod().Spec
	for _, v := range pod.Volumes {
		switch {
		case v.ConfigMap != nil:
			refer("ConfigMap", v.ConfigMap.Name, v.ConfigMap.Optional, true)
		case v.Secret != nil:
			refer("Secret", v.Secret.SecretName, v.Secret.Optional, true)
		case v.Projected != nil:
			for _, s := range v.Projected.Sources {
				if s.ConfigMap != nil {
					refer("ConfigMap", s.ConfigMap.Name, s.ConfigMap.Optional, true)
				}
			}
		}
	}
	for _, c := range slices.Concat(pod.InitContainers, pod.Containers) {
		for _, from := range c.EnvFrom {
			if ref := from.ConfigMapRef; ref != nil {
				refer("ConfigMap", ref.Name, ref.Optional, false)
			}
		}
		for _, v := range c.Env {
			if from := v.ValueFrom; from != nil && from.ConfigMapKeyRef != nil {
				refer("ConfigMap", from.ConfigMapKeyRef.Name, from.ConfigMapKeyRef.Optional, false)
			}
		}
	}
	return u
}
