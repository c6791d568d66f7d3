//go:build noetcd

package live

import "testing"

func startEtcd(t *testing.T, _ *authority) (addr string, flags EtcdFlags) {
	t.Skip("run with make test-etcd")
	return "", EtcdFlags{}
}
