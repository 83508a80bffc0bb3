package organisms

import (
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"net/url"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"mirrornet/pkg/genomedb/load/site"
)

// role is what a file holds.
type role string

const (
	annotation role = "annotation"
	sequence   role = "sequence"
	proteins   role = "proteins"
	xrefs      role = "xrefs"
	variants   role = "variants"
)

// fileNames lists the names for each role, the preferred one first. The index is made from a template, so the site may
// lack any of them. GTF precedes GFF3, which marks neither selenocysteine nor an incomplete CDS.
var fileNames = map[role][]string{
	annotation: {"genes.gtf.gz", "genes.gtf.bgz", "genes.gff3.gz", "genes.gff3.bgz"},
	sequence:   {"unmasked.fa.bgz", "unmasked.fa.gz", "softmasked.fa.bgz", "softmasked.fa.gz"},
	proteins:   {"pep.fa.bgz", "pep.fa.gz"},
	xrefs:      {"xref.tsv.gz"},
	variants:   {"variation.vcf.gz"},
}

const (
	sumsName     = "md5sum.txt"
	maxSumsBytes = 1 << 20
)

// file is one version of a file on the site.
type file struct {
	role  role
	url   *url.URL
	size  int64  // -1 if unknown
	md5   string // "" if the site publishes none
	local string // its folder is named after the version, so a new version never replaces a file in use
}

// planner finds out which files the site has at present.
type planner struct {
	site        *Site
	dir         string
	unversioned string                       // the version of files without a checksum, date or ETag
	sums        map[string]map[string]string // by folder and file name
	files       []file
}

// plan returns the files that a request needs.
func (s *Site) plan(ctx context.Context, r Request, unversioned string) ([]file, error) {
	set := r.GeneSet
	p := planner{site: s, dir: r.Dir, unversioned: unversioned, sums: map[string]map[string]string{}}

	genes, err := p.require(ctx, annotation, set.annotations.of(annotation))
	if err != nil {
		return nil, err
	}

	// Each gene set has a copy of the sequence, and the index lists only one of them.
	var copies []string
	for _, name := range fileNames[sequence] {
		copies = append(copies, path.Join(path.Dir(path.Dir(genes)), "genome", name))
	}
	for _, listed := range r.Genome.sequences.of(sequence) {
		if !slices.Contains(copies, listed) {
			copies = append(copies, listed)
		}
	}
	if _, err := p.require(ctx, sequence, copies); err != nil {
		return nil, err
	}

	for _, optional := range []role{proteins, xrefs} {
		if _, err := p.add(ctx, optional, set.annotations.of(optional)); err != nil {
			return nil, err
		}
	}

	if r.Variants {
		_, err = p.require(ctx, variants, set.variation.of(variants))
	}
	return p.files, err
}

// of returns the listed paths for a role.
func (p paths) of(r role) (list []string) {
	for _, name := range fileNames[r] {
		if p[name] != "" {
			list = append(list, p[name])
		}
	}
	return list
}

// require is like add, but one of the candidates must exist.
func (p *planner) require(ctx context.Context, r role, candidates []string) (string, error) {
	advice := "choose another gene set with --gene-set"
	if r == variants {
		advice += ", or leave out --with-variants"
	}
	if len(candidates) == 0 {
		return "", fmt.Errorf("the index lists no %s for this gene set; %s", r, advice)
	}

	found, err := p.add(ctx, r, candidates)
	if err == nil && found == "" {
		err = fmt.Errorf("the site has no %s for this gene set; %s. These files are missing below %s:\n  %s",
			r, advice, p.site.URL.Redacted(), strings.Join(candidates, "\n  "))
	}
	return found, err
}

// add plans the first candidate that exists, and returns its path or "".
func (p *planner) add(ctx context.Context, r role, candidates []string) (string, error) {
	for _, candidate := range candidates {
		if !fs.ValidPath(candidate) || strings.Contains(candidate, "%") {
			return "", fmt.Errorf("%s: %.200q is not a plain path below the site", p.site.indexURL(), candidate)
		}

		at := p.site.URL.JoinPath(candidate)
		validator, err := p.site.Client.Head(ctx, at)
		if site.IsNotFound(err) {
			continue
		}
		if err != nil {
			return "", err
		}

		folder, name := path.Split(candidate)
		sums, err := p.sumsOf(ctx, folder)
		if err != nil {
			return "", err
		}

		version := cmp.Or(sums[name], versionOf(validator), p.unversioned)
		local := filepath.Join(p.dir, strings.ReplaceAll(candidate, "/", "_"), version, name)
		p.files = append(p.files, file{role: r, url: at, size: validator.Size, md5: sums[name], local: local})
		return candidate, nil
	}
	return "", nil
}

// sumsOf returns the checksums that a folder publishes, if any.
func (p *planner) sumsOf(ctx context.Context, folder string) (map[string]string, error) {
	sums, known := p.sums[folder]
	if known {
		return sums, nil
	}

	at := p.site.URL.JoinPath(folder, sumsName)
	text, _, err := p.site.Client.Get(ctx, at, maxSumsBytes)
	if err != nil && !site.IsNotFound(err) {
		return nil, err
	}

	sums, err = site.ParseMD5Sums(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", at.Redacted(), err)
	}
	p.sums[folder] = sums
	return sums, nil
}
