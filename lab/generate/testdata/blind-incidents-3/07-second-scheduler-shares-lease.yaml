title: A second scheduler took the default scheduler's Lease
procedure: >
  The team installed a second scheduler for batch pods, with leader election on and no Lease name of its own. It waited unnoticed for
  the Lease of the default scheduler, and won it when that one was restarted. It serves only its own profile, so ordinary pods are not
  scheduled.
source: https://github.com/kosmos-io/kosmos/issues/117
nodes: 1
repairable: true
conditions:
  nodes: [1]
  addOns: [false]
  background: [pending-pod, wrong-image, crashing-application, unused-claim, full-quota, dead-webhook, repaired-fault]
  owner: [flux]
  cluster: [default, customised]
run:
  - node: workstation
    script: |
      kubectl create namespace scheduling
      image=$(kubectl -n kube-system get pod kube-scheduler-cp-1 -o json | jq -r '.spec.containers[] | select(.name == "kube-scheduler") | .image')
      sed "s|IMAGE|$image|" <<'END' | deliver scheduling packing-scheduler
      apiVersion: v1
      kind: ServiceAccount
      metadata:
        name: packing-scheduler
      ---
      apiVersion: rbac.authorization.k8s.io/v1
      kind: ClusterRole
      metadata:
        name: packing-scheduler
      rules:
        - apiGroups: [coordination.k8s.io]
          resources: [leases]
          verbs: [get, create, update]
        - apiGroups: ['']
          resources: [configmaps]
          resourceNames: [extension-apiserver-authentication]
          verbs: [get, list, watch]
      ---
      apiVersion: rbac.authorization.k8s.io/v1
      kind: ClusterRoleBinding
      metadata:
        name: packing-scheduler
      roleRef:
        apiGroup: rbac.authorization.k8s.io
        kind: ClusterRole
        name: packing-scheduler
      subjects:
        - kind: ServiceAccount
          name: packing-scheduler
          namespace: scheduling
      ---
      apiVersion: rbac.authorization.k8s.io/v1
      kind: ClusterRoleBinding
      metadata:
        name: packing-scheduler-core
      roleRef:
        apiGroup: rbac.authorization.k8s.io
        kind: ClusterRole
        name: system:kube-scheduler
      subjects:
        - kind: ServiceAccount
          name: packing-scheduler
          namespace: scheduling
      ---
      apiVersion: rbac.authorization.k8s.io/v1
      kind: ClusterRoleBinding
      metadata:
        name: packing-scheduler-volumes
      roleRef:
        apiGroup: rbac.authorization.k8s.io
        kind: ClusterRole
        name: system:volume-scheduler
      subjects:
        - kind: ServiceAccount
          name: packing-scheduler
          namespace: scheduling
      ---
      apiVersion: v1
      kind: ConfigMap
      metadata:
        name: packing-scheduler
      data:
        scheduler.yaml: |
          apiVersion: kubescheduler.config.k8s.io/v1
          kind: KubeSchedulerConfiguration
          leaderElection:
            leaderElect: true
          profiles:
            - schedulerName: packing-scheduler
      ---
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        name: packing-scheduler
      spec:
        replicas: 1
        strategy:
          type: Recreate
        selector:
          matchLabels:
            app: packing-scheduler
        template:
          metadata:
            labels:
              app: packing-scheduler
            annotations:
              config-revision: '1'
          spec:
            terminationGracePeriodSeconds: 2
            tolerations:
              - key: node-role.kubernetes.io/control-plane
                operator: Exists
                effect: NoSchedule
            securityContext:
              runAsNonRoot: true
              runAsUser: 65535
              seccompProfile:
                type: RuntimeDefault
            serviceAccountName: packing-scheduler
            volumes:
              - name: config
                configMap:
                  name: packing-scheduler
            containers:
              - name: scheduler
                image: IMAGE
                securityContext:
                  allowPrivilegeEscalation: false
                  capabilities:
                    drop: [ALL]
                command: [kube-scheduler, --config=/config/scheduler.yaml]
                volumeMounts:
                  - name: config
                    mountPath: /config
      END
      kubectl -n scheduling rollout status deployment/packing-scheduler --timeout=120s
  - node: cp-1
    script: |
      mv /etc/kubernetes/manifests/kube-scheduler.yaml /root/
      holder() { kubectl -n kube-system get lease kube-scheduler -o jsonpath='{.spec.holderIdentity}'; }
      for i in $(seq 120); do
        [[ $(holder) == packing-scheduler-* ]] && break
        sleep 1
      done
      mv /root/kube-scheduler.yaml /etc/kubernetes/manifests/
      [[ $(holder) == packing-scheduler-* ]] || exit 1
      until [ -n "$(crictl ps -q --name '^kube-scheduler$')" ]; do sleep 1; done
      sleep 20
