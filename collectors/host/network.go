package host

import (
	"time"

	"github.com/ktriage/ktriage/collectors/connection"
)

// NetworkURL is answered by a Network.
const NetworkURL = "host:/network"

// A Network is what the node reaches, and what on it can be in the way.
type Network struct {
	Attempts []connection.Attempt `json:"attempts,omitempty"`
	Rules    []connection.Rule    `json:"rules,omitempty"` // that drop or reject
	// Filter also has the rules that accept and jump. Older captures lack it.
	Filter connection.Table `json:"filter,omitempty"`
	// Interface has the node's main address, and MTU is its own.
	Interface string `json:"interface,omitempty"`
	MTU       int    `json:"mtu,omitempty"`
	// LoopbackDown is set if the loopback interface is administratively down.
	LoopbackDown bool `json:"loopbackDown,omitempty"`
	// Pods is nil in older captures, and if the node's interfaces cannot be listed.
	Pods *PodNetwork `json:"pods,omitempty"`
	// Resolver is nil in older captures, and if the file cannot be read.
	Resolver *Resolver `json:"resolver,omitempty"`
}

// A Resolver is the resolv.conf that the kubelet gives to pods that use the node's DNS servers, as CoreDNS does.
type Resolver struct {
	Path string `json:"path"`
	// Loopback is its first name server with a loopback address, if it has one. In a pod, that address is the pod itself.
	Loopback string `json:"loopback,omitempty"`
	// Missing is set if the file does not exist. Older captures have no Resolver then.
	Missing bool `json:"missing,omitempty"`
	// Upstream is another file of the node that lists only remote servers. It is set with Loopback or Missing.
	Upstream string `json:"upstream,omitempty"`
	// Configurable is set if resolvConf in the kubelet's configuration file selects the file, and no flag overrides that.
	Configurable bool `json:"configurable,omitempty"`
}

// A PodNetwork is what the node's kernel and disk hold for the traffic of its pods.
type PodNetwork struct {
	// Veths counts the interfaces whose other end is in a pod.
	Veths int `json:"veths"`
	// Unrouted is set if those interfaces, or their bridge, need an IPv4 route and none has one.
	Unrouted bool `json:"unrouted,omitempty"`
	// NoRouteTo lists the addresses of pods on this node, and of the kubernetes Service, for which the kernel finds no route.
	NoRouteTo []Destination `json:"noRouteTo,omitempty"`
	// Off lists the sysctls that this traffic needs and that are 0.
	Off []Sysctl `json:"off,omitempty"`
	// Reserved counts the addresses that the host-local IPAM plugin has handed out, by its directory for a network.
	Reserved map[string]int `json:"reserved,omitempty"`
	// Unusable is the CNI configuration file that the runtime takes, if it cannot load it or run its plugins.
	Unusable *CNIConfig `json:"unusable,omitempty"`
	// Dropped is set if the policy of the FORWARD chain is DROP, and no rule accepts the pods' connections.
	Dropped *ForwardDrop `json:"dropped,omitempty"`
}

// A ForwardDrop is a firewall policy that drops the traffic of pods.
type ForwardDrop struct {
	Packets uint64 `json:"packets"` // that the policy has counted
	IPv6    bool   `json:"ipv6,omitempty"`
	// Devices are the interfaces of the pods as iptables matches them, such as "cni0" or "veth+".
	Devices []string `json:"devices"`
}

// A Destination is the IP address of a pod or a Service.
type Destination struct {
	IP      string `json:"ip"`
	Service bool   `json:"service,omitempty"`
}

// A CNIConfig is a network configuration file that cannot be used. Its content is not kept.
type CNIConfig struct {
	Path     string    `json:"path"`
	Flaw     string    `json:"flaw"` // follows the path in a sentence
	Modified time.Time `json:"modified"`
	// Hides is the usable file that the runtime would load without this one, if there is one.
	Hides string `json:"hides,omitempty"`
	// Renamed is the usable file that the plugin has renamed in order to be the only one, if Hides is empty.
	Renamed string `json:"renamed,omitempty"`
	// Agents has the usual parts of the name of the DaemonSet that runs its plugin, if it is a well-known one.
	// Spaces separate them, as in stored captures and users' rules.
	Agents string `json:"agents,omitempty"`
}

// A Sysctl is a kernel parameter. File is the one that sets it to 0 at boot, if there is one.
type Sysctl struct {
	Name string `json:"name"`
	File string `json:"file,omitempty"`
	// Module is the kernel module that provides it, if that is not loaded. The effect is that of 0.
	Module string `json:"module,omitempty"`
}

// The sysctls that pod traffic needs.
const (
	ForwardIPv4   = "net.ipv4.ip_forward"
	ForwardIPv6   = "net.ipv6.conf.all.forwarding"
	BridgeFilters = "net.bridge.bridge-nf-call-iptables"
)

// Connections are made to the control-plane ports of the node and its peers, and to the servers of its kubeconfigs.
var Connections = fact[Network]("host.network",
	"connections from the node to the control plane's ports, its MTU, its iptables filter rules, "+
		"and the sysctls, routes and address reservations of its pod network", NetworkURL)
