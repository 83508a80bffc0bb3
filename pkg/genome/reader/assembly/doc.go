// Package assembly reads a genome assembly: its coordinate systems, their sequences, the mappings between them and the
// bases.
//
// An [Assembly] belongs to one database of the Ensembl core schema. A [Slice]
// is an interval on one of its sequences, on either strand.
//
// # Decisions
//
// Coordinate systems, mapping paths, assembly exceptions and attributes such as the codon table are read once per
// database, because they are small and every request needs them. Sequences and their assembly rows are cached on first
// use, within the memory budget. So are the packed bases of short reads. Mappers are never cached.
//
// A draft genome must not cost several queries for each scaffold. So all sequences are read at once when many were asked
// for, and the bases of short sequences are read in blocks.
//
// Bases are copied to their positions, and the rest is N. Overlapping or missing assembly rows therefore cannot shift
// later bases.
//
// As on the Perl server, a location is first validated ([CheckLocation]) and then parsed ([ReadLocation]). The parser
// accepts odd forms such as X:1,000- and X:-10.
//
// Strand 0 is preserved. The Perl server reads it as the reverse strand and returns the 0.
//
// User-facing mapping ([Assembly.Convert], [Mapper]) is separate from projection ([Assembly.Project]). It copies the
// Perl server's quirks for borrowed and reversed intervals, which must not affect bases and features.
//
// A [Liftover] adds the assemblies of chain files. They are in a database of their own, with the same tables.
package assembly
