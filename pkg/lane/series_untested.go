//go:build go1.28 || untestedgo

package lane

const testedSeries = false
