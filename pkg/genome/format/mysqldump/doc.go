// Package mysqldump reads the output of mysqldump --tab, the format of Ensembl's dumps. [ParseSchema] parses the CREATE
// TABLE statements, [Rows] reads a table's text file, and [Column.Value] converts a field to a value.
//
// # Decisions
//
// Fields are converted as by MySQL's LOAD DATA as far as Ensembl's files require: an empty number is 0, NULL in a NOT
// NULL column is 0 or empty, and missing trailing fields take their defaults. Values that MySQL would silently change
// are errors: text in a numeric column, numbers out of range and unknown enumeration members.
//
// The bare word NULL in a numeric column is 0, as with LOAD DATA. The Perl server's recorded responses depend on this.
//
// Invalid UTF-8 is decoded as Windows-1252, which MySQL calls latin1. Dumps do not declare their character set, and
// JSON requires UTF-8.
package mysqldump
