title: Removing a product also deletes default roles that its bundle repeated
procedure: >
  A deployment tool's install bundle contained copies of built-in roles and bindings under their original names. Applying it changed
  nothing. When the operator removed the tool by deleting everything in the bundle, the built-in objects went too, and their controllers
  are now refused.
source: https://github.com/razee-io/Razee/issues/15
nodes: 1
repairable: true
conditions:
  nodes: [1]
  addOns: [false]
  background: [pending-pod, wrong-image, crashing-application, unused-claim, full-quota, dead-webhook, repaired-fault]
  extent: [one, several]
run:
  - node: workstation
    script: |
      controllers=replicaset
      if [ "$EXTENT" = several ]; then controllers='replicaset deployment job cronjob endpointslice namespace'; fi
      for name in $controllers; do
        kubectl delete clusterrolebinding,clusterrole "system:controller:$name-controller"
      done
works:
  - node: workstation
    script: |
      names=$(printf 'system:controller:%s-controller ' replicaset deployment job cronjob endpointslice namespace)
      kubectl get clusterrole $names && kubectl get clusterrolebinding $names
undo:
  - node: cp-1
    script: |
      # An API server that starts creates the missing defaults again.
      for id in $(crictl ps -q --name '^(kube-apiserver)$'); do crictl stop --timeout 1 "$id" || true; done
      sleep 3
      until kubectl --request-timeout=5s get --raw /readyz >/dev/null 2>&1; do sleep 1; done
      for id in $(crictl ps -q --name '^(kube-controller-manager)$'); do crictl stop --timeout 1 "$id" || true; done
      # A new kubelet process does not wait out the back-off of crashed containers.
      systemctl restart kubelet
