# The owners of a fault's objects. $OWNER selects one. Helm is the real program. The others are emulated: they write
# the objects, labels and field managers of the real ones, and honour their pauses.
# The directory /shared/git/apps/NAME stands for the path apps/NAME of the repository, which nothing contacts.

# deliver NAMESPACE NAME commits the manifests on standard input as the application NAME, and lets the owner apply them.
# They replace those of an earlier call. The owner deletes the objects that they no longer have, unless it is paused.
deliver() (
	set -eo pipefail
	dir=/shared/git/apps/$2
	mkdir -p $dir
	exec 9>$dir/lock
	flock 9
	echo $1 >$dir/namespace
	kubectl -n $1 create --dry-run=client --validate=false -f - -o json | jq -s '[.[] | (.items // [.])[]]' >$dir/objects.json
	if [ ! -e $dir/registered ] && declare -F register_$OWNER >/dev/null; then
		register_$OWNER $1 $2
		touch $dir/registered
	fi
	if [ $OWNER = operator ]; then
		kubectl patch stack $2 --type=merge --patch-file=<(jq '{spec: {objects: .}}' $dir/objects.json)
	fi
	sync_$OWNER $1 $2
)

# start_owner defines the owner's kinds, and starts its loop.
start_owner() {
	local interval=3
	case $OWNER in
	argocd)
		kubectl create namespace argocd
		define_kind Application applications argoproj.io v1alpha1 Namespaced
		;;
	flux)
		interval=20
		kubectl create namespace flux-system
		define_kind Kustomization kustomizations kustomize.toolkit.fluxcd.io v1 Namespaced
		define_kind GitRepository gitrepositories source.toolkit.fluxcd.io v1 Namespaced
		kubectl create -f - <<<'{"apiVersion": "source.toolkit.fluxcd.io/v1", "kind": "GitRepository",
			"metadata": {"name": "flux-system", "namespace": "flux-system"},
			"spec": {"url": "https://ci:lab-token@git.lab.test/platform/cluster.git", "ref": {"branch": "main"}, "interval": "1m"}}'
		;;
	operator) define_kind Stack stacks apps.lab.test v1 Cluster ;;
	esac
	systemd-run --unit=owner -E HOME=/root -E PATH="$PATH" -E OWNER=$OWNER bash -c \
		". /shared/owners.sh; while sleep $interval; do sync_all; done"
}

