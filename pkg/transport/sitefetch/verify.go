package sitefetch

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"path"
	"strings"

	"mirrornet/pkg/util/words"
)

// ChecksumError means that a site's file does not match its checksum.
type ChecksumError struct {
	// MayBeStale is true if [Client.AcceptStale] may get the file. Otherwise the file is damaged, or cannot be shown
	// to be whole.
	MayBeStale bool

	text string
}

func (e *ChecksumError) Error() string { return e.text }

const (
	staleFlag = "--accept-stale-checksums"
	notGzip   = "only a gzip file can be shown to be whole without its checksum, so fetch it again later, or download " +
		"it yourself and load the local copy"
)

// CheckSize returns a [*ChecksumError] if a file of this name and size cannot have the checksum. Only a BSD checksum
// tells the size. A size of -1 is unknown.
func (c Checksum) CheckSize(name string, size int64) error {
	blocks := (size + 1023) / 1024
	if c.BSD == nil || size < 0 || blocks == c.BSD.Blocks {
		return nil
	}

	text := fmt.Sprintf("the file has %s, but %s says %d: the site has left that list stale, or the file is damaged; ",
		words.Count(blocks, "block"), c.List, c.BSD.Blocks)
	if !hasGzipName(name) {
		return &ChecksumError{text: text + notGzip}
	}
	return &ChecksumError{true, text + "to load it if it is a whole gzip file that two downloads give alike, add " +
		staleFlag}
}

func hasGzipName(name string) bool {
	name = strings.ToLower(name)
	return strings.HasSuffix(name, ".gz") || strings.HasSuffix(name, ".bgz")
}

// FetchVerified is like [Client.Fetch], and compares the file with its checksum, unless that is the zero value. A file
// that is already at local counts as a download. After a mismatch, it fetches the file once more. The second mismatch
// is a [*ChecksumError], unless [Client.AcceptStale] allows the file. Then isStale is true.
//
// report gets the present step, such as "fetching 1.5 of 20.0 MB", and the bytes that this download has on disk.
func (c *Client) FetchVerified(ctx context.Context, at *url.URL, local string, want Checksum,
	report func(doing string, onDisk int64)) (isStale bool, err error) {
	d := download{client: c, at: at, local: local, want: want, report: report}

	first, err := d.get(ctx, "fetching")
	if first.matches {
		return false, nil
	}
	_, hasWrongSize := errors.AsType[*ChecksumError](err)
	if err != nil && !hasWrongSize {
		return false, err
	}

	if err := os.RemoveAll(local); err != nil {
		return false, err
	}
	second, err := d.get(ctx, "fetching again")
	if err != nil || second.matches {
		return false, err
	}

	err = d.judge(ctx, first, second)
	return err == nil, err
}

// download is one call of FetchVerified or FetchVersion.
type download struct {
	client *Client
	at     *url.URL
	local  string
	want   Checksum
	report func(doing string, onDisk int64)

	// These describe the response that ended the latest fetch.
	version  Validator
	hasNoEnd bool
}

// received describes a downloaded copy.
type received struct {
	matches  bool
	checksum string
	identity string // a SHA-256, because one in 65,536 files has the same BSD checksum; "" if it matches
}

// get fetches the file unless it is on disk, and compares it with its checksum.
func (d *download) get(ctx context.Context, doing string) (received, error) {
	// A power cut can leave a finished download empty, and a site without checksums would not reveal that.
	if info, err := os.Stat(d.local); err != nil || info.Size() == 0 {
		if err := d.fetch(ctx, doing); err != nil {
			return received{}, err
		}
	}
	if d.want.String() == "" {
		return received{matches: true}, nil
	}

	digest := d.want.NewDigest()
	if err := d.read(ctx, "verifying", copyInto(digest)); err != nil {
		return received{}, err
	}
	if digest.String() == d.want.String() {
		return received{matches: true}, nil
	}

	identity := hexDigest{sha256.New()}
	err := d.read(ctx, "comparing", copyInto(identity))
	return received{checksum: digest.String(), identity: identity.String()}, err
}

