package run

import (
	"fmt"
	"os"

	"golang.org/x/term"

	"github.com/ktriage/ktriage/collectors/live"
	"github.com/ktriage/ktriage/internal/live/etcdauth"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// resolveEtcd rejects etcd flags that contradict each other, and completes the user and password.
func (env *Env) resolveEtcd(f *live.EtcdFlags) error {
	if f.ViaExec {
		switch {
		case len(f.Endpoints) > 0:
			return usererr.Usagef("--etcd-via exec finds the members by their pods and cannot be combined with --etcd-endpoints")
		case f.Store != "":
			return usererr.Usagef("--etcd-via exec reaches only the main etcd and cannot be combined with --etcd-store")
		case f.User != "" || f.Password != "":
			return usererr.Usagef("--etcd-via exec cannot be combined with --etcd-user: the password would be in the audit log")
		}
		return nil
	}
	login, err := etcdauth.Resolve(etcdauth.Login{User: f.User, Password: f.Password}, env.Getenv, env.askEtcdPassword)
	if err != nil {
		return usererr.Usage(err)
	}
	f.User, f.Password = login.User, login.Password
	return nil
}

// askEtcdPassword prompts once per invocation. It returns "" without a terminal.
func (env *Env) askEtcdPassword(user string) (string, error) {
	in, ok := env.Stdin.(*os.File)
	if env.etcdPassword != "" || !ok || !term.IsTerminal(int(in.Fd())) {
		return env.etcdPassword, nil
	}
	fmt.Fprintf(env.Stderr, "Password for etcd user %q: ", user)
	password, err := term.ReadPassword(int(in.Fd()))
	fmt.Fprintln(env.Stderr)
	env.etcdPassword = string(password)
	return env.etcdPassword, err
}
