package etcd

import (
	_ "embed"
	"fmt"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
)

//go:embed nospace_alarm.md
var nospaceAlarmDoc string

// NoSpaceAlarm looks for the alarm under which etcd refuses every write.
var NoSpaceAlarm = &checks.Check{
	ID:        "etcd-nospace-alarm",
	Component: collectors.Etcd,
	Title:     "etcd has not raised NOSPACE",
	Doc:       nospaceAlarmDoc,
	Observes:  condition.NoSpaceAlarm,
	Needs:     []collectors.Any{etcd.RaisedAlarms, etcd.DB, etcd.OverrideAlarms},
	Remedies:  []checks.Remedy{clearAlarm, verifySpace, showContents},
	Run:       nospaceAlarm,
}

func nospaceAlarm(p *checks.Pass) {
	nospaceInOverrides(p)
	if v := alarm(p, etcd.NoSpace, "etcd documentation, maintenance"); v.Status.Bad() {
		v.WithEffect("etcd rejects writes until the alarm is disarmed, even below quota").Note(checks.NoteReason, "%s", howFull(p))
	}
}

// nospaceInOverrides covers the separate etcds, which often need other credentials.
func nospaceInOverrides(p *checks.Pass) {
	stores, _ := checks.All(p, etcd.OverrideAlarms)
	for _, s := range stores {
		switch _, raised := s.Value.Of(etcd.NoSpace); {
		case s.Gap != nil:
			p.Unknown(s.Target, collectors.Gapf(collectors.OutOfScope,
				"this separate etcd was not checked (%s); select it with --etcd-endpoints %s", s.Gap.Reason, s.Target.Addr).
				Of(collectors.Hidden))
		case raised:
			p.Critical(s.Target, "NOSPACE is raised in the separate etcd at %s", s.Target.Addr).
				WithEffect("writes of %s are rejected", s.Target.Name).
				About(condition.Ref{Kind: condition.RefResource, Program: condition.Etcd, Name: s.Target.Name}).
				Saw(etcd.OverrideAlarms, "alarms", etcd.NoSpace, "none", "").With(etcd.StoreMark, s.Target.Name)
		default:
			p.OK(s.Target, "NOSPACE is not raised in the separate etcd at %s", s.Target.Addr).With(etcd.StoreMark, s.Target.Name)
		}
	}
}

// howFull says how full the databases are now, if that is known: whether there
// is room to make first, or only an alarm to take back.
func howFull(p *checks.Pass) string {
	answers, _ := checks.All(p, etcd.DB)
	least, most, known := 0.0, 0.0, 0
	for _, a := range answers {
		if a.Gap != nil || a.Value.Quota <= 0 {
			continue
		}
		used := float64(a.Value.Size) / float64(a.Value.Quota)
		if known == 0 || used < least {
			least = used
		}
		most = max(most, used)
		known++
	}
	if known == 0 {
		return ""
	}
	text := fmt.Sprintf("the databases are at %s to %s of the quota", checks.Percent(least), checks.Percent(most))
	if checks.Percent(least) == checks.Percent(most) {
		text = fmt.Sprintf("the database is at %s of the quota", checks.Percent(most))
	}
	if known == len(answers) && most < disarmable { // a member that was not measured may still be full
		return text + " now, but the alarm is left over from earlier"
	}
	return text
}

// alarm judges whether an alarm is raised.
func alarm(p *checks.Pass, name, source string) *checks.Verdict {
	a, gap := checks.One(p, etcd.RaisedAlarms)
	if gap != nil {
		return p.Unknown(etcd.Cluster, gap)
	}
	members, raised := a.Of(name)
	switch {
	case raised:
		return p.Critical(etcd.Cluster, "%s is raised%s", name, by(members)).Saw(a.From, "alarms", name, "none", source)
	case a.Hidden:
		return p.Unknown(etcd.Cluster, collectors.Gapf(collectors.Absent, "another alarm is raised, and the health endpoint reports only one").With(etcd.Remedy))
	default:
		return p.OK(etcd.Cluster, "%s is not raised", name).Saw(a.From, "alarms", "none", "none", source)
	}
}

func by(members []string) string {
	if len(members) == 0 {
		return ""
	}
	return " by " + checks.List(members, 5)
}