func (d *download) fetch(ctx context.Context, doing string) (err error) {
	name := path.Base(d.at.Path)
	var size, onDisk int64

	begin := func(body *Body) error {
		size, onDisk = body.Version.Size, body.Offset
		d.hasNoEnd = body.hasNoEnd
		d.report(describeStep(doing, onDisk, size), onDisk)

		// The size can spare the download of a large file that would be refused.
		if d.client.AcceptStale && hasGzipName(name) {
			return nil
		}
		return d.want.CheckSize(name, size)
	}

	d.version, err = d.client.fetch(ctx, d.at, d.local, begin, func(n int64) {
		onDisk += n
		d.report(describeStep(doing, onDisk, size), onDisk)
	})
	return err
}

func describeStep(doing string, done, size int64) string {
	if size < 0 {
		return fmt.Sprintf("%s %.1f MB", doing, float64(done)/1e6)
	}
	return fmt.Sprintf("%s %.1f of %.1f MB", doing, float64(done)/1e6, float64(size)/1e6)
}

// judge returns nil if a file that failed its checksum twice is accepted. A file that only lacks the user's consent
// stays on disk, so that the next call needs only one download.
func (d *download) judge(ctx context.Context, first, second received) error {
	mismatch := fmt.Sprintf("the checksum is %s, but %s says %s", second.checksum, d.want.List, d.want)
	discard := func(why string) error {
		return errors.Join(&ChecksumError{text: mismatch + ": " + why}, os.Remove(d.local))
	}

	if first.identity != second.identity {
		return errors.Join(discard("two downloads differ, so the connection damages the file or the site is changing "+
			"it; fetch it again"), ErrMayPass)
	}

	var fault error
	err := d.read(ctx, "unpacking", func(r io.Reader) error {
		fault = checkGzip(r)
		return context.Cause(ctx)
	})

	switch {
	case err != nil:
		return err
	case errors.Is(fault, errNoGzip):
		return discard("the site has left that list stale, or the file is damaged; " + notGzip)
	case fault != nil:
		return discard(fmt.Sprintf("the site's file is damaged (%v); fetch it again when the site has replaced it", fault))
	case !d.client.AcceptStale:
		return &ChecksumError{true, mismatch + ": two downloads gave the same whole gzip file, so the site has left " +
			"that list stale; to load the file, add " + staleFlag}
	}
	return nil
}

// read passes the local file to use, and reports how far that has read.
func (d *download) read(ctx context.Context, doing string, use func(io.Reader) error) error {
	f, err := os.Open(d.local)
	if err != nil {
		return err
	}
	defer f.Close()

	info, err := f.Stat()
	if err != nil {
		return err
	}

	var done int64
	watched := &watchedReader{f, func(n int) error {
		done += int64(n)
		d.report(describeStep(doing, done, info.Size()), info.Size())
		return context.Cause(ctx)
	}}
	return use(bufio.NewReaderSize(watched, 1<<20))
}

func copyInto(w io.Writer) func(io.Reader) error {
	return func(r io.Reader) error {
		_, err := io.Copy(w, r)
		return err
	}
}

// watchedReader calls after with the length of each read. An error of after ends the reading.
type watchedReader struct {
	r     io.Reader
	after func(n int) error
}

func (w *watchedReader) Read(p []byte) (int, error) {
	n, err := w.r.Read(p)
	if err == nil {
		err = w.after(n)
	}
	return n, err
}

var errNoGzip = errors.New("it is no gzip file")

// checkGzip reads a gzip file to its end, which verifies the CRC of each member.
func checkGzip(r io.Reader) error {
	buffered := bufio.NewReader(r)
	magic, _ := buffered.Peek(2)
	if string(magic) != "\x1f\x8b" {
		return errNoGzip
	}

	var member gzip.Reader
	var isBgzip bool
	var lastLength int64

	for {
		if _, err := buffered.Peek(1); err == io.EOF {
			break
		}
		if err := member.Reset(buffered); err != nil {
			return err
		}
		member.Multistream(false)
		isBgzip = bytes.HasPrefix(member.Extra, []byte("BC"))

		var err error
		lastLength, err = io.Copy(io.Discard, &member)
		if err != nil {
			return err
		}
	}

	// A bgzip file that is cut between two blocks is a valid gzip file. A whole one ends with an empty block.
	if isBgzip && lastLength > 0 {
		return errors.New("it lacks the last block of a bgzip file")
	}
	return nil
}
