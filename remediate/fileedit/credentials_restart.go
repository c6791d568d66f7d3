package fileedit

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net/url"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/pki"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/kube/cmdline"
	"github.com/ktriage/ktriage/internal/model/safety"
	"github.com/ktriage/ktriage/remediate/txn"
)

// planRestarts decides which parts must restart to load the new credentials, and which must work afterwards.
// rotatedCAs are files that the edit does not write, and that their readers may not have loaded yet.
func (c *credentialsEdit) planRestarts(v view, all []pki.Credential, rotatedCAs []string) {
	reads, mustRestart := c.affectedRoles(v, all, rotatedCAs)
	affectsAPI := reads[host.APIServer] || reads[host.Etcd]
	if mustRestart[host.Kubelet] {
		c.restarted = []string{kubelet}
		c.awaited = []string{access(c.node.kubelet)}
	}
	for _, role := range host.Components {
		name := string(role)
		// An API server that has lost etcd may wait two minutes to retry.
		isStuck := role == host.APIServer && affectsAPI && !v[name].ok()
		switch {
		case v[name].pod == nil:
		case mustRestart[role], isStuck, reads[role] && !v[name].running:
			c.restarted = append(c.restarted, name)
		case reads[role], affectsAPI && role != host.Etcd: // a running etcd reads its certificates for each connection
			c.awaited = append(c.awaited, name)
		}
	}
	for _, name := range v.names() {
		isWritten := slices.ContainsFunc(c.kubeconfigs, func(file string) bool { return access(file) == name })
		isAffected := isWritten || (affectsAPI && strings.HasPrefix(name, access("")))
		if isAffected && !slices.Contains(c.awaited, name) {
			c.awaited = append(c.awaited, name)
		}
	}
}

// affectedRoles returns the programs that read one of the files, and those of them that read it only at their start.
func (c *credentialsEdit) affectedRoles(
	v view, all []pki.Credential, rotatedCAs []string,
) (reads, mustRestart map[host.Role]bool) {
	reads = map[host.Role]bool{}
	mustRestart = map[host.Role]bool{}
	add := func(role host.Role, needsRestart bool) {
		reads[role] = true
		mustRestart[role] = mustRestart[role] || needsRestart
	}
	publicKeys, _ := pki.SigningFiles(c.node.found)
	for _, leaf := range all {
		if c.writes(leaf.Path) && leaf.Reader != "" {
			add(leaf.Reader, !leaf.Reloads)
		}
		for _, file := range []string{leaf.CAPath, pki.KeyOf(leaf.CAPath), publicKeys} {
			if !c.writes(file) {
				continue
			}
			for _, role := range c.rolesReading(v, file) {
				add(role, c.node.hasLoaded(role, file))
			}
		}
	}
	for _, file := range rotatedCAs {
		for _, role := range c.rolesReading(v, file) {
			add(role, true)
		}
	}
	return reads, mustRestart
}

// rolesReading returns the components that read a CA's file or sa.pub.
func (c *credentialsEdit) rolesReading(v view, file string) (roles []host.Role) {
	for _, role := range host.Components {
		if pod := v[string(role)].pod; pod != nil && namesFile(pod, cmdline.Parse(pod.Args()), file) {
			roles = append(roles, role)
		}
	}
	if c.kubeletSetup().value(txn.Forward, "authentication.x509.clientCAFile") == file {
		roles = append(roles, host.Kubelet)
	}
	return roles
}

// hasLoaded reports whether a component may run with the present content of a CA's file. etcd reads its CAs only at
// its start.
func (n *Node) hasLoaded(r host.Role, file string) bool {
	processes := n.found.Of(r)
	if r != host.Etcd || len(processes) == 0 {
		return true
	}
	info, err := os.Stat(n.resolve(file))
	return err == nil && !info.ModTime().After(processes[0].Started.Add(startTimeError))
}

func (c *credentialsEdit) review(ctx context.Context, d txn.Direction) review {
	r := c.reviewRestarts(ctx, d)
	if d == txn.Forward {
		r.otherRefusal = errors.Join(c.checkRunningPods(ctx), c.checkDataBeforeStart(ctx))
	}
	return r
}

