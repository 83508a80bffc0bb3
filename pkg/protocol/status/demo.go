package status

// DemoGeoIPType is the type of the GeoIP database that the demo writes while it sends made-up traffic. All of the
// demo's edges read that file, also those that start later, and no client can change it.
const DemoGeoIPType = "Demo-City-With-Visitors"
