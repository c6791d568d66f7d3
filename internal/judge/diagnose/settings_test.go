package diagnose

import (
	"strings"
	"testing"
)

func TestWhichSettingExplainsAFailure(t *testing.T) {
	const (
		now      = "seen:redundancy ok #from=10000; "
		change   = "; ha-flag-drift /x@cp-1 info is=config-changed "
		ofAPI    = change + "component=kube-apiserver "
		justNow  = " #from=9900"
		lastWeek = " #from=-600000"

		noLogs      = "seen:reach-kubelets nodes/cp-1@cp-1 critical"
		key         = ofAPI + "setting=--key serves=reach-kubelets-fails setting-edit=removed setting-needed"
		types       = ofAPI + "setting=--types serves=reach-kubelets-fails"
		apiDown     = "host-component-down /kube-apiserver@cp-1 role=kube-apiserver critical #from=9920"
		etcdDown    = "host-component-down /etcd@cp-1 role=etcd critical #from=9920"
		noLeader    = "host-etcd-no-leader /etcd@cp-1 role=etcd critical #from=9920"
		etcdFile    = change + "component=etcd setting=/etcd.yaml setting-edit=touched"
		noCNI       = "log:cni-not-ready nodes/cp-1@cp-1 role=kubelet says=cause critical"
		cniFile     = "; host-pod-network /cni@cp-1 info is=config-changed component=container-runtime setting=/cni serves=start-pods-fails mentioned-as=CNI"
		noEtcd      = "log:etcd-unreachable apiserver/cp-1@cp-1 role=kube-apiserver says=suggests #from=9930"
		noProvider  = "log:auth-provider-failing apiserver/cp-1@cp-1 role=kube-apiserver says=suggests refused #from=9930"
		noAttempt   = "pod-pending-no-condition pods #from=9930"
		ofScheduler = change + "component=kube-scheduler setting=--feature-gates serves=schedule-fails" + justNow
		noRoom      = "scheduler-unschedulable-pods pods owner=kube-system/coredns #from=9930"
		reserved    = change + "component=kubelet setting=kubeReserved serves=start-pods-fails setting-edit=added"
		maxPods     = change + "component=kubelet setting=maxPods serves=start-pods-fails setting-limit=pods-per-node"
		full        = "scheduler-unschedulable-pods pods owner=shop/web limit-reached=pods-per-node #from=9930"
		noStart     = "seen:start-pods nodes/cp-1@cp-1 critical"
		noSandbox   = "log:sandbox-failing nodes/cp-1@cp-1 role=kubelet says=suggests #from=9930"
		ofRuntime   = change + "component=container-runtime "
		noBackend   = "ha-route-failing /load-balancer critical is=load-balancer-failing failure"
		noLease     = "lease-expired /kube-system/kube-controller-manager critical core"
		busy        = "; host-cpu-busy /cp-1@cp-1"
		noAPI       = "log:api-removed controllers/cp-1@cp-1 role=kube-controller-manager says=suspect #from=9930"
		lostLease   = "log:lease-lost controllers/cp-1@cp-1 role=kube-controller-manager #from=9930"
		denied      = "log:rbac-denied role=kube-controller-manager says=cause"
		role        = "; ha-flag-drift /role info is=config-changed serves=reconcile-fails setting="
	)
	for _, tt := range []struct{ name, findings, says, want string }{
		{"a server's setting that serves reads", noAPI + ofAPI + "setting=--runtime-config serves=reads-fail setting-edit=added" + justNow, "", "--runtime-config likely"},
		{"but not one that cannot give a client that answer", noAPI + ofAPI + "setting=--audit-policy-file serves=writes-fail setting-edit=added" + justNow, "", "- likely"},
		{"a lowered request size", "etcd-request-too-large" + change + "component=etcd setting=--max-request-bytes serves=writes-fail setting-limit=request-size" + justNow, "", "--max-request-bytes likely"},
		{"a raised request size that the error quotes", "etcd-request-too-large" + change + "component=etcd setting=--max-request-bytes serves=writes-fail setting-limit=request-size setting-raised mentioned-as=2097152" + justNow, "larger than max (2300000 vs. 2097152)", "- confirmed"},
		{"a restart that costs the Lease", lostLease + ofAPI + "setting=--issuer" + justNow, "", "--issuer likely"},
		{"but not once there is a leader again", lostLease + "; kcm-no-leader ok" + ofAPI + "setting=--issuer" + justNow, "", "- symptom"},
		{"an admission setting rejects pods", "replicaset-failedcreate blames=admission-denied #from=9930" + ofAPI + "setting=--plugins serves=admit-fails" + justNow, "", "--plugins likely"},
		{"but not pods that were rejected before", "replicaset-failedcreate blames=admission-denied" + lastWeek + ofAPI + "setting=--plugins serves=admit-fails" + justNow, "", "- confirmed"},
		{"a limit that is reached", full + maxPods + justNow, "", "maxPods likely"},
		{"a needed setting before a busy node", noLease + busy + role + "binding setting-edit=removed setting-needed", "", "binding confirmed - risk"},
		{"but not one that only serves the function", noLease + busy + role + "binding" + justNow, "", "- likely"},
		{"a reached limit before a later change", noRoom + " limit-reached=pods-per-node; seen:dns critical" + maxPods + " setting-edit=added" + justNow + reserved + " #from=9910", "", "maxPods likely 1"},
		{"one that serves the function before a later one", noLogs + types + justNow + ofAPI + "setting=--other #from=9910", "", "--types likely 1"},
		{"a fault before a later change", apiDown + "; setup-key-mismatch /k@cp-1 critical is=config-changed component=kube-apiserver setting=--cert" + justNow +
			ofAPI + "setting=--other #from=9910", "", "--cert confirmed"},
		{"unless it was raised", full + maxPods + " setting-raised" + justNow, "", "- likely"},
		{"not a limit with room", noStart + "; scheduler-unschedulable-pods pods ok" + maxPods + justNow, "", "- symptom"},
		{"a lowered limit whose use is unknown", noStart + maxPods + justNow, "", "maxPods likely"},
		{"a peripheral setting comes last", noLogs + types + " setting-peripheral" + justNow + ofAPI + "setting=--other serves=reach-kubelets-fails" + justNow, "", "--other likely 1"},
		{"a difference alone", "seen:dns ok" + key + justNow, "", ""},
		{"one that the function needs", noLogs + key + justNow, "", "--key confirmed"},
		{"however old", noLogs + key + lastWeek, "", "--key confirmed"},
		{"but not if the node was set up so", noLogs + key + justNow + " setting-original", "", "- symptom"},
		{"one that serves it", noLogs + types + justNow, "", "--types likely"},
		{"only if it is recent", noLogs + types + lastWeek, "", "- symptom"},
		{"or no healthy run has had it", noLogs + types + lastWeek + " healthy-at=1960-01-01T00:00:00Z", "", "--types likely"},
		{"a deletion since the healthy run", noLogs + types + " setting-edit=removed healthy-at=1960-01-01T00:00:00Z", "", "--types likely"},
		{"not an old change that only belongs to the process", apiDown + ofAPI + "setting=--other healthy-at=1960-01-01T00:00:00Z" + lastWeek, "", "- likely"},
		{
			"no object stops a kubelet", "host-kubelet-down /kubelet@cp-1 role=kubelet is=kubelet-down critical; seen:services nodes/cp-1@cp-1 critical; " +
				"setup-changed /x info is=config-changed serves=services-fail setting=proxy setting-of=proxy" + justNow, "", "- likely",
		},
		{"an undated file that the error refers to", noCNI + cniFile, "no CNI network plugin is configured", "/cni confirmed"},
		{"and not for another error of its program", "host-runtime-down /runtime@cp-1 critical" + cniFile, "containerd exits", "- likely"},
		{"not one that serves another", "seen:dns critical" + key + justNow, "", "- symptom"},
		{"a rival leaves doubt", noLogs + types + justNow + key + justNow, "", "--key likely 1"},
		{"an error removes it", noLogs + types + " mentioned-as=DNSName" + justNow + key + justNow, "no DNSName matches", "--types confirmed"},
		{"any setting of a process that is down", apiDown + ofAPI + "setting=--other" + justNow, "", "--other likely"},
		{"but not of another node's", strings.Replace(apiDown, "cp-1", "cp-2", 1) + ofAPI + "setting=--other" + justNow, "", "- likely"},
		{"nor of another program", etcdDown + ofAPI + "setting=--etcd-servers serves=reads-fail mentioned-as=10.0.0.1" + justNow, "10.0.0.1 refuses", "- likely"},
		{"unless that is its kubelet", etcdDown + change + "component=kubelet setting=staticPodPath serves=reads-fail" + justNow, "", "staticPodPath likely"},
		{"not one of a function that fails in turn", "seen:start-pods critical; seen:dns critical" + role + "Corefile serves=cluster-dns-fails" + justNow, "", "- symptom"},
		{"not the unfinished edit that made it", "host-edit-unfinished /kube-apiserver@cp-1 role=kube-apiserver; " + apiDown + ofAPI + "setting=--other mentioned-as=Nobody" + justNow, "unknown mode Nobody", "- confirmed"},
		{"a file that was only touched is no rival of a needed setting", noLogs + types + " setting-edit=touched" + justNow + key + justNow, "", "--key confirmed"},
		{"the runtime's setting for the kubelet's error", noSandbox + ofRuntime + "setting=snapshotter setting-edit=custom mentioned-as=zfs" + justNow, "snapshotter not loaded: zfs", "snapshotter confirmed"},
		{"unless the error is about something else", noSandbox + ofRuntime + "setting=snapshotter setting-edit=custom mentioned-as=zfs" + justNow, "no space left", "- symptom"},
		{"not a full disk", "host-disk-full /var@cp-1 critical failure" + ofAPI + "setting=--other" + justNow, "", "- confirmed"},
		{"a flag that was added in response", "host-component-down /kube-apiserver@cp-1 role=kube-apiserver critical #from=8000" + ofAPI + "setting=--v setting-edit=added" + justNow, "", "- likely"},
		{"one of many custom flags", apiDown + ofAPI + "setting=--audit setting-edit=custom" + justNow, "", "- likely"},
		{"a file that was touched just before", apiDown + ofAPI + "setting=/f setting-edit=touched" + justNow, "", "/f likely"},
		{"a touched manifest of a leaderless member", noLeader + etcdFile + justNow, "", "/etcd.yaml likely"},
		{"unless its peers accept no connections", noLeader + " blames=quorum-lost" + etcdFile + justNow, "", "- likely"},
		{"not ten minutes before", apiDown + ofAPI + "setting=/f setting-edit=touched #from=9320", "", "- likely"},
		{"a file that an undated failure of a function depends on", noLogs + types + " setting-edit=touched #from=9700", "", "--types likely"},
		{"a known difference comes before it", apiDown + ofAPI + "setting=/f setting-edit=touched #from=9910" + ofAPI + "setting=--other" + justNow, "", "--other likely 1"},
		{"a check that names the flag stays", "host-flag-refused /kube-apiserver@cp-1 role=kube-apiserver critical" + ofAPI + "setting=--port mentioned-as=--port" + justNow, "unknown flag: --port", "- confirmed"},
		{"and so does one that says what is wrong with a touched file", "host-cert-refused /c@cp-1 role=kube-apiserver critical" + ofAPI + "setting=/f setting-edit=touched mentioned-as=/f" + justNow, "etcd does not trust /f", "- confirmed"},
		{"or with a file whose content differs", "host-endpoint-wrong /c@cp-1 role=kube-apiserver critical" + ofAPI + "setting=its-server file=/f mentioned-as=/f" + justNow, "the port in /f is wrong", "- confirmed"},
		{"the server's flag for a client's error", "log:api-removed scheduler/cp-1 role=kube-scheduler says=cause #from=9930" + ofAPI + "setting=--emulated-version serves=reads-fail" + justNow, "", "--emulated-version likely"},
		{"any setting of the program that carries a function out", noLogs + ofAPI + "setting=env.HTTPS_PROXY" + justNow, "", "env.HTTPS_PROXY likely"},
		{"what leaves no room for a function's pods", noRoom + "; seen:dns critical" + reserved + justNow, "", "kubeReserved likely"},
		{"but not for an application's", strings.Replace(noRoom, "kube-system/coredns", "shop/web", 1) + reserved + justNow, "", "- likely"},
		{"what fails a load balancer's health check", noBackend + ofAPI + "setting=--anonymous-auth mentioned-as=--anonymous-auth" + justNow, "--anonymous-auth=false rejects it", "--anonymous-auth confirmed"},
		{"but not any flag", noBackend + ofAPI + "setting=--other" + justNow, "", "- confirmed"},
		{"etcd's for the API server's", noEtcd + change + "component=etcd setting=--cert-file" + justNow, "", "--cert-file likely"},
		{"but not one that has no part in the connection", noEtcd + change + "component=etcd setting=--snapshot-count" + justNow, "", "- symptom"},
		{"not another node's etcd", strings.ReplaceAll(noEtcd, "cp-1", "cp-2") + change + "component=etcd setting=--cert-file" + justNow, "", "- symptom"},
		{"not a known setting of another function", apiDown + ofAPI + "setting=--oidc-issuer-url serves=authenticate-fails" + justNow, "", "- likely"},
		{"unless the error names it", apiDown + ofAPI + "setting=--oidc-issuer-url mentioned-as=login" + justNow, "login is no URL", "--oidc-issuer-url confirmed"},
		{"not one that the program has accepted before it fails to connect", noEtcd + ofAPI + "setting=--feature-gates serves=reads-fail" + justNow, "", "- symptom"},
		{"nor one without an address, if a backend refuses connections", noProvider + ofAPI + "setting=--oidc-client-id serves=authenticate-fails" + justNow, "", "- likely"},
		{"but a file that may have that address", noProvider + ofAPI + "setting=--authentication-config serves=authenticate-fails" + justNow, "", "--authentication-config likely"},
		{"a flag of the scheduler whose pods wait", noAttempt + ofScheduler, "", "--feature-gates likely"},
		{"but not if they wait for another", noAttempt + " custom-scheduler=stork" + ofScheduler, "", "- symptom"},
		{"the later edit of a file", noLogs + types + " setting-edit=added" + justNow + ofAPI + "setting=--other serves=reach-kubelets-fails #from=9800", "", "--types likely 1"},
		{"an old minor fault does not explain a crash", etcdDown + "; host-endpoint-wrong /p@cp-1 is=config-changed component=etcd setting=readinessProbe" + lastWeek, "", "- likely readinessProbe confirmed"},
		{"a deleted rule that the error names", denied + role + "a mentioned-as=alice" + role + "b mentioned-as=bob", "user bob is forbidden", "b confirmed"},
		{"and none that it does not", denied + role + "a mentioned-as=alice", "user bob is forbidden", "- confirmed"},
		{"a default that the cluster may never have had", apiDown + ofAPI + "setting=--etcd-servers mentioned-as=db inferred" + justNow, "db refuses", "--etcd-servers likely"},
		{"a flag before the broken reference that it makes", "setup-key-mismatch /k@cp-1 critical is=config-changed role=kube-apiserver setting=--cert; " + apiDown +
			ofAPI + "setting=--keyfile mentioned-as=--keyfile" + justNow, "--keyfile is not the key of --cert", "--keyfile confirmed"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			findings := parseAll(t, now+tt.findings)
			findings[1].Revise().Quoting(tt.says)
			var got []string
			for _, p := range Diagnose(findings).Problems {
				got = append(got, append(p.Root.Values("setting"), "-")[0], string(p.Confidence))
				if n := len(p.Candidates); n > 0 && p.Root.Values("setting") != nil {
					got = append(got, string(rune('0'+n)))
				}
			}
			if s := strings.Join(got, " "); s != tt.want {
				t.Errorf("got %q, want %q", s, tt.want)
			}
		})
	}
}

