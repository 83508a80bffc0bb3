//go:build go1.28 || untestedgo

package fastpath

const testedSeries = false
