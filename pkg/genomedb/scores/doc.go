// Package scores looks up precomputed annotations of variants and genes, such as CADD, SpliceAI, REVEL and LOEUF, in
// tables. A YAML settings file names the tables and their columns; docs/scores.md has its keys. known.yaml and
// layouts.yaml hold the defaults for well-known tables.
package scores
