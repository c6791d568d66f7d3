package restore

// What a block prints about a member's database, after its path.
const (
	CannotCompare  = "cannot be compared with the snapshot"
	HasNewerWrites = "has writes that the snapshot may lack"
)

// The scripts can be repeated, and delete only their own temporary files. A node's progress is
// in its record, so that the steps of two printouts cannot be mixed on it.
const (
	nodeCheckScript = manifestScript + `flag() { grep -qsE "^[^#]*--$1"'($|[^-_=./[:alnum:]])' "$manifest"; }
flag @PEER_FLAG@ || fail "the etcd manifest here is not that of" @LABEL@
@SAME_WAL@ || fail "this node has another --wal-dir"
! flag 'force-new-cluster(=true)?' || fail "remove --force-new-cluster from the etcd manifest"
` + findDataScript

	toolScript = `mkdir -p -m 700 "$data"
work=$(mktemp -d "$data"/ktriage-work.XXXXXX)
trap 'rm -f "$work/copy.db"; rmdir "$work"' EXIT
@RUN@
tool=etcdutl
run etcdutl version || { tool=etcdctl; run etcdctl version; } # older images have only etcdctl
`

	// compareScript reads the member's database, or else the newest one that a replacement moved aside.
	compareScript = `discard=${@DISCARD@:-}
! at '[12L]' || ! grep -qx discard=yes @RECORD@ || discard=yes
for db in member/snap/db $(cd "$data" && ls -r member.ktriage-*/snap/db 2>/dev/null); do
  [ "$discard" != yes ] || break
  db=$data/$db
  [ -s "$db" ] || ! ls "${db%/snap/db}"/wal/*.wal >/dev/null 2>&1 || ` + failEmptyScript + `
  [ -s "$db" ] || continue
  rm -f "$work/copy.db"
  cp --reflink=auto "$db" "$work/copy.db" || fail "$db ` + CannotCompare + `; to give it up, export @DISCARD@=yes"
  status=$(run $tool snapshot status -w json "$work/copy.db" 2>&1) || true
  revision=$(echo "$status" | sed -n 's/^{"hash":.*"revision":\([0-9]*\).*/\1/p')
  [ -n "$revision" ] || fail "$db ` + CannotCompare + `: $status
hint: if it is damaged, run this to give it up, and paste the block again (the database is kept):
    on "@LABEL@": export @DISCARD@=yes"
  [ "$revision" -gt 1 ] || continue
  [ "$revision" -gt @UP_TO@ ] && [ "$revision" != @ALSO@ ] || break
  echo "$db ` + HasNewerWrites + ` (revision $revision)" >&2
@KEEP@  fail "hint: @WHY_NO_COPY@; to give them up, run this and paste the block again (the database is kept):
    on "@LABEL@": export @DISCARD@=yes"
done
@DEMAND_CONSENT@`

	// demandConsentScript is for a node whose WAL is known to have writes. Any database with data has ended the block before it.
	demandConsentScript = `[ "$discard" = yes ] || ` + failEmptyScript + "\n"

	failEmptyScript = `fail "the data in $data ` + CannotCompare + `: a WAL has writes, and its database is missing or empty
hint: run this to give them up, and paste the block again (the WAL is kept):
    on "@LABEL@": export @DISCARD@=yes"`

	keepScript = `  [ -e @SEPARATED@ ] || fail "hint: to keep them, restore this node's data instead:
    on "@LABEL@": cp $(printf '%q %q' "$db" "$data"/etcd-@LABEL@-$revision.db)
    on "@LABEL@": ktriage etcd restore-runbook $(printf %q "$data"/etcd-@LABEL@-$revision.db)"@MEMBERS_FLAG@"
  to give them up, run this and paste the block again (the database is kept):
    on "@LABEL@": export @DISCARD@=yes"
`

	recordScript = `mkdir -p @HELD@
printf '%s\n' @RECORD_LINES@ "discard=$discard" >@RECORD@
`

	prepareScript = nodeCheckScript + `if at '[35]' || { at 2 && [ -d "$staged" -o -e "$old" ]; }; then echo 'step 1 done'; exit; fi
@DEMAND_TOOL@` + toolScript + compareScript + `if [ ! -d "$staged"/member ]; then
@FETCH@  rm -f "$work/copy.db"
  cp @SNAPSHOT@ "$work/copy.db"
  echo "@SHA256@  $work/copy.db" | sha256sum -c
  run $tool snapshot restore "$work/copy.db" --data-dir "$work/data" @SKIP_HASH@\
    --name @NAME@ --initial-advertise-peer-urls @PEER_URLS@ \
    --initial-cluster @CLUSTER@ \
    --initial-cluster-token @TOKEN@ --bump-revision @BUMP@ --mark-compacted
  chown -R --reference="$data" "$work/data"
  mv -T "$work/data" "$staged"
fi
` + recordScript + `mark 1`

	fetchScript = `  [ -e @SNAPSHOT@ ] || { mkdir -p @SNAPSHOT_DIR@; scp @ORIGIN@ @SNAPSHOT@; }
`

	// holdScript also takes over the manifests that a runbook of an earlier release holds.
	holdScript = `for f in kube-apiserver.yaml kube-controller-manager.yaml kube-scheduler.yaml etcd.yaml; do
  [ ! -e @MANIFESTS@/$f ] || mv -fb @MANIFESTS@/$f @HELD@/
  for earlier in $(ls -r @HELD@-*/$f 2>/dev/null); do
    [ -e @HELD@/$f ] || mv "$earlier" @HELD@/
  done
done
stopped() { ids=$(@CONTAINERS@ '^(etcd|kube-apiserver)$') && [ -z "$ids" ]; }
retry "etcd and kube-apiserver to stop" stopped
`

	swapBegunScript = `[ -d "$staged"/member ] || fail "step 3 was interrupted here: paste it again"
`

	stopScript = `! at '[35]' || { echo 'step 2 done'; exit; }
at '[12]' || fail "step 1 of this printout is not done here"
@DEMAND_TOOL@` + manifestScript + findDataScript + `[ -d "$staged" -o -e "$old" ] || fail "step 1 has not restored into $data: paste it again"
` + swapBegunScript + `! at 2 || [ ! -e @MANIFEST@ ] || sed -i /^discard=/d @RECORD@ # etcd has run again since that consent
mark 1
` + holdScript + toolScript + compareScript + `mark 2`

	leaveOutScript = nodeCheckScript + `! at 5 || { echo 'step 2 done'; exit; }
@SAME_CA@@DEMAND_TOOL@mkdir -p @HELD@
` + holdScript + `[ ! -e @HELD@/etcd.yaml ] || mv -fb @HELD@/etcd.yaml @STOPPED@
` + toolScript + compareScript + recordScript + `mark L`

	// sameCAScript keeps a block away from another cluster's node that has taken over a former member's address.
	sameCAScript = `echo "@CA_SHA256@  @CA@" | sha256sum -c --quiet || fail "this node has another cluster CA: leave it alone"
`

	swapScript = `! at 5 || { echo 'step 3 done'; exit; }
at '[23]' || fail "step 2 of this printout is not done here"
` + manifestScript + findDataScript + `at 3 || [ -d "$staged" -o -e "$old" ] || fail "step 1 has not restored into $data: repeat steps 1 and 2 here"
@PROBE@if [ -d "$staged"/member ]; then
  running=$(@CONTAINERS@ '^(etcd|kube-apiserver)$')
  [ ! -e @MANIFEST@ ] && [ -z "$running" ] || fail "etcd was started again: repeat step 2 here"
@SWAP_WAL@  [ ! -e "$data"/member ] || mv -fT --backup=numbered "$data"/member "$old"
  mv -T "$staged"/member "$data"/member
fi
[ -d "$data"/member ] || fail "the restored data is gone: print the runbook again"
for f in @HELD@/etcd.yaml @STOPPED@; do
  [ -e @MANIFEST@ ] || [ ! -e $f ] || mv $f @MANIFEST@
done
rm -f @SEPARATED@
mark 3
[ ! -d "$staged" ] || rmdir "$staged"
systemctl restart kubelet`

	probeScript = `for peer in @LEFT_OUT@; do
  case " ${@GONE@:-} " in *" $peer "*) continue ;; esac
  ! timeout 3 bash -c ": </dev/tcp/$peer" 2>/dev/null ||
    fail "etcd still listens on $peer and would be a second cluster: paste its block of step 2.
If another cluster has that address now, run this and paste the block again: export @GONE@='${@GONE@:-} $peer'"
done
`

	swapWALScript = `  if [ -d "$staged"/member/wal ]; then
    [ ! -e "$wal" ] || mv -fT --backup=numbered "$wal" "$wal"@ASIDE@
    mv -T "$staged"/member/wal "$wal"
  fi
`

	healthScript = `at '[35]' || fail "step 3 of this printout is not done here"
ctl() {
  crictl exec "$(@CONTAINERS@ '^etcd$')" \
    etcdctl @ETCDCTL_FLAGS@ "$@"
}
@DISARM@healthy() { ctl endpoint health --cluster && [ "$(ctl member list | grep -c ', started,')" -ge @COUNT@ ]; }
retry "all @COUNT@ members to be healthy" healthy
ctl member list -w table`

	releaseScript = `for f in kube-apiserver.yaml kube-controller-manager.yaml kube-scheduler.yaml; do
  [ -e @MANIFESTS@/$f ] || [ ! -e @HELD@/$f ] || mv @HELD@/$f @MANIFESTS@/
done
@DEMAND_API@mark 5`

	demandAPIScript = `[ -e @MANIFESTS@/kube-apiserver.yaml ] || fail "kube-apiserver.yaml is in neither @MANIFESTS@ nor @HELD@"
`

	startScript = `at '[35]' || fail "step 3 of this printout is not done here"
` + releaseScript

	// stopAPIScript is for a control-plane node without an etcd member.
	stopAPIScript = `! at 5 || { echo 'step 2 done'; exit; }
[ -e @MANIFESTS@/kube-apiserver.yaml ] || [ -e @HELD@/kube-apiserver.yaml ] || fail "this node has no kube-apiserver static pod"
! grep -qsF -e @PEER_PATTERNS@ @MANIFEST@ @STOPPED@ @HELD@/etcd.yaml ||
  fail "this node has an etcd member: paste the block that names it"
discard=
` + recordScript + `mark A
for f in kube-apiserver.yaml kube-controller-manager.yaml kube-scheduler.yaml; do
  [ ! -e @MANIFESTS@/$f ] || mv -fb @MANIFESTS@/$f @HELD@/
done
stopped() { ids=$(@CONTAINERS@ '^kube-apiserver$') && [ -z "$ids" ]; }
retry "kube-apiserver to stop" stopped`

	startAPIScript = `at '[A5]' || fail "step 2 of this printout is not done here"
` + releaseScript

	verifyScript = `export KUBECONFIG=/etc/kubernetes/admin.conf
retry "the API server to be ready" kubectl --request-timeout=5s get --raw /readyz
retry "the list of nodes" kubectl --request-timeout=5s get nodes`

	// rejoinScript leaves the comparison to the recipe, which sees more than the revision that step 2 compared.
	rejoinScript = `at '[L5]' || fail "step 2 of this printout is not done here"
discard=
if [ "${@DISCARD@:-}" = yes ] || grep -qx discard=yes @RECORD@; then discard=--discard-local-writes; fi
at 5 || ktriage fix etcd-member-replace --yes $discard --kubeconfig /dev/null \
  --members @PEER_URL@ --etcd-endpoints @ENDPOINT@
` + releaseScript
)

// functions are defined at the top of each block that calls them.
var functions = [][2]string{
	{"fail ", `fail() { echo "$*" >&2; exit 1; }`},
	{"hostpath ", hostPathFunction},
	{"at ", `at() { grep -qsx stamp=@STAMP@ @RECORD@ && grep -qx "step=$1" @RECORD@; }`},
	{"mark ", `mark() { sed -i "s/^step=.*/step=$1/" @RECORD@; sync @RECORD@ @HELD@; }`},
	{"retry ", `retry() {
  echo "waiting for $1"; shift
  for _ in $(seq 90); do out=$("$@" 2>&1) && echo "$out" && return; sleep 2; done; fail "$*: $out"
}`},
}
