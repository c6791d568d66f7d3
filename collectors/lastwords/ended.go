package lastwords

import (
	"net/url"
	"strconv"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/logs"
)

// Recently is how long after its end a process is asked for its last words. Source:
// kubernetes-mixin, KubePodCrashLooping, which looks at 10 minutes.
const Recently = 10 * time.Minute

// endBytes is what is read of a log at most, which the API server counts from the
// first of the last lines on: with less the last of them could be missing.
const endBytes = 1 << 20

// Query returns the parameters of a request for the end of a container's last finished run.
func Query(container string, running bool) string {
	q := url.Values{"container": {container}, "tailLines": {strconv.Itoa(lastLines)}, "limitBytes": {strconv.Itoa(endBytes)}}
	if running { // of one that is not, the kubelet gives the last run by itself
		q.Set("previous", "true")
	}
	return q.Encode()
}

// Ended is what each process of the control plane said last that has ended of
// late. Nothing is asked where none has.
var Ended = &collectors.Fact[Tail]{
	ID:    "lastwords.ended",
	Doc:   "the last log lines of control-plane processes that exited in the last ten minutes",
	Needs: []collectors.Any{cluster.Instances, cluster.Clock},
	Targets: func(s *collectors.Snapshot) ([]collectors.Target, error) {
		all, gap := cluster.Instances.One(s)
		if gap != nil {
			return nil, gap
		}
		skew, _ := cluster.Clock.One(s)
		now := s.At.Add(skew) // pods tell times by the cluster's clock
		var out []collectors.Target
		for _, i := range all {
			runs := !i.Started.IsZero()
			if i.Loose || i.LastExit == "" || runs && now.Sub(i.Started) > Recently {
				continue
			}
			out = append(out, collectors.Target{
				Component: collectors.Pods, Name: i.Namespace + "/" + i.Pod, Node: i.Node,
				Addr: "kube:/api/v1/namespaces/" + url.PathEscape(i.Namespace) + "/pods/" + url.PathEscape(i.Pod) + "/log?" + Query(string(i.Role), runs),
			})
		}
		return out, nil
	},
	Ask: func(_ *collectors.Snapshot, t collectors.Target) []collectors.Request {
		return []collectors.Request{logs.Request(t.Addr)}
	},
	Read: func(rs []collectors.Answered) (Tail, error) {
		a := rs[0]
		if err := logs.NotServed(a); err != nil {
			return Tail{}, err
		}
		t := Read("", a.Body)
		if len(t.Lines) == 0 {
			return t, collectors.Gapf(collectors.Absent, "its log is empty")
		}
		return t, nil
	},
}
