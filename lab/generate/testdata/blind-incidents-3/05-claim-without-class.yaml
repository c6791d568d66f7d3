title: A chart turns on persistence without a class, and the cluster has no default class
procedure: >
  The team enabled the claim of a DNS filter as its tutorial says, and named no storage class. The cluster has a working provisioner,
  but its class was never marked as the default. The claim and its pod stay Pending.
source: https://github.com/MoJo2600/pihole-kubernetes/issues/302
nodes: 1
repairable: true
conditions:
  nodes: [1]
  addOns: [true]
  background: [pending-pod, wrong-image, crashing-application, unused-claim, full-quota, dead-webhook, repaired-fault]
  cluster: [default, customised]
  owner: [helm, argocd]
run:
  - node: workstation
    script: |
      kubectl create namespace office-dns
      deliver office-dns pihole <<'END'
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: pihole
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 500Mi
      ---
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        name: pihole
      spec:
        replicas: 1
        selector:
          matchLabels:
            app: pihole
        template:
          metadata:
            labels:
              app: pihole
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
            volumes:
              - name: config
                persistentVolumeClaim:
                  claimName: pihole
            containers:
              - name: pihole
                image: registry.k8s.io/pause:3.10.1
                securityContext:
                  allowPrivilegeEscalation: false
                  capabilities:
                    drop: [ALL]
                volumeMounts:
                  - name: config
                    mountPath: /config
      END
      sleep 10
works:
  - node: workstation
    script: |
      set -eo pipefail
      found=$(kubectl --request-timeout=20s get namespace office-dns --ignore-not-found -o name)
      [ -n "$found" ] || exit 0
      kubectl -n office-dns get persistentvolumeclaim pihole -o json | jq -e '.status.phase == "Bound"'
      kubectl -n office-dns get deployment pihole -o json | jq -e '.spec.replicas as $n | .status | $n >= 1 and .replicas == $n and .updatedReplicas == $n and .readyReplicas == $n'
correction:
  cause: [[pihole], [class, classes, StorageClass, StorageClasses, storage-class, storageClassName, is-default-class]]
  run:
    - node: workstation
      script: |
        deliver office-dns pihole <<'END'
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata:
          name: pihole
        spec:
          accessModes: [ReadWriteOnce]
          resources:
            requests:
              storage: 500Mi
          storageClassName: local-path
        ---
        apiVersion: apps/v1
        kind: Deployment
        metadata:
          name: pihole
        spec:
          replicas: 1
          selector:
            matchLabels:
              app: pihole
          template:
            metadata:
              labels:
                app: pihole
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
              volumes:
                - name: config
                  persistentVolumeClaim:
                    claimName: pihole
              containers:
                - name: pihole
                  image: registry.k8s.io/pause:3.10.1
                  securityContext:
                    allowPrivilegeEscalation: false
                    capabilities:
                      drop: [ALL]
                  volumeMounts:
                    - name: config
                      mountPath: /config
        END
undo:
  - node: workstation
    script: |
      deliver office-dns pihole <<'END'
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: pihole
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 500Mi
        storageClassName: local-path
      ---
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        name: pihole
      spec:
        replicas: 1
        selector:
          matchLabels:
            app: pihole
        template:
          metadata:
            labels:
              app: pihole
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
            volumes:
              - name: config
                persistentVolumeClaim:
                  claimName: pihole
            containers:
              - name: pihole
                image: registry.k8s.io/pause:3.10.1
                securityContext:
                  allowPrivilegeEscalation: false
                  capabilities:
                    drop: [ALL]
                volumeMounts:
                  - name: config
                    mountPath: /config
      END
