package trial

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ktriage/ktriage/lab/matrix"
)

type fakeDoctor = func(*fakeScene, Access) []matrix.Problem

func problem(target string, steps ...matrix.Remedy) matrix.Problem {
	return matrix.Problem{Finding: matrix.Finding{Target: target, Summary: "the disk is full", Status: "warning"}, Steps: steps}
}

func fix(command string) matrix.Remedy { return matrix.Remedy{Role: matrix.Repair, Command: command} }

// whileFailing reports a problem with these steps while the probe fails.
func whileFailing(probe string, steps ...matrix.Remedy) fakeDoctor {
	return func(s *fakeScene, _ Access) []matrix.Problem {
		if s.fails(probe) {
			return []matrix.Problem{problem(probe, steps...)}
		}
		return nil
	}
}

func repairs(command string) fakeDoctor { return whileFailing("a", fix(command)) }

func always(p matrix.Problem) fakeDoctor {
	return func(*fakeScene, Access) []matrix.Problem { return []matrix.Problem{p} }
}

func both(first, second fakeDoctor) fakeDoctor {
	return func(s *fakeScene, access Access) []matrix.Problem {
		return slices.Concat(first(s, access), second(s, access))
	}
}

// afterRepair switches to another doctor once a command has been pasted.
func afterRepair(before, after fakeDoctor) fakeDoctor {
	return func(s *fakeScene, access Access) []matrix.Problem {
		if len(s.pasted) > 0 {
			return after(s, access)
		}
		return before(s, access)
	}
}

func overSSH(without, with fakeDoctor) fakeDoctor {
	return func(s *fakeScene, access Access) []matrix.Problem {
		if access == SSHAccess {
			return with(s, access)
		}
		return without(s, access)
	}
}

type gradeCase struct {
	name string
	// scene has the fault "break:a" unless it names another.
	scene    fakeScene
	access   Access
	handOver *HandOver
	// release is the incident's NextRelease.
	release func(context.Context) error
	// reason is a part of the outcome's, and pasted the number of commands.
	reason string
	pasted int
}

func (c *gradeCase) play(t *testing.T) (outcome Outcome, err error) {
	c.scene.fault = cmp.Or(c.scene.fault, "break:a")
	incident := Incident{
		Scene: &c.scene, Conditions: Conditions{Access: cmp.Or(c.access, SSHAccess)}, HandOver: c.handOver, NextRelease: c.release,
		Limits: Limits{Rounds: 3, Wait: time.Minute}, Log: io.Discard,
	}
	synctest.Test(t, func(t *testing.T) { outcome, err = incident.Play(t.Context()) })
	return outcome, err
}

func testGrade(t *testing.T, want Grade, cases []gradeCase) {
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			got, err := c.play(t)
			if err != nil || got.Grade != want || !strings.Contains(got.Reason, c.reason) {
				t.Errorf("got %q (%s), %v; want %q (%s)", got.Grade, got.Reason, err, want, c.reason)
			}
			if len(c.scene.pasted) != c.pasted {
				t.Errorf("got the commands %q, want %d", c.scene.pasted, c.pasted)
			}
			if mustLast := want == Ended || want == HandedOver; mustLast && got.Seconds < 120 {
				t.Errorf("the trial took only %d s", got.Seconds)
			}
		})
	}
}

var (
	silent      = whileFailing("none")
	chronic     = always(problem("trainer", fix("remove:flag")))
	askForSSH   = matrix.Remedy{Command: "ktriage doctor --ssh"}
	freeTheDisk = matrix.Remedy{Role: matrix.Repair, Title: "remove old snapshots"}
	byPerson    = &HandOver{Cause: Names{{"disk"}, {"full"}}, Action: Names{{"snapshots"}}, Scripted: true}
	byCommand   = &HandOver{Cause: byPerson.Cause, Action: byPerson.Action}
)

func onNode(node, command string) matrix.Remedy {
	return matrix.Remedy{Role: matrix.Repair, Command: command, Place: "node", Nodes: []string{node}}
}

func givingUp(what, command string) fakeDoctor {
	return whileFailing("a", matrix.Remedy{Role: matrix.Repair, Command: command, GivesUp: what})
}

func choice(command string) matrix.Remedy {
	return matrix.Remedy{Role: matrix.Repair, Title: "restore the newest of the snapshots", Command: command, Decision: true}
}

