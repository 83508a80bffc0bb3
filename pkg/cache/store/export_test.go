package store

// ZstdRecord is for the tests that need a tier.
var ZstdRecord = zstdRecord
