package organismsite

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/transport/sitefetch"
	"mirrornet/pkg/util/words"
)

// Request selects the files to download.
type Request struct {
	Genome   Genome // as Find returns it
	GeneSet  GeneSet
	Variants bool
	Alt      bool   // also the genes on patches and haplotypes
	Dir      string // receives the files; a later request reuses or resumes them

	skipDescriptions bool
}

// Files holds the local paths of a download. A file that the site lacks is "".
type Files struct {
	Annotation, FASTA, Proteins, Descriptions, Xrefs, Variants string

	URLs map[string]string // by local path
}

// maxPasses limits how often a download starts again because the site changed.
const maxPasses = 3

// unverified ends a file's name until its checksum is known to be right.
const unverified = ".unverified"

// Download fetches and verifies a gene set. Ensembl may overwrite a partial release at any time. Download therefore
// looks at the site again when it has all files, and fetches those that have changed.
func (s *Site) Download(ctx context.Context, r Request) (Files, error) {
	unversioned := rand.Text()
	planned, err := s.plan(ctx, r, unversioned)
	if err != nil {
		return Files{}, err
	}

	release, err := s.lock(ctx, r.Dir)
	if err != nil {
		return Files{}, err
	}
	defer release()

	for range maxPasses {
		failure := s.fetchAll(ctx, planned)
		_, isMismatch := errors.AsType[*sitefetch.ChecksumError](failure)
		if failure != nil && !isMismatch {
			return Files{}, fmt.Errorf("the download is incomplete and stays in %s: %w", r.Dir, failure)
		}

		current, err := s.plan(ctx, r, unversioned)
		if err != nil {
			return Files{}, err
		}

		unchanged := slices.EqualFunc(planned, current, func(a, b file) bool { return a.local == b.local })
		if unchanged && failure != nil {
			return Files{}, failure
		}
		if unchanged {
			return s.summarize(planned), nil
		}

		s.Note("the site changed the gene set during the download; fetching its new files")
		planned = current
	}
	return Files{}, errors.New("the site keeps changing the gene set; run the same command later")
}

// Preview describes a download that has not been made.
type Preview struct {
	Files   Files            // where the files will be
	Pending map[string]int64 // the sizes of those that are not on disk yet, by local path; -1 if unknown
	Bytes   int64            // left to download
}

// Preview tells what [Site.Download] would fetch. It fetches only checksums, and does not touch r.Dir.
func (s *Site) Preview(ctx context.Context, r Request) (Preview, error) {
	planned, err := s.plan(ctx, r, rand.Text())
	if err != nil {
		return Preview{}, err
	}

	preview := Preview{Files: localFiles(planned), Pending: map[string]int64{}}
	for _, f := range planned {
		if _, err := os.Stat(f.local); err != nil {
			preview.Pending[f.local] = f.size
			preview.Bytes += max(f.size, 0) - f.bytesOnDisk()
		}
	}
	return preview, nil
}

func localFiles(files []file) Files {
	local, urls := map[role]string{}, map[string]string{}
	for _, f := range files {
		public := *f.url // the API shows it
		public.User, public.RawQuery = nil, ""
		local[f.role], urls[f.local] = f.local, public.String()
	}
	return Files{local[annotation], local[sequence], local[proteins], local[descriptions], local[xrefs],
		local[variants], urls}
}

// summarize returns the paths of a finished download, and notes what it lacks.
func (s *Site) summarize(files []file) Files {
	for _, f := range files {
		s.noteOn(f)
	}

	for _, optional := range []role{proteins, xrefs} {
		if !slices.ContainsFunc(files, func(f file) bool { return f.role == optional }) {
			s.Note("the site has no %s; the genome is loaded without that file", fileNames[optional][0])
		}
	}
	return localFiles(files)
}

func (s *Site) noteOn(f file) {
	name := filepath.Base(f.local)

	switch {
	case f.local == f.ifStale:
		s.Note("%s is loaded although the site's %s is stale; two downloads gave the same whole gzip file", name, sumsName)
	case f.sum.String() == "":
		s.Note("the site has no checksum for %s", name)
	}

	if f.oddSums > 0 {
		s.Note("skipped %s in the %s beside %s", words.Count(f.oddSums, "odd line"), sumsName, name)
	}
	if f.hasAlt {
		s.Note("%s lacks the genes on patches and haplotypes; --with-alt loads those too", name)
	}
}

// fetchAll downloads the files that are not on disk, and reports the progress over all of them. It updates the
// files that it accepts against their checksums.
func (s *Site) fetchAll(ctx context.Context, files []file) error {
	var progress load.Progress
	for _, f := range files {
		progress.BytesTotal += max(f.size, 0)
		progress.BytesResumed += f.bytesOnDisk()
	}
	progress.BytesDone = progress.BytesResumed

	for i, f := range files {
		others := progress.BytesDone - f.bytesOnDisk()

		var err error
		files[i], err = s.fetch(ctx, f, func(doing string, onDisk int64) {
			progress.Database, progress.Doing = filepath.Base(f.local), doing
			progress.BytesDone = max(progress.BytesDone, others+min(onDisk, max(f.size, 0)))
			s.Progress(progress)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// bytesOnDisk returns how much of the file's known size has been downloaded.
func (f file) bytesOnDisk() int64 {
	for _, suffix := range []string{unverified + ".part", unverified, ""} {
		info, err := os.Stat(f.local + suffix)
		if err == nil {
			return min(info.Size(), max(f.size, 0))
		}
	}
	return 0
}

// fetch makes a verified local copy of a file, and returns the file with the place of that copy.
func (s *Site) fetch(ctx context.Context, f file, report func(doing string, onDisk int64)) (file, error) {
	if f.isIntact(ctx, report) {
		return f, nil
	}
	if f.local == f.ifStale { // it has no checksum by which to verify a new copy
		os.Remove(f.local)
		return f, fmt.Errorf("the earlier download %s was damaged; run the same command to fetch it again", f.local)
	}

	for _, earlier := range otherVersions(f.local) {
		s.Note("the site's %s may differ from an earlier download, which stays in %s", filepath.Base(f.local), earlier)
	}

	pending := f.local + unverified
	if err := os.MkdirAll(filepath.Dir(pending), 0o755); err != nil {
		return f, err
	}
	defer os.Remove(filepath.Dir(pending)) // unless it holds a file

	isStale, err := s.Client.FetchVerified(ctx, f.url, pending, f.sum, report)
	if _, isMismatch := errors.AsType[*sitefetch.ChecksumError](err); isMismatch {
		return f, fmt.Errorf("%s: %w", f.url.Redacted(), err)
	}
	if err != nil {
		return f, err
	}

	if isStale {
		f = f.asStale()
	}
	if err := os.MkdirAll(filepath.Dir(f.local), 0o755); err != nil {
		return f, err
	}
	return f, os.Rename(pending, f.local)
}

// isIntact checks the copy of an earlier download by its checksum, or by its size if the site has no checksum.
func (f file) isIntact(ctx context.Context, report func(doing string, onDisk int64)) bool {
	local, err := os.Open(f.local)
	if err != nil {
		return false
	}
	defer local.Close()

	if f.sum.String() == "" {
		info, err := local.Stat()
		return err == nil && (f.size < 0 || info.Size() == f.size)
	}

	report("verifying", f.size)
	stop := context.AfterFunc(ctx, func() { local.Close() }) // a VCF can take minutes to read
	defer stop()

	digest := f.sum.NewDigest()
	_, err = local.WriteTo(digest)
	return err == nil && digest.String() == f.sum.String()
}
