package relay

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"io"
	"log"
	"net"
	"net/http"
	"sync"
)

// A Server is the far end of a relay. Its requests, responses and targets travel as JSON.
type Server[Request, Response, Target any] struct {
	Call func(context.Context, Request) Response
	Dial func(context.Context, Target) (net.Conn, error)
}

// Serve returns when the input ends.
func (s Server[Request, Response, Target]) Serve(in io.Reader, out io.Writer) {
	routes := http.NewServeMux()
	routes.HandleFunc(callPath, s.serveCall)
	routes.HandleFunc(dialPath, s.serveConnection)
	only := &singleListener{next: make(chan net.Conn, 1)}
	only.close = sync.OnceFunc(func() { close(only.next) })
	only.next <- connectionOver(in, out, only.close)
	server := http.Server{Handler: routes, Protocols: unencryptedHTTP2(), ErrorLog: log.New(io.Discard, "", 0)}
	server.Serve(only) // its error is always net.ErrClosed
}

func (s Server[Request, Response, Target]) serveCall(w http.ResponseWriter, r *http.Request) {
	var request Request
	if err := json.NewDecoder(r.Body).Decode(&request); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	json.NewEncoder(w).Encode(s.Call(r.Context(), request)) // the client notices an incomplete response
}

func (s Server[Request, Response, Target]) serveConnection(w http.ResponseWriter, r *http.Request) {
	var target Target
	encoded, err := base64.StdEncoding.DecodeString(r.Header.Get(targetHeader))
	if err == nil {
		err = json.Unmarshal(encoded, &target)
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	conn, err := s.Dial(r.Context(), target)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadGateway)
		return
	}
	defer conn.Close()
	go func() {
		io.Copy(conn, r.Body)
		conn.Close()
	}()
	response := flushingWriter{w}
	response.Write(nil) // sends the header
	io.Copy(response, conn)
}

type flushingWriter struct{ to http.ResponseWriter }

func (f flushingWriter) Write(p []byte) (int, error) {
	n, err := f.to.Write(p)
	if err != nil {
		return n, err
	}
	return n, http.NewResponseController(f.to).Flush()
}

// A singleListener accepts one connection, and is closed when that ends.
type singleListener struct {
	next  chan net.Conn
	close func()
}

func (l *singleListener) Accept() (net.Conn, error) {
	if conn, ok := <-l.next; ok {
		return conn, nil
	}
	return nil, net.ErrClosed
}

func (l *singleListener) Close() error {
	l.close()
	return nil
}

func (*singleListener) Addr() net.Addr { return &net.UnixAddr{Name: "relay"} }
