title: A Job on the control-plane node takes etcd's disk
procedure: >
  An export Job tolerates the control-plane taint, and writes to the disk that holds etcd's data. Every WAL fsync waits behind it.
source: https://etcd.io/docs/v3.6/tuning/#disk
nodes: 1
repairable: true
conditions:
  workers: [0, 2]
  nodes: [1]
  cluster: [default, customised]
run:
  - node: workstation
    script: |
      # The lab has no image with a shell, so the pod borrows the node's.
      kubectl create namespace reports
      kubectl -n reports apply -f - <<'END'
      apiVersion: batch/v1
      kind: Job
      metadata: {name: export}
      spec:
        template:
          spec:
            restartPolicy: OnFailure
            terminationGracePeriodSeconds: 1
            tolerations: [{key: node-role.kubernetes.io/control-plane, operator: Exists}]
            nodeSelector: {node-role.kubernetes.io/control-plane: ''}
            volumes:
              - {name: usr, hostPath: {path: /usr}}
              - {name: lib, hostPath: {path: /usr/lib}}
              - {name: lib64, hostPath: {path: /usr/lib64}}
              - {name: out, hostPath: {path: /var/backups, type: DirectoryOrCreate}}
            containers:
              - name: export
                image: registry.k8s.io/pause:3.10.1
                securityContext: {runAsUser: 0}
                command: [/usr/bin/bash, -c, "while :; do /usr/bin/dd if=/dev/zero of=/out/export bs=4M count=25 oflag=direct; done"]
                volumeMounts:
                  - {name: usr, mountPath: /usr, readOnly: true}
                  - {name: lib, mountPath: /lib, readOnly: true}
                  - {name: lib64, mountPath: /lib64, readOnly: true}
                  - {name: out, mountPath: /out}
      END
      kubectl -n reports wait job/export --for=jsonpath='{.status.ready}'=1 --timeout=90s
  - node: cp-1
    script: |
      # A blkio limit that etcd and the Job share stands in for a small disk.
      group=/sys/fs/cgroup/blkio/small-disk device=/sys/dev/block/$(mountpoint -d /)
      [ ! -e $device/partition ] || device=$device/..
      mkdir -p $group
      pgrep -x etcd >$group/cgroup.procs
      pgrep -of '^/usr/bin/bash -c while' >$group/cgroup.procs
      echo "$(cat $device/dev) $((4 << 20))" >$group/blkio.throttle.write_bps_device
      sleep 10
works:
  - node: workstation
    script: |
      for i in 1 2 3 4 5; do timeout 1.5 kubectl annotate --overwrite namespace default probe=$RANDOM; done
undo:
  - node: workstation
    script: |
      kubectl -n reports patch job export -p '{"spec": {"suspend": true}}'
      # The Job controller would need several slow writes to get this far.
      kubectl -n reports delete pods -l job-name=export --wait=false
