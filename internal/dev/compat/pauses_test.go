package compat

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"mvdan.cc/sh/v3/shell"

	"github.com/ktriage/ktriage/internal/fix/sequence"
	"github.com/ktriage/ktriage/internal/report"
)

// The plan of 0af444ad has paused an Application of Argo CD. It was killed before it could bypass that Application's webhook.
var pausing = unfinishedPlan{release{commit: "0af444ad"}, "49a686"}

const (
	pausedApplication = "/apis/argoproj.io/v1alpha1/namespaces/cd/applications/infra"
	ownedWebhook      = webhooks + "guard"
)

// want requires the failurePolicy of the webhook, and an Application that is either paused or syncs as before.
func (x interruption) want(t *testing.T, policy string, isPaused bool) {
	t.Helper()
	if got := leaves(t, x.get(ownedWebhook))["/webhooks/0/failurePolicy"]; got != policy {
		t.Errorf("got the failurePolicy %v, want %s", got, policy)
	}
	text := x.get(pausedApplication)
	app := leaves(t, text)
	syncs := app["/spec/syncPolicy/automated/selfHeal"] == true && app["/spec/syncPolicy/automated/prune"] == false
	if isMarked := strings.Contains(text, "ktriage.dev/"); isMarked != isPaused || syncs == isPaused {
		t.Errorf("want the Application paused: %t, got %s", isPaused, text)
	}
}

// paste runs a command of the release, with this machine's paths.
func (x interruption) paste(t *testing.T, want int, command string) string {
	t.Helper()
	args, err := shell.Fields(command, nil)
	if err != nil {
		t.Fatal(err)
	}
	return x.ktriage(t, want, append(append(args[1:], "--yes"), x.flags...)...)
}

func TestAPlanWithAPauseIsResumed(t *testing.T) {
	t.Parallel()
	x := pausing.interrupted(t)
	const improved = 5 // the webhook still has no backend
	out := x.fix(t, improved, "--resume "+pausing.id+" --yes --node=false --sampling-window 1s --wait 0")
	if got := x.record(t); got.Stage != sequence.Applied || len(got.Steps[0].EditIDs) != 1 {
		t.Errorf("got %+v, want an applied plan that has not repeated its pause\n%s", got, out)
	}
	x.want(t, "Ignore", true)
}

func TestAPlanWithAPauseIsUndone(t *testing.T) {
	t.Parallel()
	x := pausing.interrupted(t)
	x.fix(t, 0, "undo "+pausing.id+" --yes")
	if got := x.record(t).Stage; got != sequence.Undone {
		t.Errorf("got the stage %s, want %s", got, sequence.Undone)
	}
	x.want(t, "Fail", false)
}

func TestAPauseIsFoundWithoutItsJournal(t *testing.T) {
	t.Parallel()
	x := pausing.interrupted(t)
	out := x.ktriage(t, 1, "doctor", "--only", "setup-owner-paused", "--node=false", "--window", "1s", "-o", "json", "--kubeconfig", x.kubeconfig(t))
	for _, step := range decode[report.Report](t, out).Problems[0].Remedies {
		if strings.HasPrefix(step.Command, "ktriage fix object") {
			x.paste(t, 0, step.Command)
		}
	}
	x.want(t, "Fail", false)
}

func TestAStoredCommandRunsOnlyOnItsCluster(t *testing.T) {
	t.Parallel()
	const kubeSystem, refused = "/api/v1/namespaces/kube-system", 4
	x := pausing.interrupted(t)
	lift, own := x.record(t).Steps[0].Remedy.Lift[0], x.get(kubeSystem)
	x.put(kubeSystem, strings.Replace(own, "7c2e4d1f", "00000000", 1))
	x.paste(t, refused, lift)
	x.want(t, "Fail", true)
	x.put(kubeSystem, own)
	x.paste(t, 0, lift)
	x.want(t, "Fail", false)
}

// The simulated API server has no TLS, so its ID has only the digest of kube-system's UID. This is the other half.
func TestTheIDOfAClusterThatIsDown(t *testing.T) {
	const printed = "d24e17" // by 0af444ad
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusBadGateway) }))
	defer proxy.Close()
	config := kubeconfig(t, map[string]any{
		"server": "https://api.compat.test", "proxy-url": proxy.URL, "certificate-authority-data": []byte(read(t, "testdata/05691949/ca.crt")),
	})
	beforeExpiry := machine{ahead: time.Until(time.Date(2027, time.January, 9, 0, 0, 0, 0, time.UTC))}
	out := beforeExpiry.ktriage(t, 3, "doctor", "--kubeconfig", config, "--node=false", "--only", "function-read", "--window", "1s", "-o", "json")
	if got := decode[report.Report](t, out).Cluster.ID; string(got) != printed {
		t.Errorf("got %s, want %s", got, printed)
	}
}
