package replica

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/protocol/manifest"
)

// lateSources is how long the other sources may take after one has sent a valid signature.
const lateSources = 2 * time.Second

// offer is what a source has published. Either signature or err is set.
type offer struct {
	source    Source
	signature *signature // its trusted comment is verified
	err       error
}

// publication is a verified manifest.
type publication struct {
	signature *signature
	text      []byte
	manifest  *manifest.Manifest
}

// readOffers asks all sources at once. The result has their order.
func readOffers(ctx context.Context, sources []Source, keys []PublicKey) []offer {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)

	offers := make([]offer, len(sources))
	valid := make(chan bool)
	for i, s := range sources {
		go func() {
			offers[i] = readOffer(ctx, s, keys)
			valid <- offers[i].err == nil
		}()
	}

	var late *time.Timer
	for range sources {
		if <-valid && late == nil {
			late = time.AfterFunc(lateSources, func() { cancel(errors.New("it answers later than another source")) })
			defer late.Stop()
		}
	}
	return offers
}

func readOffer(ctx context.Context, source Source, keys []PublicKey) offer {
	s, err := readSignature(ctx, source)
	if err != nil {
		return offer{source: source, err: err}
	}

	if _, err := s.signer(keys); err != nil {
		return offer{source: source, err: err}
	}
	return offer{source: source, signature: s}
}

// unavailableError tells that a source is down or has no publication, so that waiting may help.
type unavailableError struct{ error }

func readSignature(ctx context.Context, source Source) (*signature, error) {
	text, err := readSmall(ctx, newMeter(0), uncached(source), manifest.SignatureName, maxSignature)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		const advice = "name the folder for which origin publish has run"
		return nil, unavailableError{fmt.Errorf("there is no %s (%w); %s", manifest.SignatureName, err, advice)}
	case err != nil:
		return nil, unavailableError{err}
	}
	return parseSignature(text)
}

// readSmall returns the start of a file. It reads one byte more than limit, so that a longer file does not verify.
func readSmall(ctx context.Context, m *meter, source Source, path string, limit int64) ([]byte, error) {
	body, err := source.open(ctx, m, path, 0, 0)
	if err != nil {
		return nil, err
	}
	defer body.Close()

	return io.ReadAll(io.LimitReader(body, limit+1))
}

// sameSignatures reports whether two lists of offers have the same valid signatures.
func sameSignatures(a, b []offer) bool {
	return slices.EqualFunc(a, b, func(x, y offer) bool {
		if x.signature == nil || y.signature == nil {
			return x.signature == y.signature
		}
		return bytes.Equal(x.signature.text, y.signature.text)
	})
}

// newest returns the publication with the highest serial whose manifest can be fetched. It records failures in offers.
func (p *puller) newest(ctx context.Context, offers []offer) (*publication, error) {
	var valid []*offer
	for i := range offers {
		if offers[i].err == nil {
			valid = append(valid, &offers[i])
		}
	}
	slices.SortStableFunc(valid, func(a, b *offer) int {
		return cmp.Compare(b.signature.highestSerial(), a.signature.highestSerial())
	})

	var best *publication
	for _, o := range valid {
		if best != nil && !o.mayBeNewer(best) {
			continue
		}

		found, err := p.readPublication(ctx, *o)
		o.err = err
		if err == nil && (best == nil || found.manifest.Serial > best.manifest.Serial) {
			best = found
		}
	}

	if best == nil {
		return nil, joinFailures(offers)
	}
	return best, nil
}

// mayBeNewer reports whether the offer's signature leaves room for a higher serial than that of a publication.
func (o offer) mayBeNewer(p *publication) bool {
	if o.signature == nil || bytes.Equal(o.signature.text, p.signature.text) {
		return false
	}
	return o.signature.highestSerial() > p.manifest.Serial
}

func (p *puller) readPublication(ctx context.Context, o offer) (*publication, error) {
	s := o.signature

	// A replica that is up to date has the manifest.
	text, err := readSmall(ctx, newMeter(0), diskSource(p.Dir), s.file, s.maxSize)
	if err != nil || s.verify(p.Keys, text) != nil {
		text, err = readSmall(ctx, p.meter, uncached(o.source), s.file, s.maxSize)
		if err != nil {
			return nil, unavailableError{fmt.Errorf("%s: %w", s.file, err)}
		}

		err = s.verify(p.Keys, text)
		if err != nil && s.file == manifest.Name { // this file changes, and its signature follows later
			return nil, unavailableError{err}
		}
		if err != nil {
			return nil, err
		}
	}

	m, err := manifest.Decode(text)
	if err != nil {
		return nil, fmt.Errorf("its manifest is refused: %w", err)
	}
	if m.Serial == 0 {
		return nil, folder.ErrNoManifest
	}
	return &publication{signature: s, text: text, manifest: m}, nil
}

// joinFailures returns one error for the failures of all sources. It is an unavailableError if any of them is.
func joinFailures(offers []offer) error {
	var messages []string
	unavailable := false

	for _, o := range offers {
		messages = append(messages, fmt.Sprintf("%s: %v", o.source, o.err))
		unavailable = unavailable || errors.As(o.err, new(unavailableError))
	}

	err := errors.New(strings.Join(messages, "; "))
	if unavailable {
		return unavailableError{err}
	}
	return err
}