define_kind() {
	kubectl create -f - <<-END
		{"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition", "metadata": {"name": "$2.$3"},
		"spec": {"group": "$3", "scope": "$5", "names": {"kind": "$1", "plural": "$2"}, "versions": [{"name": "$4", "served": true,
		"storage": true, "schema": {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": true}}}]}}
	END
	kubectl wait crd $2.$3 --for=condition=Established
}

sync_all() {
	for dir in /shared/git/apps/*/; do
		[ -e $dir/registered ] || continue
		(
			set -eo pipefail
			flock 9
			sync_$OWNER $(<$dir/namespace) $(basename $dir)
		) 9>$dir/lock
	done
}

# apply_objects OPTION... applies the JSON array on standard input.
apply_objects() {
	local objects
	objects=$(jq -c '.[]')
	[ -z "$objects" ] || kubectl apply --validate=false "$@" -f - <<<"$objects"
}

# prune FILE deletes the objects that the last call's file had, and that this one lacks.
prune() {
	[ -e $dir/inventory.json ] || echo '[]' >$dir/inventory.json
	local dropped
	dropped=$(jq -c --slurpfile now $1 'def id: [.kind, .metadata.namespace, .metadata.name];
		.[] | select(id | IN($now[0][] | id) | not)' $dir/inventory.json)
	[ -z "$dropped" ] || kubectl delete --ignore-not-found --wait=false -f - <<<"$dropped"
	cp $1 $dir/inventory.json
}

revision() { sha1sum <$dir/objects.json | cut -d' ' -f1; }

# This jq function gives the API group of an object.
with_group='def group: .apiVersion | if contains("/") then split("/")[0] else "" end;'

sync_none() {
	apply_objects <$dir/objects.json
	prune $dir/objects.json
}

sync_helm() {
	mkdir -p $dir/chart/templates
	echo "{apiVersion: v2, name: $2, version: 1.0.0}" >$dir/chart/Chart.yaml
	printf '%s\n' '{{- range .Values.objects }}' --- '{{ toYaml . }}' '{{- end }}' >$dir/chart/templates/objects.yaml
	jq '{objects: .}' $dir/objects.json | /shared/helm upgrade --install $2 $dir/chart -n $1 --values -
}

# Argo CD 3 tracks objects by an annotation, and applies them on the client side.
# Source: util/argo/resource_tracking.go, IsAutomatedSyncEnabled and ArgoCDSSAManager in argoproj/argo-cd.
register_argocd() {
	kubectl apply -f - <<-END
		{"apiVersion": "argoproj.io/v1alpha1", "kind": "Application", "metadata": {"name": "$2", "namespace": "argocd"},
		"spec": {"project": "default", "destination": {"server": "https://kubernetes.default.svc", "namespace": "$1"},
		"source": {"repoURL": "https://git.lab.test/platform/cluster.git", "path": "apps/$2", "targetRevision": "main"},
		"syncPolicy": {"automated": {"prune": true, "selfHeal": true}}}}
	END
}

sync_argocd() {
	local application
	application=$(kubectl -n argocd get application $2 -o json)
	jq -e --arg revision $(revision) '.spec.syncPolicy.automated as $automated | $automated != null and $automated.enabled != false and
		($automated.selfHeal or .status.sync.revision != $revision) and
		.metadata.annotations["argocd.argoproj.io/skip-reconcile"] != "true"' <<<"$application" >/dev/null || return 0
	jq --arg namespace $1 --arg name $2 "$with_group"'map(.metadata.annotations["argocd.argoproj.io/tracking-id"] =
		"\($name):\(group)/\(.kind):\(.metadata.namespace // $namespace)/\(.metadata.name)")' $dir/objects.json |
		apply_objects --field-manager=argocd-controller
	! cmp -s $dir/objects.json $dir/inventory.json || return 0
	prune $dir/objects.json
	kubectl -n argocd patch application $2 --type=merge --field-manager=argocd-application-controller --patch-file=<(
		jq --arg revision $(revision) "$with_group"'{status: {controllerNamespace: "argocd", sync: {status: "Synced", revision: $revision},
			resources: map({group: group, kind, namespace: .metadata.namespace, name: .metadata.name, status: "Synced"})}}' $dir/objects.json)
}

# Flux applies on the server side, and skips each object whose live copy has the label or annotation that disables it.
# Source: apply in fluxcd/kustomize-controller, internal/controller/kustomization_controller.go.
register_flux() {
	kubectl apply -f - <<-END
		{"apiVersion": "kustomize.toolkit.fluxcd.io/v1", "kind": "Kustomization", "metadata": {"name": "$2", "namespace": "flux-system"},
		"spec": {"interval": "20s", "path": "./apps/$2", "prune": true, "sourceRef": {"kind": "GitRepository", "name": "flux-system"}}}
	END
}

sync_flux() {
	local suspended
	suspended=$(kubectl -n flux-system get kustomization $2 -o jsonpath='{.spec.suspend}')
	[ "$suspended" != true ] || return 0
	jq -c '.[]' $dir/objects.json | kubectl get --ignore-not-found -f - -o json |
		jq -s --arg name $2 --slurpfile source $dir/objects.json 'def id: [.kind, .metadata.namespace, .metadata.name];
			[.[] | (.items // [.])[] | select((.metadata.labels + .metadata.annotations)["kustomize.toolkit.fluxcd.io/reconcile"] == "disabled") | id] as $skipped |
			$source[0] | map(select(id | IN($skipped[]) | not) |
				.metadata.labels += {"kustomize.toolkit.fluxcd.io/name": $name, "kustomize.toolkit.fluxcd.io/namespace": "flux-system"})' |
		apply_objects --server-side --force-conflicts --field-manager=kustomize-controller
	! cmp -s $dir/objects.json $dir/inventory.json || return 0
	prune $dir/objects.json
	kubectl -n flux-system patch kustomization $2 --type=merge --field-manager=gotk-kustomize-controller --patch-file=<(
		jq --arg revision main@sha1:$(revision) "$with_group"'{status: {lastAppliedRevision: $revision, lastAttemptedRevision: $revision,
			inventory: {entries: map({v: (.apiVersion | split("/")[-1]),
				id: ([.metadata.namespace // "", (.metadata.name | gsub(":"; "__")), group, .kind] | join("_"))})}}}' $dir/objects.json)
}

# The operator makes the objects that its Stack lists. It has no pause.
register_operator() {
	kubectl create -f - <<<'{"apiVersion": "apps.lab.test/v1", "kind": "Stack", "metadata": {"name": "'$2'"}}'
}

sync_operator() {
	kubectl get stack $2 -o json | jq '. as $stack | .spec.objects | map(.metadata.ownerReferences =
		[{apiVersion: $stack.apiVersion, kind: "Stack", name: $stack.metadata.name, uid: $stack.metadata.uid, controller: true}])' >$dir/wanted.json
	apply_objects --server-side --force-conflicts --field-manager=stack-operator <$dir/wanted.json
	prune $dir/wanted.json
}
