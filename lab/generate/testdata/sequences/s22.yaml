title: After an upgrade, etcd's manifest is not moved back
procedure: >
  The operator upgraded the cluster from 1.33 to 1.34. Later, they restarted etcd by moving its manifest to their home
  directory, and forgot to move it back.
source: https://www.github.com/yuyicai/update-kube-cert
nodes: 1
repairable: true
upgradeFrom: "1.33"
change:
  - node: cp-1
    script: |
      set -e
      if grep -q ':v1.34.3' /etc/kubernetes/manifests/kube-apiserver.yaml; then
        awk '$1 == "image:" {print $2}' /etc/kubernetes/manifests/etcd.yaml >/shared/s22-etcd-image
      fi
kept:
  - node: cp-1
    script: |
      set -e
      holds() { # FILE TEXT...: ignores comments and quotes
        local text want; text=$(sed 's/#.*//' "$1" | tr -d "\"'" | tr -s ' '); shift
        for want; do grep -qwF -- "$want" <<<"$text" || { echo "missing: $want" >&2; return 1; }; done
      }
      etcd=/etc/kubernetes/manifests/etcd.yaml
      [ -e $etcd ] || etcd=/root/etcd.yaml
      holds /etc/kubernetes/manifests/kube-apiserver.yaml 'kube-apiserver:v1.34.3'
      holds /etc/kubernetes/manifests/kube-controller-manager.yaml 'kube-controller-manager:v1.34.3'
      holds /etc/kubernetes/manifests/kube-scheduler.yaml 'kube-scheduler:v1.34.3'
      if [ -s /shared/s22-etcd-image ]; then holds $etcd "$(cat /shared/s22-etcd-image)"; fi
      [[ $(timeout 10 /usr/bin/kubelet --version) == *v1.34.3* ]]
      # The DaemonSet can be checked only while the API server answers.
      if image=$(timeout 5 kubectl -n kube-system get daemonset kube-proxy -o 'jsonpath={.spec.template.spec.containers[0].image}'); then
        [[ $image == *:v1.34.3 ]]
      fi
run:
  - node: cp-1
    script: |
      set -e
      await() { until "$@" >/dev/null 2>&1; do [ $SECONDS -lt 240 ] || { echo "timed out: $*" >&2; return 1; }; sleep 1; done; }
      cid() { crictl ps -q --state running --name "^$1\$"; }
      gone() { local now; now=$(cid "$1") && [[ $now != *"${2:-none}"* ]]; }
      etcd=$(cid etcd)
      mv /etc/kubernetes/manifests/etcd.yaml /root/etcd.yaml
      await gone etcd "$etcd"
