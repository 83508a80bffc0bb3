// Package geo provides points on the Earth, great-circle distances, a point and a continent for each country,
// and estimated round-trip times. It does not depend on regions or addresses.
//
// # Data
//
// countries.csv is computed from Natural Earth (public domain). It has one point inside the largest part of each
// country. Natural Earth draws 13 codes as part of another country, so they were added separately: AN BQ BV CC
// CX GF GP MQ RE SJ TK XK YT. AN (withdrawn in 2010) and XK (user assigned) are included because GeoIP databases
// still return them.
//
// roundtrips.csv holds measured round trips between 38 cities in 26 countries. An estimate uses the ms per km of
// the cities near the client, or a typical value if no city is near. gateway.go routes some countries through a
// gateway city. population.go locates clients that are known only by country.
//
// # Decisions
//
// The zero [Point] is invalid, so a failed lookup cannot put a client at 0°, 0°. Its distance to any point is
// +Inf, so it sorts last without a check.
//
// Continents follow GeoNames, not UN M49, so that region files agree with GeoIP databases. Cyprus and Russia are
// EU, Türkiye and Georgia are AS, and Timor-Leste is OC.
package geo
