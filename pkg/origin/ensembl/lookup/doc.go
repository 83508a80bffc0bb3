// Package lookup serves /lookup, which finds an object by stable ID or symbol.
//
// # Decisions
//
// As in the Perl server, species, object_type and id are normally spelled as found. They repeat the client's spelling
// for symbols, and if the request gives all of species, db_type and object_type.
//
// As in the Perl server, a POST body can set only db_type, expand, format, phenotypes, species and utr. Other options
// come from the query.
package lookup
