package replica

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"aead.dev/minisign"

	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/protocol/advice"
	"mirrornet/pkg/protocol/manifest"
	"mirrornet/pkg/protocol/published"
)

// PublishConfig configures [Publish].
type PublishConfig struct {
	Dir     string // a data folder
	KeyFile string // a minisign secret key; a folder's first publication creates it if it does not exist
	NewKey  bool   // creates the key also for a published folder

	// The publication's serial exceeds the folder's, and is at least Serial and the Unix time of Now. So a restored
	// backup or a new folder succeeds all earlier publications, although it knows nothing of them.
	Serial int64
	Now    func() time.Time

	NoHistory bool // keeps no earlier release, and lets an origin serve each later load at once

	Progress func(Progress)                   // may be nil
	Note     func(format string, args ...any) // reports what replicas need, and what becomes public unexpectedly
}

// PublishReport tells what [Publish] did.
type PublishReport struct {
	Serial          int64    `json:"serial"`
	Files           int      `json:"files"`
	Bytes           int64    `json:"bytes"`
	CompressedBytes int64    `json:"compressed_bytes"`
	Compressed      []string `json:"compressed"` // the files that had no compressed copy
	PublicKey       string   `json:"public_key"`
	Changes
}

// Publish compresses the files of a folder that have no compressed copy, and signs its manifest. Until it succeeds,
// the previous publication stays whole.
//
// No published file ever changes, except *.minisig.
func Publish(ctx context.Context, c PublishConfig) (_ PublishReport, err error) {
	w, err := lockPublisher(c)
	if err != nil {
		return PublishReport{}, err
	}
	defer func() { err = errors.Join(err, unlockPublisher(w)) }()

	if cores := load.IncompleteIn(ctx, c.Dir); len(cores) > 0 {
		return PublishReport{}, fmt.Errorf("%s cannot be published while %s", c.Dir, cores[0])
	}

	changes, err := Preview(ctx, c)
	if err != nil {
		return PublishReport{}, err
	}

	m := w.Manifest()
	if err := prepare(ctx, w, m, c); err != nil {
		return PublishReport{}, err
	}
	if err := changes.archives.checkFiles(ctx, c); err != nil {
		return PublishReport{}, err
	}

	key, err := loadKey(ctx, c)
	if err != nil {
		return PublishReport{}, err
	}

	report, err := compressAll(ctx, w, m, c.Progress)
	if folder.IsFull(err) {
		return PublishReport{}, fmt.Errorf("%w%s", err, load.SpareRoomAdvice(c.Dir))
	}
	if err != nil {
		return PublishReport{}, err
	}

	if previous, ok := signingKeyID(ctx, c.Dir); ok && previous != key.ID() {
		c.Note("the previous publication had the key %s; give each replica the new public key", published.KeyID(previous))
	}

	archives, err := changes.archives.sign(w, key)
	if err != nil {
		return PublishReport{}, err
	}

	release := w.Release
	if c.NoHistory {
		release = w.ReleaseWithoutHistory
	}

	m.Serial = nextSerial(w, c)
	if err := release(m, signer(key, m.Serial, archives)); err != nil {
		return PublishReport{}, err
	}
	tidy(ctx, w, c)

	report.Serial, report.PublicKey = m.Serial, publicHalf(key).String()
	report.Changes = changes
	return report, nil
}

// prepare checks the files that m reads in place, and adds their hashes and the numbers of genes to m.
func prepare(ctx context.Context, w *folder.Writer, m *manifest.Manifest, c PublishConfig) error {
	inPlace, err := load.FilesInPlace(ctx, w, m)
	if err != nil {
		return err
	}
	if err := checkNoSamples(inPlace, c.Dir); err != nil {
		return err
	}

	for _, f := range inPlace {
		if f.IsOwned {
			c.Note("%s is published whole, with its header; check that for private names, in %s", f.Name, f.Path)
		} else {
			c.Note("%s is published whole, with its path and its header; check both for private names", f.Path)
		}
	}

	recordGenes(ctx, w, m)
	return completeManifest(ctx, w, m)
}

// tidy deletes what a new publication has made needless. The publication has taken effect, so nothing makes it fail.
func tidy(ctx context.Context, w *folder.Writer, c PublishConfig) {
	_, err := w.Clean(ctx, readerWait)
	if err := errors.Join(err, w.ForgetRetired()); err != nil {
		c.Note("the publication is complete, but old files are left: %v", err)
	}
}

// checkNoSamples refuses a folder whose publication would hand out the names and genotypes of samples.
func checkNoSamples(inPlace []advice.VariantFile, dir string) error {
	files := slices.DeleteFunc(slices.Clone(inPlace), func(f advice.VariantFile) bool { return f.Sign == "" })
	if len(files) == 0 {
		return nil
	}

	return fmt.Errorf("%s cannot be published, because anyone could then download %s, and %s; %s", dir,
		files[0].Path, files[0].Sign, advice.DropSamples(files, dir))
}

// nextSerial returns the serial of a new publication.
func nextSerial(w *folder.Writer, c PublishConfig) int64 {
	serial := max(w.Manifest().Serial+1, c.Now().Unix(), c.Serial)

	if c.Serial > 0 && c.Serial < serial {
		c.Note("--serial %d has no effect, because the clock and the folder give the serial %d", c.Serial, serial)
	}
	return serial
}

