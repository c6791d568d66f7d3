package exercise

import (
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// The duties of a program, as exercises.
type duties struct {
	watched   []Name // are cheap enough for every restart
	main      []Name // show that the program does its job
	dependent []Name // are other programs' work, which some of its settings can stop
}

func dutiesOf(program host.Role) duties {
	switch program {
	case host.APIServer:
		return duties{
			watched: []Name{
				setup.TryRead, setup.TryWrite, setup.TryIdentities, setup.TryDenial, setup.TryEarlierTokens, setup.TryNewToken,
				setup.TryAggregation, setup.TryAPIEndpoint, setup.TryServerNames, setup.TryPodLogs, setup.TryRunningPods,
			},
			main: []Name{setup.TryRead, setup.TryWrite, setup.TryIdentities},
			dependent: []Name{
				setup.TryAdmit, setup.TryReconcile, setup.TrySchedule, setup.TryStartPods,
				setup.TryEndpoints, setup.TryServices, setup.TryServiceDNS,
			},
		}
	case host.Etcd:
		return duties{
			watched:   []Name{setup.TryRead, setup.TryWrite, setup.TryEtcdAlarms, setup.TryEtcdPeers, setup.TryRunningPods},
			main:      []Name{setup.TryRead, setup.TryWrite, setup.TryEtcdAlarms},
			dependent: []Name{setup.TryStartPods},
		}
	case host.Controllers:
		return duties{
			main:      []Name{setup.TryReconcile, setup.TryLeadership},
			dependent: []Name{setup.TryStartPods, setup.TryEndpoints, setup.TryServices, setup.TryRunningPods},
		}
	case host.Scheduler:
		return duties{main: []Name{setup.TrySchedule, setup.TryLeadership}}
	case host.Kubelet:
		return duties{watched: []Name{setup.TryNodeReady, setup.TryRunningPods, setup.TryPodLogs}, main: []Name{setup.TryNodeReady, setup.TryRunningPods, setup.TryStartPods}}
	}
	return duties{}
}

// exercisesOfFunction is keyed by the failure of a function. It leaves out those that every restart of their program exercises.
var exercisesOfFunction = map[condition.Kind][]Name{
	condition.AdmitFails:      {setup.TryAdmit},
	condition.ScheduleFails:   {setup.TrySchedule},
	condition.ReconcileFails:  {setup.TryReconcile},
	condition.StartPodsFails:  {setup.TryStartPods},
	condition.ServicesFail:    {setup.TryEndpoints, setup.TryServices},
	condition.ClusterDNSFails: {setup.TryDNS},
}
