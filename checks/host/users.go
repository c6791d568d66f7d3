package host

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/host"
)

// A user is named from these rates on, and only if it reaches a tenth of the first (project defaults).
const (
	notableBytes = 100 << 10
	notableCores = 0.1
	mostUsers    = 3
)

// DiskUsers names those who wrote and read most, or says that nobody did or could be seen.
func DiskUsers(u host.Usage) string {
	var out []string
	users := slices.DeleteFunc(u.ByDisk(), func(x host.User) bool { return float64(x.Bytes()) < notableBytes*u.Seconds })
	for _, x := range users[:min(len(users), mostUsers)] {
		if x.Bytes() < users[0].Bytes()/10 {
			continue
		}
		var did []string
		if x.Written >= x.Bytes()/10 {
			did = append(did, "wrote "+checks.Bytes(x.Written))
		}
		if x.Read >= x.Bytes()/10 {
			did = append(did, "read "+checks.Bytes(x.Read))
		}
		text := who(x, "") + " " + strings.Join(did, " and ")
		if x.OnEtcdDisk() {
			text += " on etcd's disk"
		} else if x.OnOtherDisk() {
			text += " on a disk that etcd does not use"
		}
		out = append(out, text)
	}
	if u.Blind.Denied > 0 {
		out = append(out, fmt.Sprintf("no permission to read the I/O of %s: run ktriage as root, with CAP_SYS_PTRACE", checks.Count(u.Blind.Denied, "process")))
	}
	return listUsers(u, out, "no process reached "+checks.Bytes(notableBytes)+"/s")
}

// CPUUsers names those who used most CPU time, or says that nobody did or could be seen.
func CPUUsers(u host.Usage) string {
	var out []string
	users := u.ByCPU()
	for _, x := range users[:min(len(users), mostUsers)] {
		if x.CPU >= notableCores*u.Seconds && x.CPU >= users[0].CPU/10 {
			out = append(out, fmt.Sprintf("%s used %.1f cores", who(x, ""), x.CPU/u.Seconds))
		}
	}
	return listUsers(u, out, fmt.Sprintf("no process reached %.1f cores", notableCores))
}

func listUsers(u host.Usage, users []string, nobody string) string {
	text := cmp.Or(strings.Join(users, "; "), nobody)
	if u.Blind.Confined {
		text += "; processes outside ktriage's PID namespace, or hidden by hidepid, are not visible"
	}
	return text
}

// who names a user: "rsync (PID 300, unit backup.service)". more is added in the parentheses.
func who(u host.User, more string) string {
	name, id, owner := u.Name, fmt.Sprintf("PID %d", u.PID), ""
	if u.Pod != "" {
		owner = "pod " + u.Pod
	} else if u.Unit != "" {
		owner = "unit " + u.Unit
	}
	switch {
	case u.Brief:
		name, id = "short-lived children of "+u.Parent, fmt.Sprintf("PID %d", u.ParentPID)
		if u.Name != "" {
			name = u.Name + " and other " + name
		}
	case u.Name == "":
		name, id, owner = owner, "", ""
	case u.PID == 0 && u.ParentPID != 0:
		name, id = u.Name+" processes under "+u.Parent, fmt.Sprintf("PID %d", u.ParentPID)
	case u.PID == 0:
		name, id = u.Name+" processes", ""
	}
	if details := slices.DeleteFunc([]string{id, owner, more}, func(s string) bool { return s == "" }); len(details) > 0 {
		name += " (" + strings.Join(details, ", ") + ")"
	}
	return name
}
