package objectedit

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/internal/live/journal"
)

func TestOneWayEditsAreRefused(t *testing.T) {
	s := newServer(t)
	s.put("/api/v1/namespaces/shop/services/front", parse(t, "{kind: Service, spec: {type: LoadBalancer}}"))
	s.put("/api/v1/nodes/a", parse(t, "{kind: Node, spec: {taints: [{key: old, effect: NoExecute}]}}"))
	version := s.version
	s.want(s.fix("service/front", "set spec.type=NodePort"), "deletes the load balancer")
	s.want(s.fix("node/a", "append spec.taints={key: new, effect: NoExecute}"), "deletes the node's pods")
	s.want(s.fix("node/a", "set spec.taints[key=old].value=other"), "deletes the node's pods")
	s.want(s.fix("secret/db", "set immutable=true"), "immutable until it is deleted")
	if s.version != version {
		t.Error("something was written")
	}
	s.want(s.fix("node/a", "append spec.taints={key: new, effect: NoSchedule}"), "", "\nto undo it: ")
	s.want(s.fix("node/a", "remove spec.taints[key=old]"), "", "an undo deletes the node's pods")
}

func TestAnUndoIsPromisedOnlyForKnownFields(t *testing.T) {
	for _, tt := range []struct{ version, kind, before, after, want string }{
		{"apps/v1", "Deployment", "{replicas: 1}", "{replicas: 2}", ""},
		{"example.com/v1", "Deployment", "{replicas: 2}", "{replicas: 1}", "only the text of spec.replicas,"},
		{"apps/v1", "Deployment", "{replicas: 1}", "{replicas: 2, revisionHistoryLimit: 0}", "only the text of spec.revisionHistoryLimit,"},
		{"flowcontrol.apiserver.k8s.io/v1", "FlowSchema", "{}", "{matchingPrecedence: 5}", ""},
		{"v1", "PersistentVolumeClaim", "{}", "{storageClassName: fast}", "cannot be undone"},
	} {
		head := "{apiVersion: " + tt.version + ", kind: " + tt.kind + ", spec: "
		x := &object{Before: parse(t, head+tt.before+"}"), After: parse(t, head+tt.after+"}")}
		if got := x.undoLimit(); (got == "") != (tt.want == "") || !strings.Contains(got, tt.want) {
			t.Errorf("%s %s: got %q, want %q", tt.kind, tt.after, got, tt.want)
		}
	}
}

func TestAnUndoThatTheServerRejectsIsReported(t *testing.T) {
	s := newServer(t)
	s.deny = func(r *http.Request) int {
		if r.Method == http.MethodPost {
			return http.StatusForbidden
		}
		return 0
	}
	s.want(s.fix("cm/settings", "delete"), "", "an undo may be impossible", "\nto try an undo anyway: ktriage fix undo")
}

func TestWhatMayHaveMigratedDataIsNotRolledBack(t *testing.T) {
	const (
		image, claim      = "set spec.template.spec.containers[0].image=db:9", "persistentVolumeClaim: {claimName: data}"
		arguments         = "set spec.template.spec.containers[0].args=[upgrade]"
		running           = "containerStatuses: [{state: {running: {}}}]"
		held, wasRestored = "NOT restored: pod new has run", "the previous content was restored"
	)
	for _, tt := range []struct{ name, volume, change, status, want string }{
		{"a new image is starting", claim, image, running, held},
		{"an init container has crashed", claim, image, "initContainerStatuses: [{restartCount: 1}]", held},
		{"new arguments on a host path", "hostPath: {path: /srv/db}", arguments, running, held},
		{"the image was never pulled", claim, image, "containerStatuses: [{state: {waiting: {reason: ErrImagePull}}}]", wasRestored},
		{"the status lags", claim, image, "phase: Pending", "NOT restored: pod new is bound to a node"},
		{"a Secret is missing", claim, image, "containerStatuses: [{state: {waiting: {reason: CreateContainerConfigError}}}]", wasRestored},
		{"a directory of the node", "hostPath: {path: /opt/cni/bin}", arguments, running, wasRestored},
		{"the data ends with the pod", "emptyDir: {}", arguments, running, wasRestored},
		{"a new image may use an external database", "emptyDir: {}", image, running, held},
		{"only an unchanged sidecar has started", "emptyDir: {}", image,
			"containerStatuses: [{name: sidecar, state: {running: {}}}, {state: {waiting: {reason: ErrImagePull}}}]", wasRestored},
		{"the program is the same", claim, "set spec.template.spec.containers[0].resources.limits.memory=1Mi", running, wasRestored},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			s := newServer(t)
			s.change(web, "kind", "StatefulSet")
			s.change(web, "spec.template", parse(t, "{spec: {containers: [{image: 'db:8', volumeMounts: [{name: data}]}], volumes: [{name: data, "+tt.volume+"}]}}"))
			s.change(shopPods+"old", "status.phase", "Running")
			writes := 0
			s.stored = func(document) {
				writes++
				s.put(shopPods+"new", parse(t, "{spec: {nodeName: a}, status: {"+tt.status+"}}"))
			}
			s.want(s.fix("deploy/web", tt.change), tt.want)
			if tt.want != held {
				return
			}
			if all, _ := s.runner.Journal.Entries(); writes != 1 || !all[0].Stage.Unfinished() {
				t.Errorf("got %d writes and the stage %s, want one unfinished write", writes, all[0].Stage)
			}
			s.runner.Timeout = time.Minute
			s.want(s.undo(), "", "back that up first", "Ctrl-C restores, unless", "the previous version may not read the data")
		})
	}
}

