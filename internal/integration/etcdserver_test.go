//go:build !noetcd

package integration

import (
	"context"
	"encoding/json"
	"fmt"
	"net/url"
	"os"
	"strings"
	"time"

	"go.etcd.io/etcd/server/v3/embed"
	"google.golang.org/grpc"
)

func serveEtcd(conf string) {
	var m memberConfig
	if err := json.Unmarshal([]byte(conf), &m); err != nil {
		panic(err)
	}
	c := embed.NewConfig()
	c.BcryptCost = 4 // the minimum: under the race detector, a login at the default cost takes seconds
	c.Name, c.Dir = m.Name, m.Dir
	c.LogLevel, c.LogOutputs = "error", []string{"stderr"}
	c.UnsafeNoFsync = true
	// A machine that is busy must not make elections.
	c.TickMs, c.ElectionMs = 200, 4000
	c.QuotaBackendBytes = m.Quota
	cu, pu := url.URL{Scheme: "http", Host: m.Client}, url.URL{Scheme: "http", Host: m.Peer}
	c.ListenClientUrls, c.AdvertiseClientUrls = []url.URL{cu}, []url.URL{cu}
	c.ListenPeerUrls, c.AdvertisePeerUrls = []url.URL{pu}, []url.URL{pu}
	if m.Advertise != "" {
		c.AdvertiseClientUrls = []url.URL{{Scheme: "http", Host: m.Advertise}}
	}
	if m.HTTP != "" {
		c.ListenClientHttpUrls = []url.URL{{Scheme: "http", Host: m.HTTP}}
	}
	c.InitialCluster = m.Initial
	if m.State != "" {
		c.ClusterState = m.State
	}
	c.GRPCAdditionalServerOptions = []grpc.ServerOption{grpc.ChainUnaryInterceptor(m.delayReads)}
	e, err := embed.StartEtcd(c)
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	panic(<-e.Err())
}

// delayReads makes a member too slow for the guard on reads while its slowMarker exists.
func (m memberConfig) delayReads(ctx context.Context, request any, call *grpc.UnaryServerInfo, handle grpc.UnaryHandler) (any, error) {
	if _, err := os.Stat(m.slowMarker()); err == nil && strings.HasSuffix(call.FullMethod, "/Range") {
		time.Sleep(2200 * time.Millisecond)
	}
	return handle(ctx, request)
}
