title: A clean-up deleted default ClusterRoleBindings
procedure: >
  The operator removed bindings that an audit had listed as unused. The list included some that the control plane needs.
source: https://kubernetes.io/docs/reference/access-authn-authz/rbac/#auto-reconciliation
nodes: 1
repairable: true
conditions:
  workers: [0, 2]
  nodes: [1, 3]
run:
  - node: workstation
    script: |
      kubectl delete clusterrolebinding system:kube-scheduler
      [ $EXTENT = one ] || kubectl delete clusterrolebinding system:controller:replicaset-controller
undo:
  - node: workstation
    script: |
      kubectl create clusterrolebinding system:kube-scheduler --clusterrole=system:kube-scheduler --user=system:kube-scheduler
      [ $EXTENT = several ] || exit 0
      name=system:controller:replicaset-controller
      kubectl create clusterrolebinding $name --clusterrole=$name --serviceaccount=kube-system:replicaset-controller
      kubectl -n shop annotate replicasets -l app=cart --overwrite retry=now
