// Package cri calls a container runtime. It reads and writes the few messages by hand: the generated code would be
// linked as a whole.
package cri

import (
	"context"
	"fmt"
	"net"
	"slices"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"

	"github.com/ktriage/ktriage/collectors/redact"
)

// maxReply bounds an answer: a node has some hundred containers.
const maxReply = 8 << 20

// A Conn is a connection to a runtime's socket.
type Conn struct{ *grpc.ClientConn }

// Open returns a connection, which the first call establishes.
func Open(socket string) (Conn, error) {
	conn, err := grpc.NewClient("passthrough:///runtime",
		grpc.WithTransportCredentials(insecure.NewCredentials()), grpc.WithAuthority("localhost"), grpc.WithDisableServiceConfig(),
		grpc.WithContextDialer(func(ctx context.Context, _ string) (net.Conn, error) {
			return (&net.Dialer{}).DialContext(ctx, "unix", socket)
		}),
		grpc.WithDefaultCallOptions(grpc.ForceCodec(asIs{}), grpc.MaxCallRecvMsgSize(maxReply)))
	return Conn{conn}, err
}

// Call invokes a method of runtime.v1.RuntimeService.
func (c Conn) Call(ctx context.Context, method string, in []byte) (out []byte, err error) {
	if err := c.Invoke(ctx, "/runtime.v1.RuntimeService/"+method, in, &out); err != nil {
		return nil, fmt.Errorf("%s: %s", method, redact.Quote(status.Convert(err).Message()))
	}
	return out, nil
}

// asIs sends and takes messages as they are.
type asIs struct{}

func (asIs) Name() string { return "proto" }

func (asIs) Marshal(v any) ([]byte, error) {
	b, ok := v.([]byte)
	if !ok {
		return nil, fmt.Errorf("%T is no message", v)
	}
	return b, nil
}

func (asIs) Unmarshal(b []byte, v any) error {
	out, ok := v.(*[]byte)
	if !ok {
		return fmt.Errorf("%T takes no message", v)
	}
	*out = slices.Clone(b)
	return nil
}
