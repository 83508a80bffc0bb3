// Package util holds small tools that another product could use as they are: limits, logs, text, files and the
// conventions of commands. A rule about genomes, regions or caching belongs to its subject.
//
// Its packages import no other folder.
package util
