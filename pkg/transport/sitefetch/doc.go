// Package sitefetch downloads dumps from a web site laid out like Ensembl's FTP site. It parses Apache and nginx folder
// listings ([ParseListing]) and lists of checksums ([ParseSums]), resumes interrupted downloads and verifies them
// ([Client.FetchVerified]).
//
// [Client.Open] is the one downloader of both programs. It also serves origin pull and the GeoIP update.
package sitefetch
