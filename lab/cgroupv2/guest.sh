#!/bin/bash
# Runs in the guest of record.sh. Records each case and writes the results as a tar archive to the second disk.
set -eu
cd /out
trap 'tar -cf /dev/nvme0n2 . && sync' EXIT
units=/etc/systemd/system

# truth prints the unit's state. Its cgroup is removed between restarts; the counters of system.slice persist.
truth() {
	echo "== $1, $(date -u)"
	(cd /sys/fs/cgroup/system.slice &&
		grep . etcd.service/{cpu.max,cpu.stat,memory.max,memory.events} memory.events) 2>&1 || true
	systemctl show etcd -p NRestarts -p Result -p MemoryMax -p CPUQuotaPerSecUSec
	systemctl status etcd --no-pager --full --lines=5 || true
}

record() {
	echo "recording $1"
	truth before >"$1.txt"
	ktriage doctor --node --timeout 3m --last-healthy=false --fail-on never --record "$1.tar.gz" 2>&1 | tee "$1.live.txt"
	truth after >>"$1.txt"
}

# limit applies a setting to the running unit.
limit() {
	mkdir -p $units/etcd.service.d
	printf '[Service]\n%s\n' "$1" >$units/etcd.service.d/limit.conf
	systemctl daemon-reload
}

cat >$units/etcd.service <<UNIT
[Unit]
Description=etcd
StartLimitIntervalSec=0

[Service]
Type=notify
ExecStart=/usr/local/bin/etcd --name=etcd-1 --data-dir=/var/lib/etcd \\
  --listen-client-urls=http://127.0.0.1:2379 --advertise-client-urls=http://127.0.0.1:2379 \\
  --listen-peer-urls=http://127.0.0.1:2380 --initial-advertise-peer-urls=http://127.0.0.1:2380 \\
  --initial-cluster=etcd-1=http://127.0.0.1:2380 --listen-metrics-urls=http://127.0.0.1:2381
Restart=always
RestartSec=5

[Install]
WantedBy=multi-user.target
UNIT
# Charge the program's pages to this cgroup. Otherwise, at its memory limit, etcd rereads them instead of being killed.
cat /usr/local/bin/etcd >/dev/null
systemctl enable --now etcd
sleep 10
record healthy

limit CPUQuota=5%
curl -s --rate 10/s -d '{"key":"a2V5","value":"dmFsdWU="}' 'http://127.0.0.1:2379/v3/kv/put?n=[1-100000]' >/dev/null &
writer=$!
sleep 20
record cpu-quota
kill $writer

# The limit is so low that each start is killed at once. Near a higher one, page reclaim starves ktriage of the only CPU.
limit MemoryMax=4M
sleep 30
record memory-max
dmesg | grep -E 'oom-kill:|Killed process|memory: usage' >>memory-max.txt