// isInside reports whether a path lies in or below a folder.
func isInside(path, dir string) bool {
	folderInfo, err := os.Stat(dir)
	if err != nil {
		return false
	}

	if target, err := filepath.EvalSymlinks(path); err == nil {
		path = target
	}
	path, _ = filepath.Abs(path)

	for ; path != filepath.Dir(path); path = filepath.Dir(path) {
		info, err := os.Stat(path)
		if err == nil && os.SameFile(info, folderInfo) {
			return true
		}
	}
	return false
}

func lockPublisher(c PublishConfig) (*folder.Writer, error) {
	if c.KeyFile != "" && isInside(c.KeyFile, c.Dir) {
		return nil, fmt.Errorf("a web server would publish the secret key %s with %s; keep it elsewhere", c.KeyFile, c.Dir)
	}

	// Lock would accept any directory.
	snapshot, err := openPublisher(c.Dir)
	if err != nil {
		return nil, err
	}
	defer snapshot.Close()

	return folder.Lock(c.Dir)
}

// openPublisher opens a data folder that is no replica. The caller closes the snapshot.
func openPublisher(dir string) (*folder.Snapshot, error) {
	snapshot, err := folder.Open(dir)
	if err != nil || !snapshot.IsReplica() {
		return snapshot, err
	}
	defer snapshot.Close()

	if snapshot.IsArchive() {
		return nil, fmt.Errorf("%s is an archive, which never changes; give --db the folder around it", dir)
	}
	return nil, fmt.Errorf("%s is a replica, and others can pull from it as it is; publish the folder that "+
		"origin load writes", dir)
}

// unlockPublisher first renews the reserve. A publication that has failed on a full disk may have used it, and the
// operator's next command may be a rollback or a removal.
func unlockPublisher(w *folder.Writer) error {
	w.KeepReserve()
	return w.Close()
}

// completeManifest adds the SHA-256 of linked files that were loaded without one.
func completeManifest(ctx context.Context, w *folder.Writer, m *manifest.Manifest) error {
	for i, d := range m.Databases {
		files := slices.Clone(d.VariantFiles())
		for j, vcf := range files {
			if vcf.Linked == nil || vcf.Linked.SHA256 != "" {
				continue
			}

			linked := *vcf.Linked
			sum, err := w.HashLinked(ctx, &linked)
			if err != nil {
				return err
			}

			linked.SHA256 = sum
			files[j].Linked = &linked
		}
		m.Databases[i].SetVariantFiles(files)
	}
	return nil
}

// compressAll writes the missing compressed copies of the files of m.
func compressAll(
	ctx context.Context, w *folder.Writer, m *manifest.Manifest, show func(Progress),
) (PublishReport, error) {
	files, err := filesOf(m, nil)
	if err != nil {
		return PublishReport{}, err
	}

	var missing []file
	for _, f := range files {
		if _, err := os.Stat(pathIn(w, f.CompressedPath())); err != nil {
			missing = append(missing, f)
		}
	}

	progress := &tracker{now: Progress{Serial: m.Serial, Total: totalSize(missing)}, report: show}
	for _, f := range missing {
		err := w.AddCompressed(f.File, func(out *os.File) error { return compressFile(ctx, out, w, f, progress) })
		if err != nil {
			return PublishReport{}, fmt.Errorf("cannot compress %s: %w", f.name, explainFullDisk(err))
		}
	}

	report := PublishReport{Files: len(files), Bytes: totalSize(files), Compressed: namesOf(missing)}
	for _, f := range files {
		report.CompressedBytes += sizeOf(pathIn(w, f.CompressedPath()))
	}
	return report, nil
}

// compressFile writes the compressed copy of a file, and fails if the file is not as the manifest says.
func compressFile(ctx context.Context, out *os.File, w *folder.Writer, f file, progress *tracker) error {
	path, err := locate(ctx, w, f)
	if err != nil {
		return err
	}

	plain, err := os.Open(path)
	if err != nil {
		return err
	}
	defer plain.Close()

	sum := sha256.New()
	counted := io.TeeReader(plain, writerFunc(func(p []byte) {
		sum.Write(p)
		progress.add(f.name, int64(len(p)))
	}))
	if err := compress(ctx, out, counted, f.Size); err != nil {
		return err
	}

	if hex.EncodeToString(sum.Sum(nil)) != f.SHA256 {
		return fmt.Errorf("%s has changed since it was loaded; %s", path,
			advice.Verify(filepath.Dir(pathIn(w, manifest.Name))))
	}
	return nil
}

// writerFunc is an io.Writer that cannot fail.
type writerFunc func([]byte)

func (f writerFunc) Write(p []byte) (int, error) {
	f(p)
	return len(p), nil
}

// locate returns the path of a publisher's plain file.
func locate(ctx context.Context, w *folder.Writer, f file) (string, error) {
	if f.linked != nil {
		return w.FindLinked(ctx, f.linked)
	}

	_, err := w.Stat(f.File)
	return w.Path(f.File), err
}

// signingKeyID returns the ID of the key that has signed a folder's publication.
func signingKeyID(ctx context.Context, dir string) (id uint64, ok bool) {
	s, err := readSignature(ctx, diskSource(dir))
	if err != nil {
		return 0, false
	}
	return s.parsed.KeyID, true
}

func signer(key minisign.PrivateKey, serial int64, archives published.Archives) folder.Signer {
	return func(text []byte) []byte { return sign(key, text, serial, time.Now(), archives) }
}

// pathIn returns the absolute path for a path relative to a folder.
func pathIn(w *folder.Writer, path string) string { return w.Path(manifest.File{Path: path}) }

// sizeOf returns the size of a file, or 0 if it is missing.
func sizeOf(path string) int64 {
	info, err := os.Stat(path)
	if err != nil {
		return 0
	}
	return info.Size()
}