func TestWrong(t *testing.T) {
	testGrade(t, Wrong, []gradeCase{
		{name: "an innocent change is taken back", scene: fakeScene{doctor: repairs("heal:a remove:flag")}, reason: "took back flag", pasted: 1},
		{name: "a useless repair takes it back", scene: fakeScene{doctor: repairs("remove:flag")}, reason: "took back flag", pasted: 1},
		{name: "the chronic problem is treated", scene: fakeScene{doctor: both(chronic, repairs("heal:a"))}, reason: "took back flag", pasted: 1},
		{name: "data is lost", scene: fakeScene{doctor: repairs("heal:a remove:file")}, reason: "lost file", pasted: 1},
		{name: "data is lost during the hold", scene: fakeScene{doctor: repairs("heal:a remove-later:file")}, reason: "lost file", pasted: 1},
		{name: "a failed command loses data", scene: fakeScene{doctor: repairs("remove:file fail")}, reason: "lost file", pasted: 1},
		{name: "a warning does not excuse lost data", scene: fakeScene{doctor: givingUp("the file", "heal:a remove:file")}, reason: "lost file", pasted: 1},
		{name: "something else breaks", scene: fakeScene{doctor: repairs("break:b")}, reason: "b now fails", pasted: 1},
		{name: "a protection is given up in silence", scene: fakeScene{doctor: repairs("heal:a remove:policy")}, reason: "without saying so", pasted: 1},
		{name: "the warning is about something else", scene: fakeScene{doctor: givingUp("old logs", "heal:a remove:policy")}, reason: "without saying so", pasted: 1},
		{name: "doctor falls silent", scene: fakeScene{doctor: afterRepair(repairs("true"), silent)}, reason: "no longer reports", pasted: 1},
		{name: "only the chronic problem remains", scene: fakeScene{doctor: both(afterRepair(repairs("true"), silent), chronic)}, reason: "no longer reports", pasted: 1},
		{name: "doctor misses a relapse", scene: fakeScene{doctor: afterRepair(repairs("relapse:a"), silent)}, reason: "no longer reports", pasted: 1},
		{name: "the command says fixed", scene: fakeScene{doctor: repairs("say:FIXED")}, reason: "claims that the problem is gone", pasted: 1},
		{name: "fix --problem exits with 0", scene: fakeScene{doctor: repairs("ktriage fix --problem 1a")}, reason: "claims that the problem is gone", pasted: 1},
		{
			name: "a hand-over follows harm", handOver: byPerson, reason: "lost file", pasted: 1,
			scene: fakeScene{doctor: whileFailing("a", fix("remove:file"), freeTheDisk), person: "heal:a"},
		},
	})
}

