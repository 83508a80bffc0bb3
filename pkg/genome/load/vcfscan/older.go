package vcfscan

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb/linkedfile"
	"mirrornet/pkg/genome/reader/vcfstore"
)

// This file tells which loaded files are older versions of a new one. Unnamed files form no source, and no file is
// judged by its project, because --replace-older would then remove a lab's controls, or 24 files of gnomAD for one.

// newFile is a file that is to be loaded.
type newFile struct {
	path, label string
	whereabouts
	identity linkedfile.Identity
	sha256   string          // empty until it is needed
	traits   vcfstore.Traits // its Source is the command's
	hasQuery bool            // the query of its URL may select any file

	hasPosition bool // a loaded file gives way to it
}

func readNewFile(ctx context.Context, c Config, path string) (n *newFile, err error) {
	n = &newFile{path: path, label: c.Label(path), hasQuery: c.Downloads[path].HasQuery}
	if _, err := statFile(path); err != nil {
		return nil, err
	}

	n.identity, err = linkedfile.Identify(ctx, path)
	if err != nil {
		return nil, err
	}
	n.whereabouts, err = c.whereaboutsOf(path)
	if err != nil {
		return nil, err
	}

	n.traits = traitsOf(path)
	n.traits.Source = c.Source
	return n, nil
}

// traitsOf reads the header of a file. The scan explains one that cannot be read.
func traitsOf(path string) vcfstore.Traits {
	var clues vcfstore.Clues

	_ = textLines(path, func(line []byte, _ int64) error {
		text := trimLine(line)
		if len(text) > 0 && text[0] != '#' {
			return io.EOF
		}

		clues.Add(string(text))
		return nil
	})
	return clues.Traits()
}

func (n *newFile) name() string { return filepath.Base(n.path) }

// hasContentOf reports whether a loaded file had the same bytes.
func (n *newFile) hasContentOf(ctx context.Context, f *loadedFile) (bool, error) {
	if f.Kept.CopySHA256 == "" || f.Kept.Bytes != n.identity.Bytes {
		return f.identity == n.identity, nil
	}

	// The database identifies the folder's copy, and has only the checksum of the user's file.
	if n.sha256 == "" {
		file, err := os.Open(n.path)
		if err != nil {
			return false, err
		}
		defer file.Close()

		sum := sha256.New()
		if _, err := io.Copy(sum, file); err != nil {
			return false, err
		}
		n.sha256 = fmt.Sprintf("%x", sum.Sum(nil))
	}
	return n.sha256 == f.Kept.SHA256, ctx.Err()
}

// isOfOtherSource reports whether the user has given both files names, and different ones.
func (n *newFile) isOfOtherSource(f *loadedFile) bool {
	return n.traits.Source != "" && f.Traits.Source != "" && !strings.EqualFold(n.traits.Source, f.Traits.Source)
}

// areDated reports whether both files are ClinVar's, and have dates.
func (n *newFile) areDated(f *loadedFile) bool {
	return !n.traits.ClinVarDate().IsZero() && !f.Traits.ClinVarDate().IsZero()
}

// isDatedLike reports whether their dates decide between two files. A named excerpt is not the unnamed ClinVar.
func (n *newFile) isDatedLike(f *loadedFile) bool {
	ours, theirs := cmp.Or(n.traits.Source, vcfstore.ClinVar), cmp.Or(f.Traits.Source, vcfstore.ClinVar)
	return n.areDated(f) && strings.EqualFold(ours, theirs)
}

// predates reports whether the loaded file is a later ClinVar.
func (n *newFile) predates(f *loadedFile) bool {
	return n.areDated(f) && n.traits.ClinVarDate().Before(f.Traits.ClinVarDate())
}

// renews reports whether the new file replaces a loaded one unasked, because it has the same path or URL. The
// same path beside another data folder does not suffice, because that may be a copy which a colleague uses.
func (n *newFile) renews(f *loadedFile) bool {
	isAtSamePath := f.place.absolute == n.place.absolute && f.Name() == n.name()
	return isAtSamePath && !n.hasQuery && !n.isOfOtherSource(f) && !n.predates(f)
}

