title: A maintenance script left every node closed
procedure: >
  A patching script closed the nodes, and failed before it opened them again.
source: https://kubernetes.io/docs/tasks/administer-cluster/safely-drain-node/
nodes: 1
repairable: true
conditions:
  workers: [0, 2]
  nodes: [1, 3]
run:
  - node: workstation
    script: |
      if [ $EXTENT = one ]; then
        kubectl cordon $(kubectl get nodes -o name --field-selector spec.unschedulable=false | tee /shared/.open-nodes)
      else
        kubectl taint nodes --all example.com/maintenance=true:NoSchedule
      fi
undo:
  - node: workstation
    script: |
      if [ $EXTENT = one ]; then
        kubectl uncordon $(cat /shared/.open-nodes)
      else
        kubectl taint nodes --all example.com/maintenance-
      fi
