package organisms

import (
	"context"
	"crypto/md5"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"mirrornet/pkg/genomedb/load"
	"mirrornet/pkg/words"
)

// Request selects the files to download.
type Request struct {
	Genome   Genome // as Find returns it
	GeneSet  GeneSet
	Variants bool
	Dir      string // receives the files; a later request reuses or resumes them
}

// Files holds the local paths of a download. A file that the site lacks is "".
type Files struct {
	Annotation, FASTA, Proteins, Xrefs, Variants string

	URLs map[string]string // by local path
}

// maxPasses limits how often a download starts again because the site changed.
const maxPasses = 3

// unverified ends a file's name until its checksum is known to be right.
const unverified = ".unverified"

var errChecksum = errors.New("wrong checksum")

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
		if failure != nil && !errors.Is(failure, errChecksum) {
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
	return Files{local[annotation], local[sequence], local[proteins], local[xrefs], local[variants], urls}
}

// summarize returns the paths of a finished download, and notes what it lacks.
func (s *Site) summarize(files []file) Files {
	for _, f := range files {
		if f.md5 == "" {
			s.Note("the site has no checksum for %s", filepath.Base(f.local))
		}
	}

	for _, optional := range []role{proteins, xrefs} {
		if !slices.ContainsFunc(files, func(f file) bool { return f.role == optional }) {
			s.Note("the site has no %s; the genome is loaded without that file", fileNames[optional][0])
		}
	}
	return localFiles(files)
}

// fetchAll downloads the files that are not on disk, and reports the progress over all of them.
func (s *Site) fetchAll(ctx context.Context, files []file) error {
	var progress load.Progress
	for _, f := range files {
		progress.BytesTotal += max(f.size, 0)
		progress.BytesResumed += f.bytesOnDisk()
	}
	progress.BytesDone = progress.BytesResumed

	for _, f := range files {
		others := progress.BytesDone - f.bytesOnDisk()
		err := s.fetch(ctx, f, func(doing string) {
			progress.Database, progress.Doing = filepath.Base(f.local), doing
			progress.BytesDone = others + f.bytesOnDisk()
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

func (s *Site) fetch(ctx context.Context, f file, report func(doing string)) error {
	pending := f.local + unverified
	if f.verify(ctx, f.local, report) == nil {
		return nil
	}
	if f.verify(ctx, pending, report) == nil {
		return os.Rename(pending, f.local)
	}

	for _, earlier := range otherVersions(f.local) {
		s.Note("the site's %s may differ from an earlier download, which stays in %s", filepath.Base(f.local), earlier)
	}
	if err := os.MkdirAll(filepath.Dir(f.local), 0o755); err != nil {
		return err
	}

	doing := "fetching"
	if f.size >= 0 {
		doing = fmt.Sprintf("fetching %.1f MB", float64(f.size)/1e6)
	}
	received, err := s.Client.Fetch(ctx, f.url, pending, func(int64) { report(doing) })
	if err != nil {
		return err
	}

	f.size = received.Size
	err = f.verify(ctx, pending, report)
	if errors.Is(err, errChecksum) {
		os.Remove(pending)
		os.Remove(filepath.Dir(pending)) // unless it holds other files
	}
	if err != nil {
		return err
	}
	return os.Rename(pending, f.local)
}

// verify checks a local copy by its checksum, or by its size if the site has no checksum.
func (f file) verify(ctx context.Context, path string, report func(doing string)) error {
	local, err := os.Open(path)
	if err != nil {
		return err
	}
	defer local.Close()

	if f.md5 == "" {
		size, err := local.Seek(0, io.SeekEnd)
		if err == nil && f.size >= 0 && size != f.size {
			err = fmt.Errorf("%s has %s instead of %d", path, words.Count(size, "byte"), f.size)
		}
		return err
	}

	report("verifying")
	stop := context.AfterFunc(ctx, func() { local.Close() }) // a VCF can take minutes to read
	defer stop()

	hash := md5.New()
	if _, err := io.Copy(hash, local); err != nil {
		return errors.Join(context.Cause(ctx), err)
	}

	sum := hex.EncodeToString(hash.Sum(nil))
	if sum != f.md5 {
		return fmt.Errorf("%s: %w: its MD5 is %s, but %s says %s; run the same command to download it again",
			f.url.Redacted(), errChecksum, sum, sumsName, f.md5)
	}
	return nil
}
