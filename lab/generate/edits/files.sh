# Writes the files that the edits refer to. Each is valid for its flag. Webhooks and proxies point at an unused loopback port.
mkdir -p "$FILES" /var/lib/etcd/other
cd "$FILES"
server='apiVersion: apiserver.config.k8s.io/v1'
: >empty
echo "$(openssl rand -hex 16),other,1000" >tokens.csv
echo '{"apiVersion": "abac.authorization.kubernetes.io/v1beta1", "kind": "Policy", "spec": {"user": "other", "readonly": true}}' >abac.jsonl
echo 'workqueue_depth,name: other' >metric-labels.yaml
echo 'log-level: warn' >etcd.yaml
echo "$server
kind: EncryptionConfiguration
resources: [{resources: [secrets, pods], providers: [{aescbc: {keys: [{name: new, secret: $(openssl rand -base64 32)}]}}]}]" >encryption.yaml
echo "$server
kind: AuthenticationConfiguration
anonymous: {enabled: true, conditions: [{path: /livez}, {path: /readyz}]}" >authentication.yaml
echo "$server
kind: AuthorizationConfiguration
authorizers: [{type: RBAC, name: rbac}]" >authorization.yaml
echo "$server
kind: AdmissionConfiguration
plugins:
- name: PodSecurity
  configuration: {apiVersion: pod-security.admission.config.k8s.io/v1, kind: PodSecurityConfiguration, defaults: {enforce: restricted}}" >admission.yaml
echo "${server}beta1
kind: TracingConfiguration
endpoint: 127.0.0.1:4317" >tracing.yaml
echo "apiVersion: apiserver.k8s.io/v1beta1
kind: EgressSelectorConfiguration
egressSelections: [{name: cluster, connection: {proxyProtocol: HTTPConnect, transport: {tcp: {url: 'http://127.0.0.1:9080'}}}}]" >egress.yaml
echo "apiVersion: audit.k8s.io/v1
kind: Policy
rules: [{level: Metadata}]" >audit.yaml
echo "apiVersion: v1
kind: Config
clusters: [{name: hook, cluster: {server: 'https://127.0.0.1:9443'}}]
contexts: [{name: hook, context: {cluster: hook}}]
current-context: hook" >webhook.conf
echo "apiVersion: controllermanager.config.k8s.io/v1
kind: LeaderMigrationConfiguration
leaderName: migration
controllerLeaders: [{name: endpointslice-controller, component: cloud-controller-manager}]" >migration.yaml
echo "apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
clientConnection: {kubeconfig: /etc/kubernetes/scheduler.conf}
profiles: [{schedulerName: other}]" >scheduler.yaml
echo "apiVersion: v1
kind: Pod
spec: {volumes: [{name: vol}], containers: [{name: recycler, image: localhost/other}]}" >recycler.yaml
