// Package genome holds the data behind the API, and knows nothing of requests or responses. Its folders are layers, the
// lowest first:
//
//	bio       computes on sequences and variants, without I/O
//	format    parses and writes files, without a database
//	genomedb  opens data folders and database servers
//	reader    reads one kind of data for the API's modules
//	load      builds data folders
//	sample    generates the made-up genome
//
// A layer may import those before it, and transport, protocol and util. Only this folder imports SQLite.
package genome
