package organismsite

import (
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"maps"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"mirrornet/pkg/transport/sitefetch"
)

// role is what a file holds.
type role string

const (
	annotation   role = "annotation"
	sequence     role = "sequence"
	proteins     role = "proteins"
	descriptions role = "descriptions"
	xrefs        role = "xrefs"
	variants     role = "variants"
)

// fileNames lists the names for each role, the preferred one first. The index is made from a template, so the site may
// lack any of them. GTF precedes GFF3, which marks neither selenocysteine nor an incomplete CDS.
var fileNames = map[role][]string{
	annotation:   {"genes.gtf.gz", "genes.gtf.bgz", "genes.gff3.gz", "genes.gff3.bgz"},
	sequence:     {"unmasked.fa.bgz", "unmasked.fa.gz", "softmasked.fa.bgz", "softmasked.fa.gz"},
	proteins:     {"pep.fa.bgz", "pep.fa.gz"},
	descriptions: {"genes.gff3.gz", "genes.gff3.bgz"},
	xrefs:        {"xref.tsv.gz"},
	variants:     {"variation.vcf.gz"}, // see [paths.variantFile] for other names
}

const (
	sumsName     = "md5sum.txt"
	maxSumsBytes = 1 << 20
	maxListing   = 1 << 20
)

// withAlt returns the name or path of the file that also covers patches and haplotypes, such as
// genes-including_alt.gtf.gz. The index never lists such files.
func withAlt(candidate string) string {
	folder, name := path.Split(candidate)
	return folder + strings.Replace(name, ".", "-including_alt.", 1)
}

// file is one version of a file on the site.
type file struct {
	role  role
	url   *url.URL
	size  int64              // -1 if unknown
	sum   sitefetch.Checksum // the zero value if the site publishes none
	local string             // its folder is named after the version, so a new version never replaces a file in use

	// ifStale is the place for a file that is accepted against its checksum, which then does not tell its version.
	ifStale string
	hasAlt  bool // the site also has the annotation with patches and haplotypes, which was not asked for
	oddSums int  // skipped lines of its folder's list
}

// asStale returns the file as it is kept after it was accepted against its checksum.
func (f file) asStale() file {
	f.local, f.sum = f.ifStale, sitefetch.Checksum{}
	return f
}

// sumList is a folder's list of checksums.
type sumList struct {
	byName map[string]sitefetch.Checksum
	odd    int
}

// planner finds out which files the site has at present.
type planner struct {
	site        *Site
	dir         string
	unversioned string             // the version of files without a checksum, date or ETag
	sums        map[string]sumList // by folder
	files       []file
}

// plan returns the files that a request needs.
func (s *Site) plan(ctx context.Context, r Request, unversioned string) ([]file, error) {
	set := r.GeneSet
	p := planner{site: s, dir: r.Dir, unversioned: unversioned, sums: map[string]sumList{}}

	geneSet, err := p.list(ctx, set.annotations)
	if err != nil {
		return nil, err
	}
	genes, err := p.addAnnotation(ctx, geneSet, r.Alt)
	if err != nil {
		return nil, err
	}

	preferAlt := func(candidates []string) []string {
		if !r.Alt {
			return candidates
		}
		return append(altPaths(candidates), candidates...)
	}

	// Each gene set has a copy of the sequence, and the index lists only one of them.
	var copies []string
	for _, name := range fileNames[sequence] {
		copies = append(copies, path.Join(path.Dir(path.Dir(genes)), "genome", name))
	}
	for _, listed := range set.sequences.of(sequence) {
		if !slices.Contains(copies, listed) {
			copies = append(copies, listed)
		}
	}
	if _, err := p.require(ctx, sequence, preferAlt(copies)); err != nil {
		return nil, err
	}

	if _, err := p.add(ctx, proteins, preferAlt(geneSet.of(proteins))); err != nil {
		return nil, err
	}
	if _, err := p.add(ctx, xrefs, geneSet.of(xrefs)); err != nil {
		return nil, err
	}

	// Of the two formats, only GFF3 has the genes' descriptions.
	if strings.Contains(path.Base(genes), ".gtf.") && !r.skipDescriptions {
		if _, err := p.add(ctx, descriptions, preferAlt(geneSet.of(descriptions))); err != nil {
			return nil, err
		}
	}

	if !r.Variants {
		return p.files, nil
	}

	vcf, err := set.variation.variantFile()
	if err != nil {
		return nil, err
	}
	_, err = p.require(ctx, variants, vcf)
	return p.files, err
}

