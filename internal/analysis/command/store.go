package command

import "slices"

// store returns the value of --etcd-store.
func (c Connection) store() string {
	for _, f := range c.Own {
		if f.Name == etcdStore {
			return f.Value
		}
	}
	return ""
}

// ForStore returns the connection to a separate etcd, without the flags that lead to the main one.
func (c Connection) ForStore(store string) Connection {
	routes := func(f Flag) bool { return f.Name == "etcd-endpoints" || f.Name == "etcd-via" || f.Name == etcdStore }
	c.Etcd = slices.DeleteFunc(slices.Clone(c.Etcd), routes)
	c.Own = append(slices.DeleteFunc(slices.Clone(c.Own), routes), Flag{etcdStore, store})
	return c
}