mayRemove: [packing-scheduler]
correction:
  cause: [[packing-scheduler], [lease, leases, leader, leaders, leadership, leaderElect, leaderElection, leader-elect, leader-election, --leader-elect, --leader-elect-resource-name]]
  run:
    - node: workstation
      script: |
        image=$(kubectl -n kube-system get pod kube-scheduler-cp-1 -o json | jq -r '.spec.containers[] | select(.name == "kube-scheduler") | .image')
        sed "s|IMAGE|$image|" <<'END' | deliver scheduling packing-scheduler
        apiVersion: v1
        kind: ServiceAccount
        metadata:
          name: packing-scheduler
        ---
        apiVersion: rbac.authorization.k8s.io/v1
        kind: ClusterRole
        metadata:
          name: packing-scheduler
        rules:
          - apiGroups: [coordination.k8s.io]
            resources: [leases]
            verbs: [get, create, update]
          - apiGroups: ['']
            resources: [configmaps]
            resourceNames: [extension-apiserver-authentication]
            verbs: [get, list, watch]
        ---
        apiVersion: rbac.authorization.k8s.io/v1
        kind: ClusterRoleBinding
        metadata:
          name: packing-scheduler
        roleRef:
          apiGroup: rbac.authorization.k8s.io
          kind: ClusterRole
          name: packing-scheduler
        subjects:
          - kind: ServiceAccount
            name: packing-scheduler
            namespace: scheduling
        ---
        apiVersion: rbac.authorization.k8s.io/v1
        kind: ClusterRoleBinding
        metadata:
          name: packing-scheduler-core
        roleRef:
          apiGroup: rbac.authorization.k8s.io
          kind: ClusterRole
          name: system:kube-scheduler
        subjects:
          - kind: ServiceAccount
            name: packing-scheduler
            namespace: scheduling
        ---
        apiVersion: rbac.authorization.k8s.io/v1
        kind: ClusterRoleBinding
        metadata:
          name: packing-scheduler-volumes
        roleRef:
          apiGroup: rbac.authorization.k8s.io
          kind: ClusterRole
          name: system:volume-scheduler
        subjects:
          - kind: ServiceAccount
            name: packing-scheduler
            namespace: scheduling
        ---
        apiVersion: v1
        kind: ConfigMap
        metadata:
          name: packing-scheduler
        data:
          scheduler.yaml: |
            apiVersion: kubescheduler.config.k8s.io/v1
            kind: KubeSchedulerConfiguration
            leaderElection:
              leaderElect: true
              resourceName: packing-scheduler
              resourceNamespace: scheduling
            profiles:
              - schedulerName: packing-scheduler
        ---
        apiVersion: apps/v1
        kind: Deployment
        metadata:
          name: packing-scheduler
        spec:
          replicas: 1
          strategy:
            type: Recreate
          selector:
            matchLabels:
              app: packing-scheduler
          template:
            metadata:
              labels:
                app: packing-scheduler
              annotations:
                config-revision: '2'
            spec:
              terminationGracePeriodSeconds: 2
              tolerations:
                - key: node-role.kubernetes.io/control-plane
                  operator: Exists
                  effect: NoSchedule
              securityContext:
                runAsNonRoot: true
                runAsUser: 65535
                seccompProfile:
                  type: RuntimeDefault
              serviceAccountName: packing-scheduler
              volumes:
                - name: config
                  configMap:
                    name: packing-scheduler
              containers:
                - name: scheduler
                  image: IMAGE
                  securityContext:
                    allowPrivilegeEscalation: false
                    capabilities:
                      drop: [ALL]
                  command: [kube-scheduler, --config=/config/scheduler.yaml]
                  volumeMounts:
                    - name: config
                      mountPath: /config
        END