// list returns the files of a gene set: those in the index, and those that their folder shows besides.
func (p *planner) list(ctx context.Context, indexed paths) (paths, error) {
	known := append(indexed.of(annotation), slices.Sorted(maps.Values(indexed))...)
	if len(known) == 0 || !isPlainPath(known[0]) {
		return indexed, nil
	}
	folder, _ := path.Split(known[0])

	// A site need not show its folders. Its list of checksums names the files too.
	var names []string
	page, final, err := p.site.Client.Optional().Get(ctx, p.site.URL.JoinPath(folder, "/"), maxListing)
	if err == nil {
		listing, _ := sitefetch.ParseListing(final, page)
		names = listing.Files
	}
	if names == nil {
		sums, err := p.sumsOf(ctx, folder)
		if err != nil {
			return nil, err
		}
		names = slices.Collect(maps.Keys(sums.byName))
	}

	all := maps.Clone(indexed)
	for _, name := range names {
		all[name] = cmp.Or(all[name], folder+name)
	}
	return all, nil
}

// addAnnotation plans the file of the genes, and returns its path.
func (p *planner) addAnnotation(ctx context.Context, geneSet paths, wantsAlt bool) (string, error) {
	if wantsAlt {
		found, err := p.add(ctx, annotation, altPaths(geneSet.of(annotation)))
		if err == nil && found == "" {
			err = fmt.Errorf("the site has no %s for this gene set; leave out --with-alt", withAlt(fileNames[annotation][0]))
		}
		return found, err
	}

	found, err := p.require(ctx, annotation, geneSet.of(annotation))
	if err != nil {
		return "", err
	}

	isListed := func(name string) bool { return geneSet[withAlt(name)] != "" }
	p.files[len(p.files)-1].hasAlt = slices.ContainsFunc(fileNames[annotation], isListed)
	return found, nil
}

func altPaths(candidates []string) (list []string) {
	for _, candidate := range candidates {
		list = append(list, withAlt(candidate))
	}
	return list
}

func isPlainPath(text string) bool { return fs.ValidPath(text) && !strings.Contains(text, "%") }

// of returns the listed paths for a role.
func (p paths) of(r role) (list []string) {
	for _, name := range fileNames[r] {
		if p[name] != "" {
			list = append(list, p[name])
		}
	}
	return list
}

var vcfName = regexp.MustCompile(`(?i)\.vcf(\.b?gz)?$`)

// variantFile is like of for the variants, whose file may have any name. An index of that file may stand beside it.
func (p paths) variantFile() ([]string, error) {
	if usual := p.of(variants); usual != nil {
		return usual, nil
	}

	var names, listed []string
	for _, name := range slices.Sorted(maps.Keys(p)) {
		if vcfName.MatchString(name) && p[name] != "" {
			names, listed = append(names, name), append(listed, p[name])
		}
	}

	// With only one of them, the variants of the others would look novel.
	if len(names) > 1 {
		return nil, fmt.Errorf("the index lists several VCF files for this gene set: %.300q; leave out --with-variants, "+
			"and add those that you need with --variants", strings.Join(names, ", "))
	}
	return listed, nil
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
		if !isPlainPath(candidate) {
			return "", fmt.Errorf("%s: %.200q is not a plain path below the site", p.site.indexURL(), candidate)
		}

		at := p.site.URL.JoinPath(candidate)
		validator, err := p.site.Client.Head(ctx, at)
		if sitefetch.IsNotFound(err) {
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

		sum := sums.byName[name]
		place := func(version string) string {
			return filepath.Join(p.dir, strings.ReplaceAll(candidate, "/", "_"), strings.ReplaceAll(version, " ", "_"), name)
		}
		byHeaders := cmp.Or(versionOf(validator), p.unversioned)

		f := file{role: r, url: at, size: validator.Size, sum: sum, oddSums: sums.odd,
			local: place(cmp.Or(sum.String(), byHeaders)), ifStale: place(sum.String() + "-stale-" + byHeaders)}
		if _, err := os.Stat(f.ifStale); err == nil && p.site.Client.AcceptStale {
			f = f.asStale()
		}

		p.files = append(p.files, f)
		return candidate, nil
	}
	return "", nil
}

// sumsOf returns the checksums that a folder publishes, if any. It skips odd lines.
func (p *planner) sumsOf(ctx context.Context, folder string) (sumList, error) {
	list, known := p.sums[folder]
	if known {
		return list, nil
	}

	at := p.site.URL.JoinPath(folder, sumsName)
	text, _, err := p.site.Client.Get(ctx, at, maxSumsBytes)
	if err != nil && !sitefetch.IsNotFound(err) {
		return list, err
	}

	sums, odd := sitefetch.ParseSums(sumsName, text)
	p.sums[folder] = sumList{sums, len(odd)}
	return p.sums[folder], nil
}
