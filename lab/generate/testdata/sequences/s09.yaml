title: After an upgrade, the API server gets a removed flag
procedure: >
  The operator upgraded the cluster from 1.33 to 1.34. Later, an old security checklist made them add --insecure-port=0, which
  the API server no longer knows.
source: https://github.com/openshift/cluster-kube-apiserver-operator/pull/1347
nodes: 1
repairable: true
upgradeFrom: "1.33"
change:
  - node: cp-1
    script: |
      set -e
      if grep -q ':v1.34.3' /etc/kubernetes/manifests/kube-apiserver.yaml; then
        awk '$1 == "image:" {print $2}' /etc/kubernetes/manifests/etcd.yaml >/shared/s09-etcd-image
      fi
kept:
  - node: cp-1
    script: |
      set -e
      holds() { # FILE TEXT...: ignores comments and quotes
        local text want; text=$(sed 's/#.*//' "$1" | tr -d "\"'" | tr -s ' '); shift
        for want; do grep -qwF -- "$want" <<<"$text" || { echo "missing: $want" >&2; return 1; }; done
      }
      holds /etc/kubernetes/manifests/kube-apiserver.yaml 'kube-apiserver:v1.34.3'
      holds /etc/kubernetes/manifests/kube-controller-manager.yaml 'kube-controller-manager:v1.34.3'
      holds /etc/kubernetes/manifests/kube-scheduler.yaml 'kube-scheduler:v1.34.3'
      if [ -s /shared/s09-etcd-image ]; then holds /etc/kubernetes/manifests/etcd.yaml "$(cat /shared/s09-etcd-image)"; fi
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
      edit() { # FILE SED-ARGUMENTS: atomic, and fails if nothing changes
        local file=$1 tmp=${1/\/manifests/}.new; shift
        cp -p "$file" "$tmp"
        sed "$@" "$file" >"$tmp"
        [ "$(cat "$file")" != "$(cat "$tmp")" ]
        mv "$tmp" "$file"
      }
      api=$(cid kube-apiserver)
      edit /etc/kubernetes/manifests/kube-apiserver.yaml -e '/^    - kube-apiserver$/a\    - --insecure-port=0'
      await gone kube-apiserver "$api"
