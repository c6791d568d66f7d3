package fileedit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/kube/cmdline"
	"github.com/ktriage/ktriage/internal/maintain/txn"
	"github.com/ktriage/ktriage/internal/model/pki"
)

// planRestarts decides which parts must restart to load the new credentials, and which must work afterwards.
// rotatedCAs are files that the edit does not write, and that their readers may not have loaded yet.
func (e *Edit) planRestarts(v view, all []pki.Credential, rotatedCAs []string) {
	reads, mustRestart := map[host.Role]bool{}, map[host.Role]bool{}
	publicKeys, _ := pki.SigningFiles(e.node.found)
	for _, c := range all {
		if e.writes(c.Path) && c.Reader != "" {
			reads[c.Reader], mustRestart[c.Reader] = true, mustRestart[c.Reader] || !c.Reloads
		}
		for _, file := range []string{c.CAPath, pki.KeyOf(c.CAPath), publicKeys} {
			if !e.writes(file) {
				continue
			}
			for _, role := range e.rolesReading(v, file) {
				reads[role], mustRestart[role] = true, mustRestart[role] || e.hasLoaded(role, file)
			}
		}
	}
	for _, file := range rotatedCAs {
		for _, role := range e.rolesReading(v, file) {
			reads[role], mustRestart[role] = true, true
		}
	}
	affectsAPI := reads[host.APIServer] || reads[host.Etcd]
	if mustRestart[host.Kubelet] {
		e.Restarts, e.Awaited = []string{kubelet}, []string{access(e.node.kubelet)}
	}
	for _, role := range host.Components {
		name := string(role)
		// A running etcd reads its certificates for each connection. An API server that has lost etcd may wait two minutes to retry.
		isStuck := role == host.APIServer && affectsAPI && !v[name].ok()
		switch {
		case v[name].pod == nil:
		case mustRestart[role], isStuck, reads[role] && !v[name].running:
			e.Restarts = append(e.Restarts, name)
		case reads[role], affectsAPI && role != host.Etcd:
			e.Awaited = append(e.Awaited, name)
		}
	}
	for _, name := range v.names() {
		isWritten := slices.ContainsFunc(e.Kubeconfigs, func(file string) bool { return access(file) == name })
		if (isWritten || (affectsAPI && strings.HasPrefix(name, access("")))) && !slices.Contains(e.Awaited, name) {
			e.Awaited = append(e.Awaited, name)
		}
	}
}

// writes reports whether the edit gives a file new content, also through a link.
func (e *Edit) writes(file string) bool {
	for written := range e.after {
		if e.node.resolve(written) == e.node.resolve(file) || written == file {
			return true
		}
	}
	return false
}

// rolesReading returns the components that read a CA's file or sa.pub.
func (e *Edit) rolesReading(v view, file string) (roles []host.Role) {
	for _, role := range host.Components {
		pod := v[string(role)].pod
		if pod != nil && slices.ContainsFunc(cmdline.Parse(pod.Args()), func(f cmdline.Flag) bool { return pod.OnNode(f.Value) == file }) {
			roles = append(roles, role)
		}
	}
	if e.kubeletValue(txn.Forward, "authentication.x509.clientCAFile") == file {
		roles = append(roles, host.Kubelet)
	}
	return roles
}

// hasLoaded reports whether a component may run with the present content of a CA's file. etcd reads its CAs only at its start.
func (e *Edit) hasLoaded(r host.Role, file string) bool {
	processes := e.node.found.Of(r)
	if r != host.Etcd || len(processes) == 0 {
		return true
	}
	info, err := os.Stat(e.node.resolve(file))
	return err == nil && !info.ModTime().After(processes[0].Started.Add(startTimeError))
}

// checkCredentialStarts refuses to bring up an etcd that has lost its data, or an API server whose etcd lacks this node.
func (e *Edit) checkCredentialStarts(ctx context.Context, d txn.Direction) (err error) {
	if e.Kind != edit.Credentials || d == txn.Back {
		return nil
	}
	if etcd := string(host.Etcd); slices.Contains(e.Restarts, etcd) {
		err = e.node.checkStart(e.before[etcd].pod)
	}
	if server := e.before[string(host.APIServer)]; slices.Contains(e.Restarts, string(host.APIServer)) && server.pod != nil && !server.ok() {
		err = errors.Join(err, e.checkStoreBeforeStart(ctx, e.readableStore(server.pod)))
	}
	return err
}

