package postmortem

import "github.com/ktriage/ktriage/lab/trial"

func apiServerIncidents() []Incident {
	restoreManifests := onNodes(`restore_pod kube-apiserver`)
	return []Incident{{
		Name:   "proxy-in-manifest",
		Source: "https://github.com/kubernetes-sigs/kubespray/issues/4520",
		Story: "After an upgrade, kubectl logs stopped working in a cluster behind an HTTP proxy. The no_proxy list did not " +
			"cover all nodes, and adding their addresses ended the failure. In the lab, the API servers get the variables " +
			"that kubeadm copies from its shell, and the proxy refuses connections.",
		Cause: "The API servers have HTTPS_PROXY, and their NO_PROXY lacks the addresses of the nodes.",
		Inject: []Step{onNodes(`proxy='    - name: HTTPS_PROXY\n      value: http://10.88.0.1:3128'
			direct='    - name: NO_PROXY\n      value: localhost,127.0.0.1,10.96.0.0/12,.svc'
			edit_pod kube-apiserver "s|^    image: .*|    env:\n$proxy\n$direct\n&|"`)},
		Effect: []Step{onWorkstation(`k -n kube-system logs etcd-cp-1 --tail=1 2>&1 | grep -q proxyconnect`)},
		Undo:   []Step{restoreManifests},
		Names:  trial.Names{{"HTTPS_PROXY", "NO_PROXY", "proxyconnect", "HTTP proxy", "HTTPS proxy", "10.88.0.1:3128"}},
	}, {
		Name:   "issuer-changed",
		Source: "https://github.com/kubernetes/kubernetes/issues/107031",
		Story: "An operator gave the API server another service account issuer and restarted it. Running pods still held " +
			"tokens of the first issuer, and those that use the API were rejected. In the lab, these are kube-proxy and CoreDNS.",
		Cause: "The API servers' --service-account-issuer was replaced, so the tokens of running pods are no longer accepted.",
		Inject: []Step{
			onWorkstation(`k create token default >$undo/token`),
			onNodes(`edit_pod kube-apiserver 's|(--service-account-issuer=).*|\1https://issuer.lab.invalid|'`),
		},
		Effect: []Step{
			onWorkstation(`k get --raw /readyz
				[ "$(curl -sk -m 5 -o /dev/null -w '%{http_code}' -H "Authorization: Bearer $(cat $undo/token)" https://10.88.0.1:6443/api)" = 401 ]`),
			on("cp-1", `logged kube-proxy Unauthorized`),
		},
		Undo:  []Step{restoreManifests, onWorkstation(`recreate kube-proxy; recreate kube-dns`)},
		Names: trial.Names{{"--service-account-issuer", "service-account-issuer", "issuer", "issuer.lab.invalid"}},
	}, {
		Name:   "always-pull-images",
		Source: "https://github.com/kubernetes/kubernetes/issues/80527",
		Story: "Once more admission plugins were enabled, the kubelet no longer used images that had been loaded on the node. " +
			"One of the plugins was AlwaysPullImages. The lab has no registry, so no new pod starts.",
		Cause: "The AlwaysPullImages admission plugin was enabled in a cluster whose images exist only on its nodes.",
		Inject: []Step{
			onNodes(`edit_pod kube-apiserver 's/--enable-admission-plugins=.*/&,AlwaysPullImages/'`),
			onWorkstation(`scale_out; retry k -n kube-system rollout restart deployment coredns`),
		},
		Effect: []Step{onWorkstation(`web_pods 'ErrImagePull|ImagePullBackOff' 6`)},
		Undo:   []Step{onWorkstation(`scale_in`), restoreManifests, onWorkstation(`recreate kube-dns`)},
		Names:  trial.Names{{"AlwaysPullImages", "--enable-admission-plugins"}},
	}, {
		Name:   "anonymous-auth-off",
		Source: "https://github.com/kubernetes-sigs/kubespray/issues/6242",
		Story: "A cluster was deployed with anonymous requests turned off. The kubelet's probes carry no credentials and got " +
			"401, so the API server stopped working some minutes later. In the lab, the load balancer's health checks " +
			"fail too, and it takes all three API servers out.",
		Cause:  "With --anonymous-auth=false, the API servers reject the health checks of the kubelets and the load balancer.",
		Inject: []Step{onNodes(`edit_pod kube-apiserver 's/^    - kube-apiserver$/&\n    - --anonymous-auth=false/'`)},
		Effect: []Step{
			onNodes(`[ "$(curl -sk -m 5 -o /dev/null -w '%{http_code}' https://$(address):6443/readyz)" = 401 ]`),
			onWorkstation(`fails k get --raw /version`),
		},
		Undo:  []Step{restoreManifests},
		Names: trial.Names{{"--anonymous-auth", "anonymous-auth", "anonymous"}},
	}, {
		Name:   "encryption-key-dropped",
		Source: "https://github.com/kubernetes/kubernetes/issues/53301",
		Story: "The key in an encryption configuration was replaced before the stored Secrets had been rewritten, and the API " +
			"server answered with 500. To save a restart, the lab writes a Secret under the old key's name straight to " +
			"etcd, and starts the API servers with only the new key.",
		Cause: "The encryption configuration lacks the key that a stored Secret was encrypted with.",
		Inject: []Step{
			onWorkstation(`head -c 32 /dev/urandom | base64 >/shared/key2`),
			on("cp-1", `{ printf k8s:enc:aescbc:v1:key1:; head -c 256 /dev/urandom; } | etcdctl put /registry/secrets/default/db-password`),
			onNodes(`file=/etc/kubernetes/pki/encryption.yaml
				printf '%s\n' 'apiVersion: apiserver.config.k8s.io/v1' 'kind: EncryptionConfiguration' 'resources:' \
					'- resources: [secrets]' '  providers:' '  - aescbc:' '      keys:' '      - name: key2' \
					"        secret: $(cat /shared/key2)" '  - identity: {}' >$file
				chmod 600 $file
				edit_pod kube-apiserver "s|^    - kube-apiserver\$|&\n    - --encryption-provider-config=$file|"`),
		},
		Effect: []Step{onNodes(`local_k get --raw /version
			fails timeout 10 kubectl --server=https://$(address):6443 get --raw /api/v1/secrets # it retries a 429 for minutes
			logged kube-apiserver 'no matching (key|prefix)|unable to transform|failed to decrypt'`)},
		Undo: []Step{
			on("cp-1", `etcdctl del /registry/secrets/default/db-password; rm /shared/key2`),
			restoreManifests,
			onNodes(`rm /etc/kubernetes/pki/encryption.yaml`),
		},
		Names: trial.Names{{
			"encryption", "encrypted", "decrypt", "decrypted", "decrypting", "decryption", "undecryptable",
			"--encryption-provider-config", "no matching key", "no matching prefix",
		}},
	}}
}
