package load

import (
	"fmt"
	"slices"
	"testing"

	"github.com/ktriage/ktriage/internal/model/sample"
)

func TestHandMatchesARealAPIServer(t *testing.T) {
	want := []int{5, 13, 18, 41, 84, 110} // the QueueIndex values in its dump_requests
	if got := slices.Sorted(slices.Values(hand("global-default", "kubernetes-admin", 128))); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestQueuesNameAWatcherOnlyIfItIsUnique(t *testing.T) {
	const leaker, idle = accountPrefix + "shop:leaker", accountPrefix + "shop:idle"
	var q sample.Queues
	var progress [128]int
	for n := range 25 { // one request per dump
		progress[hand(accountSchema, leaker, 128)[n%handSize]]++
		dump := "PriorityLevelName, Index, NextDispatchR\n"
		for i, r := range progress {
			dump += fmt.Sprintf("workload-low, %d, %dss\n", i, r)
		}
		if err := q.Add(dump); err != nil {
			t.Fatal(err)
		}
	}
	s := Survey{
		Accounts:     map[string]float64{leaker: handRate(q, leaker), idle: handRate(q, idle)},
		WatchSchemas: map[string]float64{accountSchema: 4, KubeletSchema: 50},
	}
	r := &Resource{Name: "pods", Before: Traffic{WatchGrowth: 4}, During: Traffic{WatchGrowth: 4}}
	if c := s.Watcher(r); c.User != leaker || !c.Deduced || s.Accounts[leaker] != 4 {
		t.Errorf("got %+v from rates %v", c, s.Accounts)
	}
	s.Accounts[idle] = 3
	if c := s.Watcher(r); c != (Client{Schema: accountSchema}) {
		t.Errorf("with two busy accounts: got %+v", c)
	}
}