func TestTheVersionOfACustomResourceIsNotRolledBack(t *testing.T) {
	s := newServer(t)
	s.change(web, "apiVersion", "databases.example.com/v1")
	s.stored = func(document) { delete(s.objects, "/readyz") }
	s.want(s.fix("deploy/web", "set spec.serverVersion=v9"), "data may have been migrated since spec.serverVersion changed")
	s.wantField(web, "spec.serverVersion", "v9")
}

func TestOnlyWhatWasSeenToWorkIsVerified(t *testing.T) {
	s := newServer(t)
	s.want(s.fix("cm/settings", "set data.mode=new"), "", "is applied, but not verified", "depends on data.mode", "restores only the text")

	s = newServer(t)
	s.change(web, "spec.paused", true)
	s.want(s.fix("deploy/web", "set spec.template.image=new"), "", "is applied, but not verified", "depends on spec.template.image")

	s = newServer(t)
	s.stored = func(document) { s.pod("new", "True") }
	s.want(s.fix("deploy/web", "set spec.template.image=new"), "", "is verified")
}

func TestWhichHostPathsHaveData(t *testing.T) {
	for want, paths := range map[bool]string{
		true:  "/run /sys/fs/bpf /proc /dev /lib/modules /etc/cni/net.d /var/lib/calico /var/log/pods /var/lib/k0s/kubelet/plugins",
		false: "/ /var/lib /var/lib/longhorn/ /var/lib/rook /dev/sdb /usr/local/pgsql /var/logstore",
	} {
		for hostPath := range strings.FieldsSeq(paths) {
			if got := isNodePath(hostPath); got != want {
				t.Errorf("isNodePath(%s) = %t, want %t", hostPath, got, want)
			}
		}
	}
}

func TestAStagedTemplateThatHasRunIsNotRolledBack(t *testing.T) {
	const held = "NOT restored: pod new has run"
	for _, tt := range []struct {
		field    string
		from     any
		to, want string
	}{
		{"spec.updateStrategy.rollingUpdate.partition", int64(3), "0", held},
		{"spec.updateStrategy.type", "OnDelete", "RollingUpdate", held},
		{"spec.paused", true, "false", held},
		{"spec.replicas", int64(0), "1", held},
		{"spec.replicas", int64(1), "2", "the previous content was restored"},
	} {
		t.Run(tt.field+"="+tt.to, func(t *testing.T) {
			t.Parallel()
			s := newServer(t)
			s.change(web, "spec.volumeClaimTemplates", []any{document{}})
			s.change(web, tt.field, tt.from)
			s.stored = func(document) { s.put(shopPods+"new", parse(t, "{status: {phase: Running}}")) }
			s.want(s.fix("deploy/web", "set "+tt.field+"="+tt.to), tt.want)
		})
	}
}

func TestAFailedUndoSaysWhichContentIsInPlace(t *testing.T) {
	for _, tt := range []struct {
		field, message string
		value          any
		stage          journal.Stage
	}{
		{"spec.serverVersion", "the undo stays in place", nil, journal.Undone},
		{"spec.mode", "the edited content was restored", "v9", journal.Done},
	} {
		s := newServer(t)
		s.change(web, "apiVersion", "databases.example.com/v1")
		s.want(s.fix("deploy/web", "set "+tt.field+"=v9"), "")
		s.stored = func(document) { delete(s.objects, "/readyz") }
		s.want(s.undo(), tt.message)
		s.wantField(web, tt.field, tt.value)
		if all, _ := s.runner.Journal.Entries(); all[0].Stage != tt.stage {
			t.Errorf("%s: got the stage %s, want %s", tt.field, all[0].Stage, tt.stage)
		}
	}
}

func TestAGoodSampleAtTheTimeoutVerifiesNothing(t *testing.T) {
	defer func(was time.Duration) { settle = was }(settle)
	settle = time.Hour
	s := newServer(t)
	s.stored = func(document) { s.pod("new", "True") }
	s.want(s.fix("deploy/web", "set spec.template.image=new"), "", "not verified: --timeout passed before it had stayed healthy")
}

func TestAnUndoIsVerifiedByACompleteRollout(t *testing.T) {
	for pods, want := range map[int64]string{1: "is undone\n", 2: "is undone, but not verified: the rollout is incomplete"} {
		s := newServer(t)
		s.runner.Timeout = time.Minute
		s.want(s.fix("deploy/web", "set spec.template.spec.nodeSelector.disk=ssd"), "")
		s.change(web, "status.replicas", pods)
		s.want(s.undo(), "", want)
	}
}

func TestFieldsWithOneParentAreNamedByIt(t *testing.T) {
	for want, fields := range map[string][]string{
		"data.mode":               {"data.mode"},
		"spec.conversion":         {"spec.conversion.strategy", "spec.conversion.webhook.clientConfig"},
		"spec.a and spec.suspend": {"spec.a", "spec.suspend"},
	} {
		if got := summarizeFields(fields); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