// checkRunningPods refuses to restart a running pod whose configuration has broken since it was loaded.
func (c *credentialsEdit) checkRunningPods(ctx context.Context) error {
	for _, name := range c.restarted {
		in := c.before[name]
		if in.pod == nil || !in.running {
			continue
		}
		if err := c.checkConfiguration(ctx, in); err != nil {
			return err
		}
	}
	return nil
}

// checkDataBeforeStart refuses to bring up an etcd that has lost its data, or an API server whose etcd lacks this node.
func (c *credentialsEdit) checkDataBeforeStart(ctx context.Context) (err error) {
	if etcd := string(host.Etcd); slices.Contains(c.restarted, etcd) {
		err = c.node.checkEtcdStart(c.before[etcd].pod)
	}
	server := c.before[string(host.APIServer)]
	if slices.Contains(c.restarted, string(host.APIServer)) && server.pod != nil && !server.ok() {
		// An own member that has a WAL does not start empty, and it cannot be replaced before its certificates are valid.
		cost, member := safety.Data, c.before[string(host.Etcd)].pod
		if storesIn(server.pod, member) && c.node.checkEtcdStart(member) == nil {
			cost = safety.Recoverable
		}
		err = errors.Join(err, c.checkStoreBeforeStart(ctx, c.readableStore(server.pod), cost))
	}
	return err
}

// readableStore returns the API server's store, with the client certificate that the edit writes.
func (c *credentialsEdit) readableStore(apiServer *content.Pod) store {
	s := c.node.storeOf(apiServer)
	written := func(flag string) []byte {
		file := apiServer.OnNode(apiServer.Flag(flag))
		text, isWritten := c.after[file]
		if !isWritten {
			text, _ = c.node.read(file) // without it, no pair loads
		}
		return text
	}
	if pair, err := tls.X509KeyPair(written("etcd-certfile"), written("etcd-keyfile")); err == nil {
		s.tls.CertFile, s.tls.KeyFile = "", ""
		s.client = []tls.Certificate{pair}
	}
	return s
}

func (c *credentialsEdit) hold(ctx context.Context, v view, _ txn.Direction) error {
	return c.holdForQuorum(ctx, v, c.restarted)
}

// activate stops no container before the kubelet runs, because nothing would start it again.
func (c *credentialsEdit) activate(ctx context.Context, v view, d txn.Direction) error {
	for i, name := range c.restarted {
		if err := c.node.restart(ctx, name, v[name]); err != nil {
			return err
		}
		if name != kubelet || i == len(c.restarted)-1 {
			continue
		}
		err := c.node.awaitKubelet(ctx)
		if err == nil {
			continue
		}
		if d == txn.Back && !c.wasHealthy(kubelet) { // it did not run with that content before either
			return nil
		}
		lastError := errorIn(c.node.kubeletLog(ctx))
		return fmt.Errorf("the kubelet does not run: %w%s", err, prefixed("; last error: ", lastError))
	}
	return nil
}

// kubeletStart is how long a restarted kubelet gets to answer its health check.
const kubeletStart = 30 * time.Second

// awaitKubelet waits for a restarted kubelet, and returns the last error of its health check.
func (n *Node) awaitKubelet(ctx context.Context) (problem error) {
	deadline := time.Now().Add(cmp.Or(n.maxWait, kubeletStart))
	_ = n.pollUntil(ctx, func(ctx context.Context) (bool, error) { // problem says more than the context's error
		problem = n.probeKubelet(ctx, new(part))
		return problem == nil || !time.Now().Before(deadline), nil
	})
	return problem
}

func (c *credentialsEdit) verify(ctx context.Context, d txn.Direction) error {
	want := expectation{awaited: c.awaited}
	if d == txn.Back {
		return c.verifyRestart(ctx, d, want)
	}
	var reasons []string
	want.excused, reasons = c.awaitRecovery(ctx)
	if len(want.excused) == 0 {
		return c.verifyRestart(ctx, d, want)
	}
	if _, err := c.awaitHealthy(ctx, d, want, errNotObserved); err != nil {
		return err
	}
	return notVerified(append(reasons, "the new files are valid; run ktriage doctor again")...)
}

