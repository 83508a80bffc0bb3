// Package test holds what is in neither program: the helpers of tests (kit, sim), the tests that span several packages
// or run the real programs, and the benchmarks. A package's own tests lie beside it.
//
// Its packages may import any folder, and only tests import them.
package test
