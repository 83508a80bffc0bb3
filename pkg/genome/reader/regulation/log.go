package regulation

import "math"

// log2 uses the reference server's formula. Responses show every digit, so log must be as accurate as the C
// library.
func log2(x float64) float64 { return log(x) / math.Ln2 }

// log returns the natural logarithm, nearly always correctly rounded. [math.Log] may be off by one ulp, and
// differs between processors.
//
// x is m × 2^k with m near 1, and log(m) = 2 × atanh((m-1)/(m+1)).
func log(x float64) float64 {
	if !(x > 0) || math.IsInf(x, 1) {
		return math.Log(x)
	}
	m, exponent := math.Frexp(x)
	if m < math.Sqrt2/2 {
		m, exponent = 2*m, exponent-1
	}
	k := float64(exponent)
	above, aboveRest := twoSum(m, 1)
	q := (m - 1) / above
	qRest := (math.FMA(-q, above, m-1) - q*aboveRest) / above
	square, series := q*q, 0.0
	for n := 27.0; n >= 3; n -= 2 {
		series = (series + 1/n) * square
	}
	// ln 2 in two parts: k times the first is exact.
	const ln2, ln2Rest = 6.93147180369123816490e-01, 1.90821492927058770002e-10
	sum, rest := twoSum(k*ln2, 2*q)
	return sum + (rest + (2*qRest + (2*q*series + k*ln2Rest)))
}

// twoSum returns a + b and its rounding error.
func twoSum(a, b float64) (sum, rest float64) {
	sum = a + b
	part := sum - a
	return sum, (a - (sum - part)) + (b - part)
}
