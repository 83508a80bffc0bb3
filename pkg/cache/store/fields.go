package store

// These tables and their order are part of record version 2.

// fieldNames lists common header names.
var fieldNames = [...]string{
	"Accept-Ranges", "Age", "Allow", "Alt-Svc", "Cache-Control", "Cdn-Cache-Control", "Content-Disposition",
	"Content-Encoding",
	"Content-Language", "Content-Length", "Content-Location", "Content-Security-Policy", "Content-Type", "Date",
	"Deprecation", "Etag",
	"Expires", "Last-Modified", "Link", "Location", "Pragma", "Referrer-Policy", "Repr-Digest", "Retry-After", "Server",
	"Sunset",
	"Surrogate-Control", "Surrogate-Key", "Vary", "Warning", "X-Content-Type-Options", "X-Frame-Options", "X-Runtime",
}

// fieldValues lists common header values.
var fieldValues = [...]string{
	"", "application/json", "application/json; charset=UTF-8", "application/json;charset=utf-8", "text/plain",
	"text/plain; charset=utf-8",
	"text/html; charset=utf-8", "text/javascript", "text/x-fasta", "text/x-gff3", "text/x-yaml", "text/xml",
	"application/octet-stream",
	"nosniff", "bytes", "none", "Accept", "Accept, Content-Type", "Accept-Encoding", "Accept, Accept-Encoding",
	"Content-Type", "Origin",
	"en", "no-cache", "public", "0", "*", "SAMEORIGIN", "DENY",
}

var (
	fieldNameIndex  = indexOf(fieldNames[:], 1)
	fieldValueIndex = indexOf(fieldValues[:], 0)
)

func indexOf(list []string, from uint64) map[string]uint64 {
	index := make(map[string]uint64, len(list))
	for i, s := range list {
		index[s] = from + uint64(i)
	}
	return index
}