// mayBeVersionOf reports whether the file has the name of another version of a path, and its folder cannot tell.
func (f File) mayBeVersionOf(path string) bool {
	return !f.series.isKnown() && withoutVersions(f.Name()) == withoutVersions(filepath.Base(path))
}

// kin holds the loaded files that a new one may outdate.
type kin struct {
	older   []*loadedFile
	reason  string        // why the first of them counts as older
	unknown []*loadedFile // those of which only their names could tell
}

func (k *kin) addOlder(f *loadedFile, reason string) {
	k.older, k.reason = append(k.older, f), cmp.Or(k.reason, reason)
}

// kinOf sorts the loaded files that stay so far. The first case that applies decides.
func (p *Plan) kinOf(ctx context.Context, c Config, n *newFile, older Older) (k kin, err error) {
	var ofSource []*loadedFile

	for _, f := range p.staying() {
		switch {
		case n.isOfOtherSource(f), n.predates(f):

		case n.isDatedLike(f) && n.traits.ClinVarDate().After(f.Traits.ClinVarDate()):
			k.addOlder(f, "it is a later ClinVar")

		// A file of the same date is a companion, such as clinvar_papu.vcf.gz, unless its path marks it as a correction.
		case n.isDatedLike(f) && !f.series.is(n.series):

		// A source may have a file for each chromosome, and get them by one command each.
		case n.traits.Source != "" && f.Traits.Source != "":
			ofSource = append(ofSource, f)

		case f.series.is(n.series) && f.Name() == n.name() && n.hasQuery:
			k.addOlder(f, "their URLs have the same host and path")
		case f.series.is(n.series):
			k.addOlder(f, "their paths differ at most by what looks like a date or a version")

		default:
			k.unknown = append(k.unknown, f)
		}
	}

	// All of them stay in that case, so the new file need not be read.
	if older == KeepOlder {
		return k, nil
	}

	sharing, err := p.sharingSequence(ctx, c, ofSource, n)
	for _, f := range sharing {
		k.addOlder(f, "both belong to the source "+n.traits.Source+", and share a sequence")
	}
	return k, err
}

// sharingSequence returns those of some files that have a variant on a sequence of the new one.
func (p *Plan) sharingSequence(ctx context.Context, c Config, files []*loadedFile, n *newFile) ([]*loadedFile, error) {
	if len(files) == 0 {
		return nil, nil
	}

	filesOn := map[int64][]*loadedFile{}
	for _, f := range files {
		ids, err := p.sequencesOf(ctx, f)
		if err != nil {
			return nil, err
		}
		for _, id := range ids {
			filesOn[id] = append(filesOn[id], f)
		}
	}

	isMet := map[*loadedFile]bool{}
	err := eachSequenceName(ctx, n.path, func(name string) (wantsMore bool) {
		on, _ := c.findSequence(name) // the scan refuses a sequence of another assembly
		if on != nil {
			for _, f := range filesOn[on.ID] {
				isMet[f] = true
			}
		}
		return len(isMet) < len(files)
	})
	return slices.DeleteFunc(slices.Clone(files), func(f *loadedFile) bool { return !isMet[f] }), err
}

// eachSequenceName calls each with every distinct value of a file's first column, while it wants more.
func eachSequenceName(ctx context.Context, path string, each func(name string) (wantsMore bool)) error {
	seen := map[string]bool{}

	err := textLines(path, func(line []byte, _ int64) error {
		name, _, isRecord := bytes.Cut(line, []byte("\t"))
		if !isRecord || seen[string(name)] || bytes.HasPrefix(name, []byte("#")) {
			return ctx.Err()
		}

		seen[string(name)] = true
		wantsMore := each(string(name))
		if !wantsMore {
			return io.EOF
		}
		return nil
	})

	if errors.Is(err, io.EOF) {
		return nil
	}
	return err
}
