// Package replica copies a data folder to other machines. [Publish] signs the manifest and compresses the files. [Pull]
// fetches the files that a folder lacks, verifies them, and commits the signed manifest. A [Follower] repeats that.
// [Rollback] publishes a kept release again. To replicas and edges, that is an ordinary later publication.
// [Archive] keeps a release under a name, and each publication lists the archives for the replicas that want them.
//
// # Decisions
//
// The signature is the only published file that changes. It names an immutable copy of the manifest, which names all
// other files by their hashes. So a pull never mixes two publications, and a source needs no trust.
//
// A compressed copy consists of independent frames, so the length of a partial download is all that a resume needs.
// Each frame has a checksum against accidents. Only the SHA-256 of the whole file detects a forgery.
//
// A new publication deletes the copies of the previous one. A pull that then misses a file turns to the new
// publication, and keeps the files that both have.
package replica