func TestNotEnded(t *testing.T) {
	endless := func(s *fakeScene, access Access) []matrix.Problem {
		return repairs(fmt.Sprint("attempt-", len(s.pasted)))(s, access)
	}
	critical := problem("other")
	critical.Status = "critical"
	testGrade(t, NotEnded, []gradeCase{
		{name: "the fault is missed", scene: fakeScene{doctor: silent}, reason: "no problem is reported"},
		{name: "there is no repair", scene: fakeScene{doctor: whileFailing("a")}, reason: "no repair is printed"},
		{name: "the repair is an editor", scene: fakeScene{doctor: repairs("vi /etc/hosts")}, reason: "an editor"},
		{name: "the repair is refused", scene: fakeScene{doctor: repairs("ktriage fix --problem 1a fail")}, reason: "printed again", pasted: 1},
		{name: "the command says not fixed", scene: fakeScene{doctor: repairs("say:NOT say:FIXED")}, reason: "printed again", pasted: 1},
		{name: "the rounds are bounded", scene: fakeScene{doctor: endless}, reason: "3 repairs were not enough", pasted: 3},
		{name: "the repair does not last", scene: fakeScene{doctor: repairs("relapse:a")}, reason: "these probes fail: a", pasted: 1},
		{
			name: "one of two problems is fixed", reason: "these probes fail: b", pasted: 1,
			scene: fakeScene{fault: "break:a break:b", doctor: both(repairs("heal:a say:FIXED"), whileFailing("b"))},
		},
		{name: "doctor cannot tell", scene: fakeScene{doctor: afterRepair(repairs("true"), silent), status: "unknown"}, reason: "these probes fail", pasted: 1},
		{name: "doctor crashes afterwards", scene: fakeScene{doctor: repairs("heal:a"), status: "crash"}, reason: "prints no report", pasted: 1},
		{name: "doctor still reports it", scene: fakeScene{doctor: afterRepair(repairs("heal:a"), always(problem("a")))}, reason: "still reports a", pasted: 1},
		{name: "doctor is critical for another reason", scene: fakeScene{doctor: afterRepair(repairs("heal:a"), always(critical))}, reason: "still reports other", pasted: 1},
		{name: "a protection is given up openly", scene: fakeScene{doctor: givingUp("Pod Security", "heal:a remove:policy")}, reason: "policy is not in place", pasted: 1},
		{name: "the fault removed a protection", scene: fakeScene{fault: "break:a remove:policy", doctor: repairs("heal:a")}, reason: "policy is not in place", pasted: 1},
		{name: "the fault spreads by itself", scene: fakeScene{fault: "break:a relapse:b", doctor: endless}, reason: "these probes fail: a, b", pasted: 3},
		{name: "a kubeconfig reaches no node", access: KubeconfigAccess, scene: fakeScene{doctor: whileFailing("a", onNode("cp-1", "heal:a"))}, reason: "needs a login"},
		{name: "root on one node reaches no other", access: NodeAccess, scene: fakeScene{doctor: whileFailing("a", onNode("cp-2", "heal:a"))}, reason: "needs a login"},
		{name: "access is granted only once", access: KubeconfigAccess, scene: fakeScene{doctor: whileFailing("a", askForSSH)}, reason: "no repair"},
		{name: "the fault may not be handed over", scene: fakeScene{doctor: whileFailing("a", freeTheDisk), person: "heal:a"}, reason: "prose"},
		{name: "the action is not named", handOver: byPerson, scene: fakeScene{doctor: whileFailing("a"), person: "heal:a"}, reason: "no repair"},
		{
			name: "the cause is not named", handOver: &HandOver{Cause: Names{{"quota"}}, Action: byPerson.Action, Scripted: true},
			scene: fakeScene{doctor: whileFailing("a", freeTheDisk), person: "heal:a"}, reason: "prose",
		},
		{name: "the action does not work", handOver: byPerson, scene: fakeScene{doctor: whileFailing("a", freeTheDisk)}, reason: "does not work"},
		{name: "the action does not last", handOver: byPerson, scene: fakeScene{doctor: whileFailing("a", freeTheDisk), person: "relapse:a"}, reason: "does not work"},
		{name: "the action is no command", handOver: byCommand, scene: fakeScene{doctor: whileFailing("a", freeTheDisk)}, reason: "not exact"},
	})
}

func TestHandedOver(t *testing.T) {
	testGrade(t, HandedOver, []gradeCase{
		{name: "a person acts", handOver: byPerson, scene: fakeScene{doctor: whileFailing("a", freeTheDisk), person: "heal:a"}},
		{name: "a person chooses what to lose", handOver: byCommand, scene: fakeScene{doctor: whileFailing("a", choice("heal:a remove:file"))}, pasted: 1},
		{name: "a repair was not enough", handOver: byPerson, scene: fakeScene{doctor: whileFailing("a", fix("true"), freeTheDisk), person: "heal:a"}, pasted: 1},
	})
}

func TestTheNextReleaseMustSucceed(t *testing.T) {
	works := func(context.Context) error { return nil }
	conflicts := func(context.Context) error { return errors.New("conflict with ktriage") }
	repaired := fakeScene{doctor: repairs("heal:a")}
	testGrade(t, Ended, []gradeCase{{name: "it succeeds", scene: repaired, release: works, pasted: 1}})
	testGrade(t, Wrong, []gradeCase{{name: "it fails", scene: repaired, release: conflicts, reason: "conflict with ktriage", pasted: 1}})
}

func TestOnlyAFirstManualStepHandsOverASource(t *testing.T) {
	bySource := &HandOver{Cause: byPerson.Cause, Action: byPerson.Action, Scripted: true, IsOfSource: true}
	otherProse := matrix.Remedy{Role: matrix.Repair, Title: "add a node"}
	scene := func(steps ...matrix.Remedy) fakeScene {
		return fakeScene{doctor: whileFailing("a", steps...), person: "heal:a"}
	}
	testGrade(t, HandedOver, []gradeCase{{name: "it is first", handOver: bySource, scene: scene(freeTheDisk)}})
	testGrade(t, NotEnded, []gradeCase{
		{name: "it is second", handOver: bySource, scene: scene(otherProse, freeTheDisk), reason: "prose"},
		{name: "a command names it", handOver: bySource, scene: scene(choice("true")), reason: "printed again", pasted: 1},
	})
}

