package load

import (
	"bytes"
	"encoding/binary"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"

	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/util/counting"
)

// Disk is an estimate of the disk space for a load, in bytes.
type Disk struct {
	// Needed is the most that the load adds to the disk at one time, with its downloads and temporary files.
	Needed int64 `json:"needed_bytes"`
	// Free is the space on the target's file system, or -1 if that does not tell.
	Free int64 `json:"free_bytes"`
	// Download is the size of the files to fetch.
	Download int64 `json:"download_bytes"`
	// Stored is the size of the loaded databases.
	Stored int64 `json:"stored_bytes"`
	// TranscriptVariation is the part of Stored that [Config.SkipTranscriptVariation] would save.
	TranscriptVariation int64 `json:"transcript_variation_bytes"`
	// UnknownFiles counts the files that the estimate lacks, because their size is unknown.
	UnknownFiles int `json:"files_of_unknown_size"`
}

// Fits reports whether the needed space is free, as far as that is known.
func (d Disk) Fits() bool { return d.Free < 0 || d.Needed <= d.Free }

// add counts the next step of a load. The step keeps some bytes, and holds others only until it ends.
func (d *Disk) add(stored, temporary float64) {
	d.Stored += wholeBytes(stored)
	d.Needed = max(d.Needed, d.Stored+wholeBytes(temporary))
}

// wholeBytes converts an estimate. Its limit keeps sums from overflowing if a site states an absurd size.
func wholeBytes(n float64) int64 { return int64(min(n, 1<<47)) }

// addTarget completes the estimate with what depends on the present state of the target. databases names the dumps of
// the load.
func (d *Disk) addTarget(target string, replace bool, databases []string) {
	d.Free = folder.FreeSpace(target)

	// The load reuses or deletes what an earlier run left of its databases.
	var unfinished int64
	if folder.Is(target) {
		for _, name := range databases {
			for _, kind := range []string{loadDir, fetchDir} {
				for _, dir := range workOn(filepath.Join(target, partialDir, kind, name)) {
					unfinished += bytesBelow(dir)
				}
			}
		}
	} else {
		unfinished = bytesBelow(target + ".partial")
	}

	if !folder.Is(target) && !replace {
		d.Needed += bytesBelow(target) // a single file is extended in a copy
	}
	d.Needed = max(d.Needed-unfinished, 0)
}

// bytesBelow returns the size of a file, or of all files in a folder. It is 0 for a missing path.
func bytesBelow(path string) (total int64) {
	filepath.WalkDir(path, func(path string, _ fs.DirEntry, _ error) error {
		info, err := os.Stat(path)
		if err == nil && info.Mode().IsRegular() {
			total += info.Size()
		}
		return nil
	})
	return total
}

// A sample is the start of a file's text.
type sample struct {
	text      []byte
	expansion float64 // bytes of text for each byte of the file
	leastText float64 // a lower bound of the whole file's text
	bgzip     bool
}

const (
	sampledFileBytes = 512 << 10
	sampledTextBytes = 8 << 20
)

// readSample reads the start of a regular file. It reports no error, because the load will explain that better.
func readSample(path string) (s sample, ok bool) {
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() { // a pipe can be read only once
		return s, false
	}
	f, err := os.Open(path)
	if err != nil {
		return s, false
	}
	defer f.Close()

	var consumed atomic.Int64
	text, err := decoded(counting.Reader(io.NewSectionReader(f, 0, sampledFileBytes), &consumed))
	if err != nil {
		return s, false
	}

	// A compressed sample ends in an error, because it is cut off.
	s.text, _ = io.ReadAll(io.LimitReader(text, sampledTextBytes))
	rest, _ := io.Copy(io.Discard, io.LimitReader(text, maxExpansion*sampledFileBytes))
	if len(s.text) == 0 {
		return s, false
	}

	s.bgzip, s.leastText = gzipFrame(f, info.Size())
	s.expansion = float64(int64(len(s.text))+rest) / float64(consumed.Load())
	return s, true
}

// gzipFrame reads the header and the trailer of a gzip file. The trailer has the length of the last member's text,
// modulo 4 GiB.
func gzipFrame(f io.ReaderAt, size int64) (bgzip bool, length float64) {
	var header [14]byte
	var trailer [4]byte
	_, headerErr := f.ReadAt(header[:], 0)
	_, trailerErr := f.ReadAt(trailer[:], size-int64(len(trailer)))

	if headerErr != nil || trailerErr != nil || string(header[:2]) != "\x1f\x8b" {
		return false, 0
	}

	// The end of a truncated file is no trailer, and may state any length.
	const deflateLimit = 1032
	length = float64(binary.LittleEndian.Uint32(trailer[:]))
	if length > deflateLimit*float64(size) {
		length = 0
	}
	return string(header[12:]) == "BC", length
}

// maxExpansion bounds the work for a sample. Only uniform text, such as a run of N, expands more.
const maxExpansion = 64

// wholeLines returns the sample without a last line that is cut off.
func (s sample) wholeLines() []byte { return s.text[:bytes.LastIndexByte(s.text, '\n')+1] }

// isCompressedName reports whether a file's name says that it is compressed.
func isCompressedName(name string) bool {
	name = strings.ToLower(name)
	return strings.HasSuffix(name, ".gz") || strings.HasSuffix(name, ".bgz") || strings.HasSuffix(name, ".bz2")
}

// dnaExpansion is the number of bases in a byte of a gzip file.
const dnaExpansion = 3.5

// bytesPerBase returns the space that DNA takes.
func bytesPerBase(compact bool) float64 {
	if compact {
		return 0.27
	}
	return 1.03
}
