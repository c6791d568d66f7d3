package vitals

import (
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/suite"
	"github.com/ktriage/ktriage/collectors"
)

func TestThresholds(t *testing.T) {
	want := map[string]float64{
		"fsync p99": 0.128, "commit p99": 0.1, "peer rtt p99": 0.15, "db size": 750, "pending": 5, "apply lag": 1000,
		"write p99": 1, "read p99": 1, "etcd p99": 1, "datastore p99": 1, "error ratio": 0.01,
	}
	vs := []Vital{{Component: collectors.Etcd, Name: "db quota", Value: 1000}}
	for component, byName := range gauges {
		for name := range byName {
			vs = append(vs, Vital{Component: component, Name: name, Unit: map[string]string{"error ratio": "%"}[name]})
		}
	}
	for _, v := range WithThresholds(vs, suite.All(), checks.Tuning{"etcd-backend-commit-slow": {"warn": {Value: 0.1}}}) {
		if v.Threshold != want[v.Name] {
			t.Errorf("%s: got %v, want %v", v.Name, v.Threshold, want[v.Name])
		}
	}
}
