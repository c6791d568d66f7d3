apiVersion: v1
kind: Pod
metadata: {name: kube-controller-manager, namespace: kube-system}
spec:
  hostNetwork: true
  containers:
  - name: kube-controller-manager
    image: example
    command:
    - kube-controller-manager
    - --v=2
    - --kube-api-qps=200
