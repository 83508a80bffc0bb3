// Package load builds a data folder or a single file for package genomedb, from Ensembl's database dumps or from an
// annotation and its sequences.
//
// [Run] finds the dumps below a folder or URL. For a data folder, it builds a file for each database in DIR/.partial,
// and then adds them all in one commit. A single file is built whole in FILE.partial, and renamed. A broken dump or an
// interruption leaves the target unchanged, and the next Run resumes after the last finished table. [Convert] does the
// same with the tables of a single file. A [Writer] takes generated rows. [Remove] removes databases from a folder.
//
// [Genome] loads a GFF3 or GTF file, and does not resume. In genome/format, gff and fastatext read the files. Below
// this folder, organism names the genome, geneset fits the genes to the sequences, and coredb makes the rows.
//
// [Add] gives a loaded species variants, cross-references, chains or homologies. It needs none of the files from which
// the species was loaded.
//
// # Decisions
//
// Text columns use COLLATE NOCASE, like MySQL's default collations, unless the schema declares them binary. NOCASE
// folds only ASCII, which is enough for Ensembl's identifiers.
//
// Package sqlitefile writes tables and indexes directly in SQLite's file format, which is several times faster than
// INSERT. SQLite only adopts the finished trees in one transaction and computes statistics. In the tests it also checks
// every page.
//
// Rows that repeat a unique key are dropped, as with MySQL's IGNORE. A repeated primary key is an error, because no
// server can have dumped it.
//
// A load resumes at a table, not a row, because even the largest table takes only minutes. If a table's definition or
// file has changed (size and time, checksum, or HTTP validator), that table and all later ones are loaded again.
//
// A folder's file is sealed when it is complete, and never written again. The commit adds a hard link to it, so an
// interrupted commit loses no work. An interrupted seal is undone, so the bytes do not depend on interruptions.
//
// Remote files are downloaded completely, and removed after loading. A broken transfer therefore loses no rows, a
// second pass needs no second download, and checksums are verified before any row is read. Downloads run a few files
// ahead of the loader. Those of a folder's core database never wait for it, and the DNA comes last.
package load
