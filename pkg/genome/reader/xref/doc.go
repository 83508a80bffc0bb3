// Package xref reads the cross-references of genes, transcripts and translations, and finds objects by external
// name.
//
// # Decisions
//
// An object's entries are sorted by object_xref_id, as on the reference server. Search results are sorted by
// database ID, with the reference assembly first. The reference server returns them in random order.
//
// As on the reference server, only a transcript's canonical translation is used. The ID of another translation
// resolves to the canonical one.
package xref
