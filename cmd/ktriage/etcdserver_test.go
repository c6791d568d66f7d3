//go:build !noetcd

package main

import (
	"fmt"
	"net/url"
	"os"
	"strconv"

	"go.etcd.io/etcd/server/v3/embed"
)

// etcdMember is the program of one member.
func etcdMember() {
	c := embed.NewConfig()
	a := os.Args
	c.Name, c.Dir, c.InitialCluster = a[1], a[2], a[5]
	c.LogLevel, c.LogOutputs, c.UnsafeNoFsync = "fatal", []string{"/dev/null"}, true
	client, _ := url.Parse(a[3])
	peer, _ := url.Parse(a[4])
	c.ListenClientUrls, c.AdvertiseClientUrls = []url.URL{*client}, []url.URL{*client}
	c.ListenPeerUrls, c.AdvertisePeerUrls = []url.URL{*peer}, []url.URL{*peer}
	c.QuotaBackendBytes, _ = strconv.ParseInt(a[6], 10, 64)
	if _, err := embed.StartEtcd(c); err != nil {
		fmt.Fprintln(os.Stderr, "etcd-member:", err)
		os.Exit(1)
	}
	select {}
}
