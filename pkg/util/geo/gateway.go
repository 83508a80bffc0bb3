package geo

import (
	"strings"
	"sync"
)

// gateway is a city that a country's traffic is assumed to pass through.
type gateway struct {
	city   string
	detour float64 // distance factor for a path that avoids the city
}

// gateways lists the countries for which the direct distance misleads. The values are estimated from cable
// routes. Round trips that the network measures take precedence.
var gateways = sync.OnceValue(func() map[string]gateway {
	m := map[string]gateway{}
	for _, g := range []struct {
		gateway
		countries string
	}{
		{gateway{"Frankfurt", 3}, "AF AM AZ GE IR KG KZ TJ TM UZ"}, // by land; mountains to the south and east
		{gateway{"Marseille", 2}, "MG MU RE SC"},
		{gateway{"Marseille", 1.5}, "BH DJ KM QA SO YE YT"},  // their cables lead to India and Singapore as well
		{gateway{"London", 2}, "AO CD CF CG CM GA GQ ST TD"}, // WACS; no cable leads east
		{gateway{"Dublin", 2}, "GL"},                         // Greenland Connect by way of Iceland
		{gateway{"Oslo", 2}, "SJ"},                           // the Svalbard cable
		// Paths from São Paulo to Africa and Australia run through the north and take at least 300 ms.
		{gateway{"São Paulo", 3}, "AR CL PY UY"},
		{gateway{"Ashburn", 2}, "BO CO EC PE VE AG AI AN AW BB BL BQ CU CW DM DO GD " +
			"GF GP GY HT JM KN LC MF MQ MS PR SR SX TC TT VC VG VI"},
	} {
		for country := range strings.FieldsSeq(g.countries) {
			m[country] = g.gateway
		}
	}
	return m
})
