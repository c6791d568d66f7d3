package host

import (
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/ktriage/ktriage/internal/dev/fuzzseed"
	"github.com/ktriage/ktriage/internal/kube/cmdline"
)

// FuzzKernelTexts reads any text as each of those that the kernel gives: other
// programs choose their names, their arguments and where they are mounted.
func FuzzKernelTexts(f *testing.F) {
	fuzzseed.Add(f)
	for _, s := range []string{
		"22 1 8:1 / / rw,relatime shared:1 - ext4 /dev/sda1 rw\n23 22 0:5 / /a\\040b ro - tmpfs tmpfs rw",
		"1 (a) b) (c) S 1 1 1 0 -1 0 0 0 0 0 0 0 0 0 20 0 1 0 5 0 0", "etcd\x00--name\x00a", "4:memory:/a\n0::/b", "0::/kubepods/x",
		"  0: 0100007F:0CEA 00000000:0000 0A 00000000:00000000 00:00000000 00000000 0 0 31337 1\n  1: 00000000000000000000000001000000:1 0:0 0A 0 0 0 0 0 7 1",
		"some avg10=0.00 avg60=0.00 avg300=0.00 total=0\nfull avg10=NaN avg60=-1 avg300=0 total=1e400",
		"6,1,2,-;oom-kill:constraint=CONSTRAINT_MEMCG,nodemask=(null),cpuset=/,mems_allowed=0,oom_memcg=/a,task_memcg=/a/b,task=etcd,pid=1,uid=0",
		"nr_periods 1\nnr_throttled 2\nthrottled_usec 3", "apiVersion: v1\nkind: Pod\nmetadata: {name: x}\nspec: {containers: [{name: etcd, image: x, command: [etcd]}]}",
		"2026-01-02T03:04:00Z stderr F F0102 03:04:00.000000 1 x.go:1] end",
	} {
		f.Add([]byte(s))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		clean := func(what string, texts ...string) {
			for _, s := range texts {
				if !utf8.ValidString(s) && utf8.Valid(b) {
					t.Errorf("%s: %q", what, s)
				}
			}
		}
		mounts := ParseMounts(b)
		if m, ok := MountOf(mounts, "/var/lib/etcd"); ok && !strings.HasPrefix("/var/lib/etcd", m.Point) {
			t.Errorf("%q is said to hold /var/lib/etcd", m.Point)
		}
		name, _, _, _ := ParseStat(b)
		clean("stat", name)
		args := ParseCmdline(b)
		clean("cmdline", args...)
		cmdline.Lookup(args, "name")
		ParseCgroup(b, "memory")
		for _, l := range ParseListeners(b) {
			if l.Port < 0 || l.Port > 65535 || l.Addr == "" {
				t.Errorf("listener %+v", l)
			}
		}
		if p, ok := ParsePressure(b); ok && p.Some.Avg10 < 0 {
			t.Errorf("pressure %+v", p)
		}
		ParseQuota(b)
		var k Kernel
		if _, text, ok := ParseKmsg(b); ok {
			k.Line(time.Unix(0, 0), text)
		}
		k.Line(time.Unix(0, 0), string(b))
		if len(k.Disk) > maxDiskLines {
			t.Errorf("%d lines of disks", len(k.Disk))
		}
		m := ParseManifest("/etc/kubernetes/manifests/etcd.yaml", b)
		m.OnHost("/data")
	})
}

// FuzzRuntimeReplies reads any bytes as what a container runtime answers.
func FuzzRuntimeReplies(f *testing.F) {
	fuzzseed.Add(f)
	c := protowire.AppendString(protowire.AppendTag(nil, 1, protowire.BytesType), "id")
	c = protowire.AppendVarint(protowire.AppendTag(c, 6, protowire.VarintType), 2)
	f.Add(protowire.AppendBytes(protowire.AppendTag(nil, 1, protowire.BytesType), c))
	f.Add(ListRequest())
	f.Add([]byte{0x0a, 0xff})
	f.Add([]byte{0x08, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x01})
	f.Fuzz(func(t *testing.T, b []byte) {
		var r ContainerRuntime
		var one Container
		if r.ReadVersion(b) == nil && len(r.Name) > 3*maxText {
			t.Errorf("a name of %d bytes", len(r.Name))
		}
		r.ReadList(b)
		one.ReadStatus(b)
		for _, c := range r.Containers {
			if RoleOf(string(c.Role)) == "" {
				t.Errorf("a container of the role %q", c.Role)
			}
		}
	})
}

// FuzzParseEtcdConfig reads what lies on a node, which anybody may have written.
func FuzzParseEtcdConfig(f *testing.F) {
	fuzzseed.Add(f)
	f.Add([]byte("data-dir: /srv/data\nname: a\nclient-transport-security: {client-cert-auth: true, cert-file: /a}\npeer-transport-security:\n  cert-file: /b\nheartbeat-interval: 500\nlog-outputs: [stderr]\n"))
	f.Add([]byte("{}"))
	f.Add([]byte("peer-transport-security: 7"))
	f.Fuzz(func(t *testing.T, b []byte) {
		args, err := ParseEtcdConfig(b)
		if err != nil {
			return
		}
		if len(args) == 0 || RoleOfCommand(args) != Etcd {
			t.Fatalf("%q is no command line of etcd's", args)
		}
		for _, a := range args[1:] {
			if !strings.HasPrefix(a, "--") || !strings.Contains(a, "=") {
				t.Errorf("%q is no flag", a)
			}
		}
	})
}
