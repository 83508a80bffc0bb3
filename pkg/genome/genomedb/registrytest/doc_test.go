// Package registrytest tests genomedb, and the search for IDs, on data that load and sample write.
//
// Both import genomedb. If these tests stood beside its internal tests, Go would compile every package between them a
// second time.
package registrytest
