package etcdfile

// An Identity tells which Kubernetes cluster a database belongs to. A field is
// empty if its object is absent or encrypted at rest.
type Identity struct {
	UID         string // of the kube-system Namespace
	UIDRevision int64  // when that was last written
	CA          []byte // PEM, from the ConfigMap kube-system/kube-root-ca.crt
}

// A Write is one revision of a key.
type Write struct {
	Key      string
	Revision int64
	Deleted  bool
}

// A Trace says whether a store's history includes some writes.
type Trace string

// The traces.
const (
	Untraced Trace = "" // the history is compacted, and the keys have changed since
	Found    Trace = "found"
	Missing  Trace = "missing"
)

// Identified is a database's summary and identity.
type Identified struct {
	Summary
	Identity
	// Latest has the last few writes, the newest first.
	Latest []Write
	// Bumped says that no key was put since a restore with --bump-revision. Latest then omits the
	// deletions since, which are those of expiring leases.
	Bumped bool
}

// LastWrite is the revision that another store must have reached to hold all of this one's data.
func (db Identified) LastWrite() int64 {
	if db.Bumped && len(db.Latest) > 0 {
		return db.Latest[0].Revision
	}
	return db.Revision
}
