package loadlog

// SkippedPrefix begins the name of an empty table that stands for a table which the load left out, although some
// requests need it. The rest of the name is that table's, in lower case. Unlike the record of loads, this mark is a
// part of the database, so it changes the fingerprint.
const SkippedPrefix = "mirrornet_skipped_"

// DeferredPrefix is like [SkippedPrefix] for a table of a group that a later load can add.
const DeferredPrefix = "mirrornet_deferred_"