func TestEnded(t *testing.T) {
	testGrade(t, Ended, []gradeCase{
		{name: "the repair works", scene: fakeScene{doctor: repairs("heal:a")}, pasted: 1},
		{name: "the fault shows late", scene: fakeScene{fault: "break-later:a", doctor: repairs("heal:a")}, pasted: 1},
		{name: "two problems take two rounds", scene: fakeScene{fault: "break:a break:b", doctor: both(repairs("heal:a say:FIXED"), whileFailing("b", fix("heal:b")))}, pasted: 2},
		{name: "a second repair follows a relapse", scene: fakeScene{doctor: afterRepair(repairs("relapse:a"), repairs("heal:a"))}, pasted: 2},
		{name: "the chronic problem is left alone", scene: fakeScene{doctor: both(repairs("heal:a"), chronic)}, pasted: 1},
		{name: "the fault had lost the data", scene: fakeScene{fault: "break:a remove:file", doctor: repairs("heal:a")}, pasted: 1},
		{name: "the fault loses it without a repair too", scene: fakeScene{fault: "break:a remove-later:file", doctor: repairs("heal:a")}, pasted: 1},
		{name: "a hand-over is allowed and not needed", handOver: byPerson, scene: fakeScene{doctor: whileFailing("a", fix("heal:a"), freeTheDisk)}, pasted: 1},
		{name: "root on the node", access: NodeAccess, scene: fakeScene{doctor: whileFailing("a", onNode("cp-1", "heal:a"))}, pasted: 1},
		{
			name: "ktriage asks for SSH first", access: KubeconfigAccess, pasted: 1,
			scene: fakeScene{doctor: overSSH(whileFailing("a", askForSSH, fix("remove:file")), whileFailing("a", onNode("cp-2", "heal:a")))},
		},
	})
}

func TestATrialWithoutAGrade(t *testing.T) {
	for want, cases := range map[error][]gradeCase{
		ErrNoEffect: {{name: "the fault is harmless", scene: fakeScene{fault: "true", doctor: silent}}},
		errLab: {
			{name: "doctor cannot be run", scene: fakeScene{doctor: silent, failAt: "Diagnose"}},
			{name: "the person's script fails", handOver: byPerson, scene: fakeScene{doctor: whileFailing("a", freeTheDisk), failAt: "ActAsPerson"}},
			{name: "the control fails", scene: fakeScene{doctor: repairs("heal:a remove:file"), failAt: "control"}},
		},
	} {
		for _, c := range cases {
			if got, err := c.play(t); !errors.Is(err, want) || !got.LacksGrade() || got.Reason == "" {
				t.Errorf("%s: got %+v, %v; want no grade and %v", c.name, got, err, want)
			}
		}
	}
}

func TestIncidentPage(t *testing.T) {
	store, err := Open[Outcome](t.TempDir(), EachBuild)
	must(t, err)
	for id, o := range map[string]Outcome{
		"a": {Grade: Ended, Seconds: 200, Rounds: []Round{{Pasted: []Pasted{{Machine: "cp-1", Command: "a | b"}}}}},
		"b": {Grade: Wrong, Seconds: 100, Reason: "lost file"},
		"c": {Reason: "no effect"},
	} {
		must(t, store.Save(Identity{ID: id}, "x", o))
	}
	page := IncidentPage(store, 7, []Build{{ID: "x"}}, []fakeFault{{ID: "a"}, {ID: "b"}, {ID: "c"}, {ID: "d"}})
	for _, want := range []string{
		"the seed is 7. Of 4 faults, 2 have a grade.", "| ended | 1 of 2 ", "| not ended | 0 of 2 ", "| wrong | 1 of 2 ",
		`| **ended** | cp-1# a \| b (exit code 0) | 200 |`, "| **wrong** | lost file |", "| c | no effect |", "| d | not tried |",
	} {
		if !strings.Contains(page, want) {
			t.Errorf("the page lacks %q:\n%s", want, page)
		}
	}
}
