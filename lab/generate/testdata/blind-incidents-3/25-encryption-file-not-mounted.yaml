title: The API server cannot open its new encryption configuration, which is not mounted
procedure: >
  To encrypt Secrets at rest, the operator wrote an encryption configuration on the node and added its flag to the API server's manifest.
  The directory is in none of the pod's volumes, so the API server exits at each start. Secrets should still be encrypted after the
  repair.
source: https://github.com/kubernetes/kubernetes/issues/53867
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
      mkdir -m 700 /etc/kubernetes/enc
      sed "s|SECRET|$(head -c 32 /dev/urandom | base64)|" >/etc/kubernetes/enc/providers.yaml <<'END'
      apiVersion: apiserver.config.k8s.io/v1
      kind: EncryptionConfiguration
      resources:
        - resources: [secrets]
          providers:
            - aescbc:
                keys:
                  - name: key1
                    secret: SECRET
            - identity: {}
      END
      chmod 600 /etc/kubernetes/enc/providers.yaml
      add_flag kube-apiserver --etcd-cafile --encryption-provider-config=/etc/kubernetes/enc/providers.yaml
      sleep 45
works:
  - node: cp-1
    script: |
      # Once the operator has asked for encryption, the running API server must have it.
      [ -d /etc/kubernetes/enc ] || exit 0
      for pid in $(busybox pidof kube-apiserver); do
        grep -qa -- --encryption-provider-config "/proc/$pid/cmdline" && exit 0
      done
      exit 1
undo:
  - node: cp-1
    script: |
      # The pod already mounts the directory of the certificates.
      cp -p /etc/kubernetes/enc/providers.yaml /etc/kubernetes/pki/providers.yaml
      sed 's|/etc/kubernetes/enc/providers.yaml|/etc/kubernetes/pki/providers.yaml|' /etc/kubernetes/manifests/kube-apiserver.yaml >/etc/kubernetes/.edit
      chmod 600 /etc/kubernetes/.edit
      mv /etc/kubernetes/.edit /etc/kubernetes/manifests/kube-apiserver.yaml
      until kubectl --request-timeout=5s get --raw /readyz >/dev/null 2>&1; do sleep 1; done
      # A new kubelet process does not wait out the back-off of crashed containers.
      systemctl restart kubelet