// maxRecovery is how long the parts get to recover. It leaves half of the default timeout for the verification.
const maxRecovery = 90 * time.Second

// awaitRecovery waits for the parts that the credentials should bring back. If one that was down before stays down, it
// has another fault, such as the expired certificates of the other etcd members. The faulty files would not help then,
// so the edit is kept. That part and those that need it are excused from the verification.
func (c *credentialsEdit) awaitRecovery(ctx context.Context) (excused, reasons []string) {
	deadline := time.Now().Add(cmp.Or(c.node.maxWait, maxRecovery))
	var v view
	var down []string
	err := c.node.pollUntil(ctx, func(ctx context.Context) (bool, error) {
		v = c.observe(ctx, txn.Forward)
		down = without(slices.Concat(c.restarted, c.awaited), v.healthy())
		isStarting := slices.ContainsFunc(down, func(name string) bool { return c.wasHealthy(name) && !v[name].running })
		if len(down) == 0 || !time.Now().Before(deadline) || (!isStarting && c.waitsForExpiredMembers(ctx, v[string(host.Etcd)])) {
			return true, nil
		}
		// Without quorum, etcd fails its probes, so the kubelet may have stopped it since the preview.
		if etcd := string(host.Etcd); slices.Contains(down, etcd) && c.node.checkEtcdStart(v[etcd].pod) == nil {
			c.hasten(ctx, etcd, v[etcd])
		}
		c.hastenInOrder(ctx, v, down)
		return false, nil
	})
	if err != nil { // the verification reports the end of the context
		return nil, nil
	}
	staysDown := func(name string) bool { return slices.Contains(down, name) && !c.wasHealthy(name) }
	for _, name := range down {
		lacksEtcd := name != string(host.Etcd) && staysDown(string(host.Etcd))
		lacksAPIServer := name != string(host.Etcd) && name != string(host.APIServer) && staysDown(string(host.APIServer))
		switch {
		case name != kubelet && (lacksEtcd || lacksAPIServer): // what it lacks is the reason
			excused = append(excused, name)
		case staysDown(name):
			excused = append(excused, name)
			reasons = append(reasons, fmt.Sprintf("%s is not healthy yet: %s", name, cmp.Or(v[name].problem, "it is gone")))
		}
	}
	return excused, reasons
}

// waitsForExpiredMembers reports whether a member can have no quorum before the other nodes are renewed too.
func (c *credentialsEdit) waitsForExpiredMembers(ctx context.Context, local part) bool {
	if local.pod == nil || local.ok() || c.wasHealthy(string(host.Etcd)) {
		return false
	}
	members, _ := c.node.members(ctx, local.pod) // without them, the wait goes on
	voters, usable, _ := others(members, func(m member) bool { return !servesExpiredCertificate(ctx, cmp.Or(m.PeerURLs...)) })
	return usable+1 <= voters/2
}

func servesExpiredCertificate(ctx context.Context, address string) (hasExpired bool) {
	u, err := url.Parse(address)
	if err != nil {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	dialer := tls.Dialer{Config: &tls.Config{InsecureSkipVerify: true, VerifyConnection: func(s tls.ConnectionState) error {
		hasExpired = time.Now().After(s.PeerCertificates[0].NotAfter)
		return nil
	}}}
	if conn, err := dialer.DialContext(ctx, "tcp", u.Host); err == nil { // nothing is sent
		conn.Close()
	}
	return hasExpired
}

func (c *credentialsEdit) exerciseNeeds(v view, _ txn.Direction) exerciseNeeds {
	return exerciseNeeds{
		isRepair:   true,
		isOutage:   slices.ContainsFunc(c.awaited, func(name string) bool { return !v[name].ok() }),
		etcdMember: v[string(host.Etcd)].pod,
	}
}
