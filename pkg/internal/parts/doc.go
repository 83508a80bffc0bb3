// Package parts reads a file that is stored in aligned parts, and fetches the parts that are missing. It knows nothing
// of HTTP: a [File] says how parts are loaded, saved and fetched.
//
// # Decisions
//
// One request fetches a run of parts. A client that names the end of its range gets the missing parts up to there. A
// client that names no end, such as htslib, often leaves after some kilobytes. Its first run is short, and each further
// one four times as long. So it costs the source little, and a connection of HTTP/1.1 survives it.
//
// Readers get a part's bytes as they arrive, and share them. A download goes on to its next part only when a reader
// wants that. A reader that falls behind finds the parts in the store, so nobody waits for a slow one. A part that has
// begun is completed even if its readers leave.
package parts
