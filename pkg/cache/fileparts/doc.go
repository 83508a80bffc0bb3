// Package fileparts reads a file that is stored in aligned parts, and fetches the parts that are missing. It knows
// nothing of HTTP: a [File] says how parts are loaded, saved and fetched.
//
// # Decisions
//
// One request fetches a run of missing parts. A range without an end is often left after some kilobytes, as htslib
// does. Its first three runs are therefore short. So it costs the source little, and a connection of HTTP/1.1 survives
// it.
//
// A download that is cut is often resumed by a client that cannot tell two versions apart. So a reader of a whole file,
// or of a range with an end, asks for its first missing part before it returns any stored one. A part that was
// already arriving counts as stored for that, because it may be of an older version too.
//
// Readers get a part's bytes as they arrive, and share them. A download goes on to its next part only when a reader
// wants that. A reader that falls behind finds the parts in the store, so nobody waits for a slow one. A part that has
// begun is completed even if its readers leave.
package fileparts