undo:
  - node: workstation
    script: |
      image=$(kubectl -n kube-system get pod kube-scheduler-cp-1 -o json | jq -r '.spec.containers[] | select(.name == "kube-scheduler") | .image')
      sed "s|IMAGE|$image|" <<'END' | deliver scheduling packing-scheduler
      apiVersion: v1
      kind: ServiceAccount
      metadata:
        name: packing-scheduler
      ---
      apiVersion: rbac.authorization.k8s.io/v1
      kind: ClusterRole
      metadata:
        name: packing-scheduler
      rules:
        - apiGroups: [coordination.k8s.io]
          resources: [leases]
          verbs: [get, create, update]
        - apiGroups: ['']
          resources: [configmaps]
          resourceNames: [extension-apiserver-authentication]
          verbs: [get, list, watch]
      ---
      apiVersion: rbac.authorization.k8s.io/v1
      kind: ClusterRoleBinding
      metadata:
        name: packing-scheduler
      roleRef:
        apiGroup: rbac.authorization.k8s.io
        kind: ClusterRole
        name: packing-scheduler
      subjects:
        - kind: ServiceAccount
          name: packing-scheduler
          namespace: scheduling
      ---
      apiVersion: rbac.authorization.k8s.io/v1
      kind: ClusterRoleBinding
      metadata:
        name: packing-scheduler-core
      roleRef:
        apiGroup: rbac.authorization.k8s.io
        kind: ClusterRole
        name: system:kube-scheduler
      subjects:
        - kind: ServiceAccount
          name: packing-scheduler
          namespace: scheduling
      ---
      apiVersion: rbac.authorization.k8s.io/v1
      kind: ClusterRoleBinding
      metadata:
        name: packing-scheduler-volumes
      roleRef:
        apiGroup: rbac.authorization.k8s.io
        kind: ClusterRole
        name: system:volume-scheduler
      subjects:
        - kind: ServiceAccount
          name: packing-scheduler
          namespace: scheduling
      ---
      apiVersion: v1
      kind: ConfigMap
      metadata:
        name: packing-scheduler
      data:
        scheduler.yaml: |
          apiVersion: kubescheduler.config.k8s.io/v1
          kind: KubeSchedulerConfiguration
          leaderElection:
            leaderElect: true
            resourceName: packing-scheduler
            resourceNamespace: scheduling
          profiles:
            - schedulerName: packing-scheduler
      ---
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        name: packing-scheduler
      spec:
        replicas: 1
        strategy:
          type: Recreate
        selector:
          matchLabels:
            app: packing-scheduler
        template:
          metadata:
            labels:
              app: packing-scheduler
            annotations:
              config-revision: '2'
          spec:
            terminationGracePeriodSeconds: 2
            tolerations:
              - key: node-role.kubernetes.io/control-plane
                operator: Exists
                effect: NoSchedule
            securityContext:
              runAsNonRoot: true
              runAsUser: 65535
              seccompProfile:
                type: RuntimeDefault
            serviceAccountName: packing-scheduler
            volumes:
              - name: config
                configMap:
                  name: packing-scheduler
            containers:
              - name: scheduler
                image: IMAGE
                securityContext:
                  allowPrivilegeEscalation: false
                  capabilities:
                    drop: [ALL]
                command: [kube-scheduler, --config=/config/scheduler.yaml]
                volumeMounts:
                  - name: config
                    mountPath: /config
      END
