package report

import "testing"

func TestClustersAreToldApart(t *testing.T) {
	const here, there = "https://10.0.0.1:6443", "https://10.0.0.2:6443"
	for _, tc := range []struct {
		name string
		a, b ClusterRef
		want bool
	}{
		{"a new address and CA", ClusterRef{"aaaaaa111111", here, ""}, ClusterRef{"bbbbbb111111", there, ""}, false},
		{"behind one access proxy", ClusterRef{"aaaaaa111111", here, ""}, ClusterRef{"aaaaaa222222", here, ""}, true},
		{"an outage", ClusterRef{"aaaaaa111111", here, ""}, ClusterRef{"aaaaaa", here, ""}, false},
		{"an outage at another address", ClusterRef{"aaaaaa111111", here, ""}, ClusterRef{"aaaaaa", there, ""}, true},
		{"an outage behind the same tunnel", ClusterRef{"aaaaaa111111", here, ""}, ClusterRef{"bbbbbb", here, ""}, true},
		{"a new CA without any UID", ClusterRef{"aaaaaa", here, ""}, ClusterRef{"bbbbbb", here, ""}, false},
		{"a report without an ID", ClusterRef{"", here, ""}, ClusterRef{"aaaaaa111111", here, ""}, false},
		{"one of its nodes", ClusterRef{"aaaaaa111111", here, "prod"}, ClusterRef{"aaaaaa", "", "cp-1"}, false},
		{"another cluster's node", ClusterRef{"aaaaaa", "", "cp-1"}, ClusterRef{"bbbbbb", "", "cp-1"}, true},
		{"only names", ClusterRef{Name: "prod"}, ClusterRef{Name: "staging"}, true},
	} {
		if tc.a.IsOther(tc.b) != tc.want || tc.b.IsOther(tc.a) != tc.want {
			t.Errorf("%s: got %t and %t, want %t", tc.name, tc.a.IsOther(tc.b), tc.b.IsOther(tc.a), tc.want)
		}
	}
}
