package certs

import (
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

func TestScreen(t *testing.T) {
	now := time.Date(2026, 1, 2, 0, 0, 0, 0, time.UTC)
	row := func(kind, of string, fromDay, toDay int) Row {
		from := now.AddDate(0, 0, fromDay)
		return Row{Kind: kind, Of: of, NotBefore: &from, NotAfter: now.AddDate(0, 0, toDay), DaysLeft: toDay}
	}
	good, unverified := row(CA, etcdCA, -1, 300), row(Serving, "scheduler/a", -400, -35)
	unverified.Breaks = breaksNothing
	for _, tt := range []struct {
		rows   []Row
		unseen []Unseen
		want   string
	}{
		{nil, nil, "UNKNOWN  No certificate"},
		{[]Row{good}, []Unseen{{Reason: collectors.Timeout}}, "UNKNOWN  Some certificates could not be read"},
		{[]Row{unverified, good}, nil, "OK  No certificate expires soon. The etcd CA expires next, in 300d"},
		{[]Row{row(Serving, "apiserver/a", -10, 20)}, nil, "OK  "},
		{[]Row{row(Serving, "apiserver/a", 0, 2)}, nil, "EXPIRING  "},
		{[]Row{row(CA, etcdCA, -3000, 60)}, nil, "EXPIRING  The etcd CA expires in 60d"},
		{[]Row{row(Serving, "apiserver/a", -300, 20), good}, nil, "EXPIRING  The API server serving certificate on a expires in 20d"},
		{[]Row{row(Client, self, -300, -3), good}, nil, "EXPIRED  The client certificate in the kubeconfig expired 3d ago"},
		{[]Row{good, row(Serving, "etcd-peer/a", 1, 400)}, nil, "INVALID  The etcd peer certificate on a is not valid before 2026-01-03"},
		{[]Row{row(Serving, "/pki/a.crt", -1, 300), row(Serving, "/pki/b.crt", -1, 300)}, nil, "serving certificate in /pki/b.crt"},
	} {
		var s layout.Screen
		Table{At: now, Rows: tt.rows, Unseen: tt.unseen}.Draw(&s, false)
		if !strings.Contains(s.String(), tt.want) {
			t.Errorf("got\n%swant %q", &s, tt.want)
		}
	}
}

func TestConfiguredWarningPeriod(t *testing.T) {
	now := time.Date(2026, 1, 2, 0, 0, 0, 0, time.UTC)
	from := now.AddDate(-9, 0, 0)
	table := Table{At: now, Rows: []Row{{Kind: CA, Of: etcdCA, NotBefore: &from, NotAfter: now.AddDate(0, 0, 150)}}}
	table.Tune(checks.Tuning{"ca-expiring": {"warn": {Value: checks.Secs(180 * 24 * time.Hour)}}})
	var s layout.Screen
	table.Draw(&s, false)
	if want := "EXPIRING  The etcd CA expires in 150d"; !strings.Contains(s.String(), want) {
		t.Errorf("got\n%swant %q", &s, want)
	}
}

func TestTheCertificatesOfOneFileKeepTheirRows(t *testing.T) {
	var rows []Row
	for _, node := range []string{"a", "b"} {
		rows = append(rows, Row{Kind: CA, Of: "/kubelet.crt", Node: node}, Row{Kind: Serving, Of: "/kubelet.crt", Node: node})
	}
	var got []string
	for _, r := range together(rows, time.Time{}) {
		got = append(got, r.name())
	}
	if want := "CA in /kubelet.crt on a and b; serving certificate in /kubelet.crt on a and b"; strings.Join(got, "; ") != want {
		t.Errorf("got %q, want %s", got, want)
	}
}
