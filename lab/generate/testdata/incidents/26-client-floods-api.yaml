title: A reporting tool lists all ConfigMaps in a loop, and starves other service accounts
procedure: >
  A new release of the tool lost its cache and its pause between requests. It shares a priority level with every other service account.
source: https://kubernetes.io/docs/concepts/cluster-administration/flow-control/#good-practices
nodes: 1
repairable: true
conditions:
  workers: [0, 2]
  cluster: [default, customised]
run:
  - node: cp-1
    script: |
      kubectl create namespace reports
      head -c 150000 /dev/urandom | base64 -w0 >/tmp/page
      for n in $(seq 40); do kubectl -n reports create configmap page-$n --from-file=/tmp/page; done
      kubectl -n reports create serviceaccount inventory
      kubectl create clusterrolebinding inventory --clusterrole=view --serviceaccount=reports:inventory
      echo "Authorization: Bearer $(kubectl -n reports create token inventory --duration=2h)" >/root/inventory.header
      systemd-run --unit=inventory -p StandardOutput=null curl --silent --parallel --parallel-max 250 --user-agent inventory/2.0 \
        --cacert /etc/kubernetes/pki/ca.crt --header @/root/inventory.header 'https://10.88.0.11:6443/api/v1/configmaps?timeoutSeconds=[60-9000000]'
      sleep 20
works:
  - node: workstation
    script: |
      timeout 3 kubectl get configmaps -A -o name >/dev/null
undo:
  - node: cp-1
    script: |
      systemctl stop inventory
