// Package madeup holds the sign by which an edge knows that the demo sends it made-up traffic.
package madeup

// GeoIPType is the type of the GeoIP database that the demo writes while it sends traffic. All of the demo's edges
// read that file, also those that start later, and no client can change it.
const GeoIPType = "Demo-City-With-Visitors"
