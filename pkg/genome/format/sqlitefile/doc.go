// Package sqlitefile writes tables and indexes in SQLite's file format from sorted rows. It fills pages in order and
// appends them to a database file. SQLite sees a tree once its schema names the root page.
//
// A [Sorter] sorts rows or keys in bounded memory. [AppendKey] encodes values so that their byte order matches SQLite's
// sort order.
//
// See https://www.sqlite.org/fileformat2.html for the format.
package sqlitefile
