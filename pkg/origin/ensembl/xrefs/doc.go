// Package xrefs serves /xrefs: cross-references between Ensembl objects and external databases.
//
// # Decisions
//
// If external_db is given twice, the second value is the database's type. This is undocumented behaviour of the Perl
// server.
package xrefs
