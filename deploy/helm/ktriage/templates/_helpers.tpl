{{- /* The name of all objects. A CronJob's has 52 characters at most, and -defrag is 7 of them. */}}
{{- define "ktriage.name" -}}
{{- $name := ternary .Release.Name (printf "%s-ktriage" .Release.Name) (contains "ktriage" .Release.Name) -}}
{{- .Values.fullnameOverride | default $name | trunc 45 | trimSuffix "-" -}}
{{- end }}

{{- define "ktriage.labels" -}}
app.kubernetes.io/name: ktriage
app.kubernetes.io/instance: {{ .Release.Name }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
{{- end }}

{{- /* A pod's labels. Selectors depend on the chart's own, so podLabels may not set them. */}}
{{- define "ktriage.podLabels" -}}
{{- include "ktriage.labels" . }}
{{- range $key, $value := .Values.podLabels }}
{{- if or (eq $key "app.kubernetes.io/component") (hasKey (include "ktriage.labels" $ | fromYaml) $key) }}
{{- fail (printf "podLabels must not set %s: the chart sets it" $key) }}
{{- end }}
{{ quote $key }}: {{ quote $value }}
{{- end }}
{{- end }}

{{- /* Not empty if base or serve keep their last report in a ConfigMap of their own. */}}
{{- define "ktriage.keepsState" -}}
{{- if not (or (eq .Values.variant "report") .Values.stateless) }}true{{ end -}}
{{- end }}

{{- /* The address on which serve listens, or empty for all. In the node's network, all would include the node's own.
A --listen in args overrides the chart's, so the probes must then keep to the pod's IP address. */}}
{{- define "ktriage.listenHost" -}}
{{- $ownAddress := regexMatch "(^| )--listen[= ]" (join " " .Values.args) -}}
{{- if and .Values.etcd.enabled (not .Values.serve.exposeOnNode) (not $ownAddress) }}127.0.0.1{{ end -}}
{{- end }}

{{- /* Not empty unless kubeSystemRoles is false. A release that is upgraded with --reuse-values may lack the value. */}}
{{- define "ktriage.kubeSystemRoles" -}}
{{- if ne (toString .Values.kubeSystemRoles) "false" -}}
true
{{- else if .Values.defrag.enabled -}}
{{- fail "defrag.enabled needs kubeSystemRoles, because the defragmentation holds a Lease in kube-system" -}}
{{- else if (.Values.snapshots).enabled -}}
{{- fail "snapshots.enabled needs kubeSystemRoles, because a failed backup is announced in kube-system" -}}
{{- end -}}
{{- end }}

{{- /* The value affinity, limited to control-plane nodes. A nodeSelector cannot do that, because kubeadm sets the label
to "" and k3s and RKE2 set it to "true". A node needs to match only one term, so each term gets the requirement. */}}
{{- define "ktriage.controlPlaneAffinity" -}}
{{- $affinity := deepCopy (.Values.affinity | default dict) -}}
{{- $node := $affinity.nodeAffinity | default dict -}}
{{- $required := $node.requiredDuringSchedulingIgnoredDuringExecution | default dict -}}
{{- $terms := $required.nodeSelectorTerms | default (list dict) -}}
{{- $controlPlane := dict "key" "node-role.kubernetes.io/control-plane" "operator" "Exists" -}}
{{- range $terms }}{{ $_ := set . "matchExpressions" (append (.matchExpressions | default list) $controlPlane) }}{{ end -}}
{{- $_ := set $node "requiredDuringSchedulingIgnoredDuringExecution" (dict "nodeSelectorTerms" $terms) -}}
{{- toYaml (set $affinity "nodeAffinity" $node) -}}
{{- end }}

{{- define "ktriage.image" -}}
{{- with .Values.image -}}
{{ .repository }}{{ if .digest }}@{{ .digest }}{{ else }}:{{ .tag | default $.Chart.AppVersion }}{{ end }}
{{- end }}
{{- end }}

{{- /* A pod's spec but for its restartPolicy. Of a dict: root; args; etcd, whether it asks etcd
itself; state, whether it keeps a journal on the node; serve, whether it serves; snapshots, the volume for those. */}}
{{- define "ktriage.pod" -}}
{{- $v := .root.Values -}}
{{- $keepsState := and (not .state) (include "ktriage.keepsState" .root) -}}
{{- $etcdFiles := dict "etcd-ca" $v.etcd.caCert "etcd-cert" $v.etcd.cert "etcd-key" $v.etcd.key -}}
{{- /* One file may hold several of the three, and a path can be mounted only once. */ -}}
{{- if has $v.etcd.key (list $v.etcd.cert $v.etcd.caCert) }}{{ $_ := unset $etcdFiles "etcd-key" }}{{ end -}}
{{- if eq $v.etcd.cert $v.etcd.caCert }}{{ $_ := unset $etcdFiles "etcd-cert" }}{{ end -}}
serviceAccountName: {{ include "ktriage.name" .root }}
automountServiceAccountToken: true
{{- with $v.image.pullSecrets }}
imagePullSecrets: {{- toYaml . | nindent 0 }}
{{- end }}
{{- with $v.priorityClassName }}
priorityClassName: {{ . }}
{{- end }}
{{- if .etcd }}
hostNetwork: true
dnsPolicy: ClusterFirstWithHostNet
{{- end }}
{{- $nodeSelector := dict "kubernetes.io/os" "linux" }}
{{- range $key, $value := $v.nodeSelector }}{{ $_ := set $nodeSelector $key $value }}{{ end }}
nodeSelector: {{- toYaml $nodeSelector | nindent 2 }}
tolerations:
- key: node-role.kubernetes.io/control-plane
  operator: Exists
{{- if .etcd }}
# Servers of k3s and RKE2 often have these taints.
- key: node-role.kubernetes.io/etcd
  operator: Exists
- key: CriticalAddonsOnly
  operator: Exists
{{- end }}
{{- with $v.tolerations }}
{{- toYaml . | nindent 0 }}
{{- end }}
{{- if .etcd }}
affinity: {{- include "ktriage.controlPlaneAffinity" .root | nindent 2 }}
{{- else if $v.affinity }}
affinity: {{- toYaml $v.affinity | nindent 2 }}
{{- end }}
securityContext:
  runAsNonRoot: {{ not .etcd }}
  runAsUser: {{ ternary 0 65532 .etcd }}
  runAsGroup: {{ ternary 0 65532 .etcd }}
  seccompProfile:
    type: RuntimeDefault
containers:
- name: ktriage
  image: {{ include "ktriage.image" .root | quote }}
  {{- with $v.image.pullPolicy }}
  imagePullPolicy: {{ . }}
  {{- end }}
  args:
  {{- range .args }}
  - {{ . | quote }}
  {{- end }}
  {{- if .etcd }}
  - --etcd-cacert={{ $v.etcd.path }}/{{ $v.etcd.caCert }}
  - --etcd-cert={{ $v.etcd.path }}/{{ $v.etcd.cert }}
  - --etcd-key={{ $v.etcd.path }}/{{ $v.etcd.key }}
  {{- end }}
  env:
  {{- if $keepsState }}
  - name: KTRIAGE_STATE_CONFIGMAP
    value: {{ include "ktriage.name" .root }}-state
  {{- end }}
  {{- if .etcd }}
  - name: NODE_NAME
    valueFrom:
      fieldRef:
        fieldPath: spec.nodeName
  {{- end }}
  - name: KTRIAGE_METRICS_SERVICE_ACCOUNT
    value: {{ include "ktriage.name" .root }}-metrics
  {{- if $v.config }}
  - name: KTRIAGE_CONFIG
    value: /etc/ktriage/ktriage.yaml
  {{- end }}
  {{- with $v.env }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
  {{- if .serve }}
  ports:
  - name: http
    containerPort: 9890
  # Ready is who has a report of now, whatever it says of the cluster.
  readinessProbe:
    httpGet: {path: /readyz, port: http{{ with include "ktriage.listenHost" .root }}, host: {{ . }}{{ end }}}
    periodSeconds: 10
  livenessProbe:
    httpGet: {path: /healthz, port: http{{ with include "ktriage.listenHost" .root }}, host: {{ . }}{{ end }}}
    periodSeconds: 30
    failureThreshold: 3
  {{- end }}
  resources: {{- toYaml $v.resources | nindent 4 }}
  securityContext:
    allowPrivilegeEscalation: false
    readOnlyRootFilesystem: true
    capabilities:
      drop: [ALL]
  {{- if or .etcd .state $v.config $v.extraVolumeMounts }}
  volumeMounts:
  {{- if .etcd }}
  {{- range $volume, $file := $etcdFiles }}
  - name: {{ $volume }}
    mountPath: {{ $v.etcd.path }}/{{ $file }}
    readOnly: true
  {{- end }}
  {{- end }}
  {{- if .snapshots }}
  - name: snapshots
    mountPath: /snapshots
  {{- end }}
  {{- if .state }}
  - name: state
    mountPath: /var/lib/ktriage
  {{- end }}
  {{- if $v.config }}
  - name: config
    mountPath: /etc/ktriage
    readOnly: true
  {{- end }}
  {{- with $v.extraVolumeMounts }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
  {{- end }}
{{- if or .etcd .state $v.config $v.extraVolumes }}
volumes:
{{- if .etcd }}
# Single files: kubeadm keeps the CA's private key in the same directory.
{{- range $volume, $file := $etcdFiles }}
- name: {{ $volume }}
  hostPath:
    path: {{ $v.etcd.path }}/{{ $file }}
    type: File
{{- end }}
{{- end }}
{{- with .snapshots }}
- name: snapshots
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- if .state }}
# The journal, which --resume goes on from, outlives the pod.
- name: state
  hostPath:
    path: /var/lib/ktriage
    type: DirectoryOrCreate
{{- end }}
{{- if $v.config }}
- name: config
  configMap:
    name: {{ include "ktriage.name" .root }}-config
{{- end }}
{{- with $v.extraVolumes }}
{{- toYaml . | nindent 0 }}
{{- end }}
{{- end }}
{{- end }}

{{/* Not empty if runs probe. A release that is upgraded with --reuse-values may lack the value. */}}
{{- define "ktriage.probes" -}}
{{- if (.Values.probe).enabled -}}
{{- if eq .Values.variant "serve" }}{{ fail "probe.enabled needs the variant base or report" }}{{ end -}}
{{- $_ := required "probe.enabled needs probe.namespace, an existing namespace for the canary" .Values.probe.namespace -}}
{{- if has .Values.probe.namespace (list "kube-system" .Release.Namespace) -}}
{{- fail "probe.namespace must be neither kube-system nor the release's namespace: the probe's role may run pods as any ServiceAccount there" -}}
{{- end -}}
true
{{- end -}}
{{- end -}}
