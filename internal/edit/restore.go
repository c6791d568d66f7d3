package edit

// RestoreCommand is the subcommand of ktriage fix that restores a snapshot of the only etcd member.
// It is never a step of a plan, because only the operator may decide to restore.
const RestoreCommand = "etcd-restore"

// DiscardDamagedFlag sets [SnapshotRestore.DiscardsDamaged].
const DiscardDamagedFlag = "--discard-damaged-database"

// A SnapshotRestore replaces the data of the only etcd member.
type SnapshotRestore struct {
	Snapshot string
	// DiscardsWrites goes on although the member has writes that the snapshot lacks.
	DiscardsWrites bool
	// DiscardsDamaged goes on only if the member's database is damaged, and so cannot be compared with the snapshot.
	DiscardsDamaged bool
	// SkipsIdentity accepts a snapshot that is not shown to belong to the cluster.
	SkipsIdentity bool
}

// Args returns the arguments of the command.
func (r *SnapshotRestore) Args() []string {
	args := []string{"fix", RestoreCommand, r.Snapshot}
	if r.DiscardsWrites {
		args = append(args, "--discard-local-writes")
	}
	if r.DiscardsDamaged {
		args = append(args, DiscardDamagedFlag)
	}
	if r.SkipsIdentity {
		args = append(args, "--skip-identity-check")
	}
	return args
}
