// Package coreschema holds the definitions of the tables of an Ensembl core database that the API reads.
package coreschema

import _ "embed"

// SQL is the CREATE TABLE statements, in MySQL's dialect.
//
//go:embed core.sql
var SQL string
