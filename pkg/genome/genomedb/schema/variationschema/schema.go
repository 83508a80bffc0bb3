// Package variationschema holds the definitions of the tables of an Ensembl variation database that the API reads.
package variationschema

import _ "embed"

var (
	//go:embed variation.sql
	variation string
	//go:embed known.sql
	known string
	//go:embed phenotypes.sql
	phenotypes string
)

// SQL is the CREATE TABLE statements, in MySQL's dialect.
var SQL = variation + known + phenotypes
