// Package live is the Source that asks a real cluster, and the only package
// of ktriage that dials to read. It changes nothing there, keeps the number of
// requests in flight and per second bounded, and turns every failure into a
// Gap that says in words what was tried and what came back.
//
// A control plane that is asked is often a sick one, and an operator waits for
// the verdict. So what is asked by an answer goes before what is not, no server
// keeps the others from being asked, a connection gets less time than an answer,
// a way with another behind it less than the last, and what hung for several is
// not waited for again. A run ends within some ten seconds after its window, at
// the price of what did not come in that time.
//
// Credentials go only where it is certain who receives them: a bearer token is
// sent to a server whose certificate the kubeconfig's CA signed for a name that
// only an API server, scheduler or controller manager has, and to nobody else,
// unless the user says so; never to a kubelet, whatever its certificate says. A
// client certificate may be shown to anyone, since its key never leaves this
// process.
//
// Lists are paginated protobuf with field selectors, and ConfigMaps and ServiceAccounts are listed as metadata.
// resourceVersion=0 is never used, because servers before 1.34 then ignore the page size.
//
// An API request that fails before it is sent is retried twice on a new connection; on a control-plane node, the run then
// falls back to the local API server. Routes are tested with TLS handshakes: 12 to the load balancer and 2 to each port.
//
// # Proxies and tunnels
//
// These failures belong to the path to the API server, and not to the control plane (path.go and package access):
//
//   - A reverse proxy, known by a path in the server's URL or by Teleport's TLS server name: no connection, or a 5xx
//     response without the API server's Audit-Id header.
//   - Anything that answers in an API server's place (foreign.go): a response below 500 that has neither Audit-Id nor
//     a body that an API server would send.
//   - A forward proxy: no connection to it, or a rejected CONNECT.
//   - A tunnel, known by a loopback address with a TLS server name or a credential plugin on a machine that is no node:
//     a refused connection.
//   - A credential plugin: any error. It runs once, and its command line is printed unless that may hold a secret.
package live