// readableStore returns the API server's store. If the edit repairs its client certificate, the store is read with that of etcd's
// health check.
func (e *Edit) readableStore(apiServer *content.Pod) store {
	s, all := e.node.storeOf(apiServer), pki.Credentials(e.node.found)
	other := all[slices.IndexFunc(all, func(c pki.Credential) bool { return c.Name == pki.EtcdHealthcheck })]
	if e.writes(apiServer.OnNode(apiServer.Flag("etcd-certfile"))) && e.node.root.Exists(other.Path) {
		s.tls.CertFile, s.tls.KeyFile = e.node.resolve(other.Path), e.node.resolve(other.KeyPath)
	}
	return s
}

// kubeletStart is how long a restarted kubelet gets to answer its health check.
const kubeletStart = 30 * time.Second

// restartForCredentials stops no container before the kubelet runs, because nothing would start it again.
func (e *Edit) restartForCredentials(ctx context.Context, d txn.Direction, v view) error {
	for i, name := range e.Restarts {
		if err := e.node.restart(ctx, name, v[name]); err != nil {
			return err
		}
		if name != kubelet || i == len(e.Restarts)-1 {
			continue
		}
		deadline := time.Now().Add(cmp.Or(e.node.maxWait, kubeletStart))
		for err := e.node.probeKubelet(ctx, new(part)); err != nil; err = e.node.probeKubelet(ctx, new(part)) {
			switch {
			case time.Now().Before(deadline) && ctx.Err() == nil:
				sleep(ctx, e.node.poll)
			case d == txn.Back && !slices.Contains(e.Healthy, kubelet): // it did not run with that content before either
				return nil
			default:
				return fmt.Errorf("the kubelet does not run: %w%s", err, prefixed("; last error: ", errorIn(e.node.kubeletLog(ctx))))
			}
		}
	}
	return nil
}

// maxRecovery is how long the parts get to recover. It leaves half of the default timeout for the verification.
const maxRecovery = 90 * time.Second

// awaitRecovery waits for the parts that the credentials should bring back. If one that was down before stays down, it has another
// fault, such as the expired certificates of the other etcd members. The faulty files would not help then, so the edit is kept,
// and that part and those that need it are left out of its verification.
func (e *Edit) awaitRecovery(ctx context.Context) (reasons []string) {
	deadline := time.Now().Add(cmp.Or(e.node.maxWait, maxRecovery))
	for ; ctx.Err() == nil; sleep(ctx, e.node.poll) {
		v := e.observe(ctx, txn.Forward)
		down := slices.DeleteFunc(slices.Concat(e.Restarts, e.Awaited), func(name string) bool { return v[name].ok() })
		if len(down) == 0 {
			break
		}
		if time.Now().Before(deadline) {
			e.startExited(ctx, v, down)
			continue
		}
		wasDown := func(name string) bool { return slices.Contains(down, name) && !slices.Contains(e.Healthy, name) }
		for _, name := range down {
			waitsForOther := name != kubelet && (wasDown(string(host.Etcd)) || (name != string(host.Etcd) && wasDown(string(host.APIServer))))
			if wasDown(name) || waitsForOther {
				e.excused = append(e.excused, name)
				reasons = append(reasons, fmt.Sprintf("%s is not healthy yet: %s", name, cmp.Or(v[name].problem, "it is gone")))
			}
		}
		break
	}
	return reasons
}

// startExited ends the back-off of each component once, as soon as what it needs is healthy.
func (e *Edit) startExited(ctx context.Context, v view, down []string) {
	needs := map[host.Role]host.Role{host.APIServer: host.Etcd, host.Controllers: host.APIServer, host.Scheduler: host.APIServer}
	for _, name := range down {
		in, needed := v[name], v[string(needs[v.role(name)])]
		hasExited := len(in.runs) > 0 && in.runs[0].Exited
		if hasExited && v.role(name) != host.Etcd && (needed.ok() || !needed.seen) && !slices.Contains(e.hastened, name) {
			e.hastened = append(e.hastened, name)
			_ = e.node.restart(ctx, name, in) // otherwise the back-off ends by itself
		}
	}
}
