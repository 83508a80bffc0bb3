// Package geoip locates client addresses in an .mmdb file, which can be replaced at run time. It reads any
// database whose records hold a country, regardless of its type name. An optional second database provides
// Place.ASN.
//
// A special-use address is unknown, even if it has a record. NAT64, 6to4 and Teredo addresses lie where their IPv4
// address does. A record counts only by its country if it has no coordinates, if they are 0°, 0° or come without a
// city, subdivision or radius, or if its radius is 500 km or more.
//
// # Decisions
//
// A database is read into memory, not mapped. Truncating a mapped file would kill the process.
//
// [Locator.Locate] returns no error, because routing treats a bad address or record like an unknown location.
// Problems with a file appear in [Info] and in the log.
//
// A new file is validated by decoding its first 1,000 records. The library's full check rejects usable files,
// such as those without a description, and cannot detect wrong locations. [Locator.Install] decodes every record, in
// the way that lookups do.
//
// Decoded records are cached by offset, because many networks share a record and decoding costs far more than
// the search. The cache is a fixed array, so it needs no lock.
package geoip
