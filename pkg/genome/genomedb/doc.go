// Package genomedb reads databases of the Ensembl schema from a MySQL or MariaDB server, or from the SQLite files that
// package load builds. A data folder has a file for each database (see package folder), and a single file holds them
// all. In a file, the table gene of the database homo_sapiens_core is named "homo_sapiens_core.gene", and a further
// table lists the databases.
//
// A [Registry] holds the species and their databases. A [Database] runs queries whose table names are in braces:
//
//	d.Query(ctx, "SELECT stable_id FROM {gene} WHERE seq_region_id = ?", id)
//
// # Decisions
//
// A folder's database is opened when a query needs it, and closed when it is idle. The manifest describes the species,
// so an unused one costs no connection. Code that visits all species must not query them or ask for their tables.
//
// No query joins two databases, so no connection needs ATTACH.
//
// Table names are in braces because a pooled SQLite connection has no default database. The same query text expands to
// `db`.`gene` on MySQL.
//
// An open file never changes. The loader adds files to a folder, and renames a new single file over the old one.
//
// Dates are stored as TEXT. The driver converts DATETIME columns to time.Time, which cannot hold MySQL's zero dates.
package genomedb
