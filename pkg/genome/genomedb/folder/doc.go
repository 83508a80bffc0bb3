// Package folder reads and writes a data folder:
//
//	manifest.json                       lists the other files; it is replaced by a rename
//	databases/<database>.<hash>.sqlite  one file for each database
//	ids.<hash>.index                    the index of stable IDs
//	replica.json                        only in a replica: the databases that it holds
//	linked/<hash>.vcf.gz                only in a replica: the files that are read in place
//	manifest.json.minisig, published/   the signature, and copies of the published manifest and files
//	.lock, .node-lock                   locked by the writer
//	.shared                             the group may change the folder too; see [Share]
//	.reserve/                           space and inodes for a removal from a full disk
//	.retired/                           replaced manifests that are still in use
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
// A Writer and a Snapshot each hold a flock and a lock of fcntl, because on some clusters only the latter reaches other
// nodes. Where neither does, a commit fails if the manifest has changed since the Writer read it, and a Snapshot keeps
// its files only from the Writers of its own node.
package folder
