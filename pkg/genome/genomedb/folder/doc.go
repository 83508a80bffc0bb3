// Package folder reads and writes a data folder:
//
//	manifest.json                       lists the other files; it is replaced by a rename
//	databases/<database>.<hash>.sqlite  one file for each database, and its segments
//	ids.<hash>.index                    the index of stable IDs
//	replica.json                        only in a replica: the databases that it holds
//	linked/<hash>.vcf.gz                the VCF files that the folder owns; a replica has a copy of each other one
//	manifest.json.minisig, published/   the signature, and copies of the published manifest and files
//	archives/<name>/                    a replica of one past state, made of hard links; see [Archive]
//	.lock, .node-lock                   locked by the writer
//	.shared                             the group may change the folder too; see [Share]
//	.reserve/                           space and inodes for a removal or a rollback on a full disk
//	.retired/                           replaced manifests that are still in use, and the [History]
//
// A file's name holds the start of its SHA-256, and its bytes never change. A change of the folder adds files and then
// replaces the manifest, so an interrupted change has no effect.
//
// # Decisions
//
// Readers open files on demand, so a file must outlive the manifest that names it. A [Snapshot] holds a shared lock on
// its manifest's inode. A [Writer] keeps a hard link to each manifest that it replaces, and deletes a file only if no
// current or locked manifest names it. Readers write nothing, so a folder may be read-only.
//
// A history belongs to one signature. A publication or a rollback first stores the history of its coming signature
// beside the present one, and replaces the signature last. So a kill leaves one of the two whole. A signature of
// another program, such as minisign, has no history, and thus ends it.
//
// A kept release has its own copy of the manifest. The removal of a database writes a new copy, so Clean can tell the
// readers that still need the database from those that do not.
//
// A Writer and a Snapshot each hold a flock and a lock of fcntl, because on some clusters only the latter reaches other
// nodes. Where neither does, a commit fails if the manifest has changed since the Writer read it, and a Snapshot keeps
// its files only from the Writers of its own node.
package folder
