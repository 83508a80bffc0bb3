// Package htslib knows how htslib reads a remote file. tabix, bcftools, samtools and pysam use that library.
//
// It opens a file with a GET without a range, and fetches the index with another. Each seek is a range, usually without
// an end. The previous request stays open until the next has answered. htslib never compares the versions of these
// responses, and bcftools takes a failed seek or a cut body for the end of the data. Only a failed opening is an error.
package htslib

import (
	"path"
	"slices"
	"strings"
)

const (
	// EndMarker is the most that htslib reads at the end of a file, to check that the file is complete.
	EndMarker = 38
	// ShortSeek is the distance up to which htslib reads on instead of seeking.
	ShortSeek = 1 << 20
)

// IsAgent reports whether a User-Agent is htslib's.
func IsAgent[T string | []byte](value T) bool {
	const name = "htslib/"
	return len(value) >= len(name) && string(value[:len(name)]) == name
}

// indexesByFormat holds the extensions of a file's indexes, by the file's own extension.
var indexesByFormat = map[string][]string{
	".gz": {".tbi", ".csi", ".fai", ".gzi"}, ".bgz": {".tbi", ".csi", ".fai", ".gzi"},
	".bam": {".bai", ".csi"}, ".bcf": {".csi"}, ".cram": {".crai"},
	".fa": {".fai"}, ".fasta": {".fai"}, ".fna": {".fai"},
}

// Indexes returns the paths at which htslib looks for the indexes of a file.
func Indexes(file string) (paths []string) {
	for _, extension := range indexesByFormat[path.Ext(file)] {
		paths = append(paths, file+extension, withoutExtension(file)+extension)
	}
	return paths
}

// SeeksIn reports whether htslib may read only a part of a request's target. It reads all of an index or of plain text.
func SeeksIn(target string) bool {
	file, _, _ := strings.Cut(target, "?")
	return !IsText(file) && !IsIndex(file)
}

// IsText reports whether a request's target names a file of plain text.
func IsText(target string) bool {
	file, _, _ := strings.Cut(target, "?")
	return slices.Contains([]string{".vcf", ".sam", ".bed", ".txt", ".tsv", ".fastq", ".fq"}, path.Ext(file))
}

// IsIndex reports whether a path names an index.
func IsIndex(file string) bool {
	return slices.Contains([]string{".tbi", ".csi", ".bai", ".crai", ".fai", ".gzi"}, path.Ext(file))
}

// stemOf is equal for a file and its indexes.
func stemOf(file string) string {
	if IsIndex(file) {
		file = withoutExtension(file)
	}
	if indexesByFormat[path.Ext(file)] != nil {
		file = withoutExtension(file)
	}
	return file
}

func withoutExtension(file string) string { return strings.TrimSuffix(file, path.Ext(file)) }
