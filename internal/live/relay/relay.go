// Package relay carries calls and network connections to another process over one pair of streams, such as those of ssh.
// It uses HTTP/2, so a connection that is not read does not hold up the others.
package relay

import (
	"io"
	"net"
	"net/http"
)

const (
	callPath = "/call"
	dialPath = "/dial"
	// targetHeader has the target of a connection, as JSON in base64. The body of that request is the connection itself.
	targetHeader = "Target"
)

func unencryptedHTTP2() *http.Protocols {
	p := new(http.Protocols)
	p.SetUnencryptedHTTP2(true)
	return p
}

// connectionOver returns a connection that reads from r and writes to w. It calls closed when either end has closed it.
func connectionOver(r io.Reader, w io.Writer, closed func()) net.Conn {
	outer, inner := net.Pipe()
	go func() {
		io.Copy(inner, r) // the user of the connection sees any error as its end
		inner.Close()
	}()
	go func() {
		io.Copy(w, inner)
		inner.Close()
		closed()
	}()
	return outer
}
