package etcdmatch

import "testing"

func TestAMistypedServerDoesNotHideTheOnlyEtcd(t *testing.T) {
	client := Client{Flags: Settings{"etcd-servers": "https://127.0.0.1:2378", "etcd-servers-overrides": "/events#https://events.example:2379"}}
	manifest := Definition{Settings: Settings{"listen-client-urls": "https://127.0.0.1:2379"}, HasUsualName: true}
	if (Node{Client: client}).MainDefinition([]Definition{manifest}) != 0 {
		t.Error("etcd.yaml is taken for the remote etcd of Events")
	}
	client.StorePorts = []string{"4002"}
	managed := Node{Client: client, Processes: []Process{
		{Settings: Settings{"listen-client-urls": "https://0.0.0.0:4001"}, InPod: true},
		{Settings: Settings{"listen-client-urls": "https://0.0.0.0:4002"}, InPod: true},
	}}
	if got := managed.Separate(nil, nil); got[0] || !got[1] {
		t.Errorf("of a distribution's two etcds, got %v as separate, want only the second", got)
	}
}
