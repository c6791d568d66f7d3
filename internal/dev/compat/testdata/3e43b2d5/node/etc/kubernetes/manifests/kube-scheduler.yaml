apiVersion: v1
kind: Pod
metadata: {name: kube-scheduler, namespace: kube-system}
spec:
  hostNetwork: true
  containers:
  - name: kube-scheduler
    image: example
    command:
    - kube-scheduler
    - --v=2
    - --kube-api-qps=200
