package restore

// Nodes may keep their data in different places: a restore by the Kubernetes guide changes only the volume's
// hostPath. So each block finds $data and $wal in the etcd manifest of the node that it runs on.

// These variables name a node's directories where its manifest is beyond hostPathFunction.
const (
	dataVariable = "KTRIAGE_ETCD_DATA_DIR"
	walVariable  = "KTRIAGE_ETCD_WAL_DIR"
)

// manifestScript finds the manifest that runs, or else the one that step 3 would start.
const manifestScript = `for manifest in @MANIFEST@ @HELD@/etcd.yaml $(ls -r @HELD@-*/etcd.yaml 2>/dev/null) @STOPPED@; do
  [ ! -e "$manifest" ] || break
done
`

const (
	findDataScript = `data=${@DATA_VARIABLE@:-$(hostpath --data-dir)}
[ -n "$data" ] || fail "cannot read the hostPath of --data-dir from $manifest; export @DATA_VARIABLE@=DIRECTORY"
staged=$data/@STAGED@ old=$data/member@ASIDE@
@FIND_WAL@`

	findWALScript = `wal=${@WAL_VARIABLE@:-$(hostpath --wal-dir)}
[ -n "$wal" ] || fail "cannot read the hostPath of --wal-dir from $manifest; export @WAL_VARIABLE@=DIRECTORY"
`
)

// hostPathFunction prints where the directory of a flag is on the node. It reads YAML in block style, as kubeadm
// writes it, and prints nothing if it is in doubt. A node need not have ktriage, kubectl or a YAML parser.
const hostPathFunction = `hostpath() { awk -v flag="$1" '
  function bare(s) { gsub(/^["\047]|["\047]$/, "", s); return s }
  { sub(/(^|[ \t])#.*/, ""); sub(/[ \t\r]+$/, ""); match($0, /^[- ]*/); column = RLENGTH }
  sub(/^ *- +/, "") { at[++n] = column; if (arg == flag) dir = bare($0); arg = bare($0) }
  index(arg, flag "=") == 1 { dir = substr(arg, length(flag) + 2) }
  { key = $1; sub(/^ *[^ ]+ */, "") }
  key == "name:" && column == at[n] && !(n in name) { name[n] = bare($0) }
  key == "mountPath:" { mount[n] = bare($0); sub(/\/$/, "", mount[n]) }
  key == "path:" { path[n] = bare($0); sub(/\/$/, "", path[n]) }
  key == "hostPath:" { volume[n] } key ~ /^subPath/ { doubt = 1 }
  END {
    sub(/\/$/, "", dir); for (i in volume) host[name[i]] = path[i]
    for (i in mount) if (index(dir "/", mount[i] "/") == 1) {
      p = host[name[i]] substr(dir, length(mount[i]) + 1)
      if (host[name[i]] !~ /^\// || found && found != p) doubt = 1; found = p
    } else if (index(mount[i] "/", dir "/member/") == 1) doubt = 1
    if (!doubt) print found
  }' "$manifest"; }`
