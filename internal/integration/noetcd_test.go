//go:build noetcd

package integration

func serveEtcd(string) { panic("the etcd tier cannot run with the build tag noetcd") }
