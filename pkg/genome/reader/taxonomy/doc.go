// Package taxonomy reads the NCBI taxonomy from a comparative genomics (compara) database.
//
// # Decisions
//
// Results match a freshly started reference server. That server caches taxa, so the children that it lists
// depend on earlier requests.
//
// A search that matches more than MaxFound names is refused. The reference server has no limit, and long lists
// crash its workers.
package taxonomy