func TestOnlyAFaultOfTheSameProgramProvesAChangedFlag(t *testing.T) {
	const change = "ha-flag-drift /x@cp-1 info is=config-changed component=etcd setting=--cert-file; "
	for program, want := range map[string]bool{"etcd": true, "kube-apiserver": false} {
		findings := parseAll(t, change+"host-cert-refused /c@cp-1 critical flag=cert-file role="+program)
		p := Problem{Root: findings[0], Symptoms: []Symptom{{Finding: findings[1]}}}
		if _, got := p.FaultInBlamedFlag(); got != want {
			t.Errorf("a fault in the flag of %s: got %t, want %t", program, got, want)
		}
	}
}

func TestTroubleFromBeforeAHarmfulChange(t *testing.T) {
	const broken = "seen:redundancy ok #from=10000; ha-flag-drift /x@cp-1 is=config-changed component=kubelet setting=clusterDomain "
	for findings, want := range map[string]bool{
		"#from=9900; host-disk-full /var@cp-1 #from=7000": true,
		"#from=9900; host-disk-full /var@cp-1 #from=9800": false,
		"#from=9900; host-disk-full /var@cp-1":            false,
		"#from=3000; host-disk-full /var@cp-1 #from=1000": false,
	} {
		problems := Diagnose(parseAll(t, broken+findings)).Problems
		if len(problems) != 2 {
			t.Fatalf("%s: got %d problems, want 2", findings, len(problems))
		}
		for _, p := range problems {
			if p.Preexisting != (want && p.Root.Check == "host-disk-full") {
				t.Errorf("%s: %s is preexisting: %t", findings, p.Root.Check, p.Preexisting)
			}
		}
	}
}

func TestEqualSuspects(t *testing.T) {
	const (
		failure = "seen:redundancy ok #from=10000; seen:reach-kubelets nodes/cp-1@cp-1 critical"
		change  = "; ha-flag-drift /x@cp-1 info is=config-changed component=kube-apiserver "
		first   = change + "setting=--first serves=reach-kubelets-fails #from=9900"
	)
	for name, tt := range map[string]struct {
		other string
		want  int
	}{
		"both serve the function":   {"setting=--second serves=reach-kubelets-fails #from=9900", 1},
		"the other serves another":  {"setting=--second #from=9900", 0},
		"the other is older":        {"setting=--second serves=reach-kubelets-fails #from=9700", 0},
		"the other is known to fit": {"setting=--second serves=reach-kubelets-fails setting-edit=removed setting-needed #from=9900", 0},
	} {
		problems := Diagnose(parseAll(t, failure+first+change+tt.other)).Problems
		if got := len(problems[0].EqualSuspects); got != tt.want {
			t.Errorf("%s: got %d, want %d", name, got, tt.want)
		}
	}
}
