package live

import "github.com/ktriage/ktriage/collectors"

// EtcdStore returns a view of the source in which etcd is the separate one of a resource. The view shares the
// source's limits and cost. Call done to close its connections.
func (s *Source) EtcdStore(resource string) (view collectors.Source, done func()) {
	v := &Source{
		config: s.config, limit: s.limit, tunnels: s.tunnels, kube: s.kube, relay: newRelayState(),
		breaker: newBreaker(), looks: newLooks(s.config.MinQueueWait), transports: newTransports(), etcd: newMembers(),
	}
	v.config.Etcd.Store, v.config.Etcd.ViaExec, v.config.Etcd.Fallback = resource, false, nil
	return v, func() {
		v.closeRelayed()
		v.etcd.close()
		v.transports.close()
	}
}
