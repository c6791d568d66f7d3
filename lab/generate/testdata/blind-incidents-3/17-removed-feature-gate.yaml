title: The controller manager exits on a feature gate that no longer exists
procedure: >
  To try a new autoscaling option, the operator added a list of feature gates to the controller manager, starting from the list of an
  older cluster. One gate in it was removed from Kubernetes long ago, and the program refuses to start.
source: https://github.com/kubernetes/kubernetes/issues/100988
nodes: 1
repairable: true
conditions:
  nodes: [1]
  addOns: [false]
  background: [pending-pod, wrong-image, crashing-application, unused-claim, full-quota, dead-webhook, repaired-fault]
  cluster: [default, customised]
run:
  - node: cp-1
    script: |
      # add_flag COMPONENT EXISTING NEW puts the flag NEW before the flag EXISTING.
      add_flag() {
        local file=/etc/kubernetes/manifests/$1.yaml
        sed -E "0,/^( *)- ([\"']?$2)/s||\1- $3\n&|" "$file" >/etc/kubernetes/.edit
        grep -qF -- "$3" /etc/kubernetes/.edit
        chmod --reference="$file" /etc/kubernetes/.edit
        mv /etc/kubernetes/.edit "$file"
      }
      add_flag kube-controller-manager --cluster-signing-cert-file --feature-gates=BlockVolume=true,HPAConfigurableTolerance=true
      sleep 30
undo:
  - node: cp-1
    script: |
      sed 's/BlockVolume=true,//' /etc/kubernetes/manifests/kube-controller-manager.yaml >/etc/kubernetes/.edit
      chmod 600 /etc/kubernetes/.edit
      mv /etc/kubernetes/.edit /etc/kubernetes/manifests/kube-controller-manager.yaml
