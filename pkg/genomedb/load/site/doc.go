// Package site downloads dumps from a web site laid out like Ensembl's FTP site. It parses Apache and nginx folder
// listings ([ParseListing]) and lists of checksums ([ParseSums]), resumes interrupted downloads ([Client.Fetch]) and
// verifies them ([Client.FetchVerified]).
package site
