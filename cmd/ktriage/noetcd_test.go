//go:build noetcd

package main

func etcdMember() { panic("the etcd tier cannot run with the build tag noetcd") }
