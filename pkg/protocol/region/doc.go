// Package region reads the folder that describes the network: one file per region, plus network.yaml.
//
// [Load] validates the files together and returns an immutable [Map]. A [Watcher] reloads the folder and keeps
// the last valid Map. [Overlay] adds the regions that other nodes announce. docs/network.md describes the files,
// and docs/settings.md describes network.yaml.
//
// # Decisions
//
// Files are read as YAML nodes instead of being decoded into structs. Every problem then has a position and a
// remedy, and all problems are reported at once. Aliases, merge keys and second documents are rejected, because
// they hide values from a reader and a region file is short.
//
// The revision is a hash of the canonical form, not of the bytes. Nodes therefore agree even if their files
// differ in comments or in the order of keys and rules.
//
// Near misses such as "jp", "AS64500" or 10.0.0.1/8 are rejected with the correct spelling. Other programs can
// then read the files without copying a set of exceptions.
//
// Overlay is a pure function, so nodes with the same announcements have the same Map regardless of arrival
// order. If two announced regions claim one hostname, the region with more nodes wins, then the lower name.
package region
