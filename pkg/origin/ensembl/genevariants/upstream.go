package genevariants

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"

	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/origin/ensembl"
)

// The human genome has a known variant at every third base, so a long gene is requested only around its exons.
const (
	// wholeGene is the length up to which a gene is requested at once. Its intronic variants are then counted.
	wholeGene = 50_000
	// shortIntron is the length up to which an intron costs less than another request.
	shortIntron = 3_000
	// parallelRequests keeps a gene with many exons within the time limit, and below the server's rate limit.
	parallelRequests = 4
)

// lookupEntry is a gene or transcript in a response of /lookup.
type lookupEntry struct {
	ID         string `json:"id"`
	ObjectType string `json:"object_type"`
	Species    string `json:"species"`
	Name       string `json:"display_name"`
	Assembly   string `json:"assembly_name"`
	Sequence   string `json:"seq_region_name"`
	Start      int    `json:"start"`
	End        int    `json:"end"`
	Strand     int    `json:"strand"`
	Canonical  int    `json:"is_canonical"`

	Transcripts []lookupEntry `json:"Transcript"`
	Exons       []interval    `json:"Exon"`
	Translation *interval     `json:"Translation"`
	MANE        []struct {
		Type   string `json:"type"`
		RefSeq string `json:"refseq_match"`
	} `json:"MANE"`
}

// overlapEntry is a variant in a response of /overlap.
type overlapEntry struct {
	ID          string   `json:"id"`
	Start       int      `json:"start"`
	End         int      `json:"end"`
	Strand      int      `json:"strand"`
	Alleles     []string `json:"alleles"`
	Consequence string   `json:"consequence_type"`
	Clinical    []string `json:"clinical_significance"`
}

// serveFromUpstream builds the table from /lookup and /overlap. Those have no HGVS names and no frequencies.
func serveFromUpstream(ctx context.Context, c ensembl.Call, upstream ensembl.Upstream) (ensembl.Answer, error) {
	species := c.Path["species"]
	gene, err := lookUp(ctx, upstream, species, strings.TrimSpace(c.Path["gene"]))
	if err != nil {
		return ensembl.Answer{}, err
	}

	head := table{GeneID: gene.ID, GeneName: gene.Name, Sequence: gene.Sequence, Start: gene.Start, End: gene.End,
		Strand: gene.Strand, Assembly: gene.Assembly, ConsequenceIn: "any_gene"}
	if err := head.checkExtent(c.Limits); err != nil {
		return ensembl.Answer{}, err
	}
	t, listed, err := newTable(c, head, gene.transcripts())
	if err != nil {
		return ensembl.Answer{}, err
	}

	if err := t.addUpstreamRows(ctx, upstream, url.PathEscape(species), listed); err != nil {
		return ensembl.Answer{}, err
	}
	return t.answer(c.Format, species), nil
}

var ensemblID = regexp.MustCompile(`(?i)^(ENS[A-Z]*G\d+)(?:\.\d+)?$`)

// lookUp finds a gene with its transcripts. It tries the likelier kind of name first, to save the server's quota.
func lookUp(ctx context.Context, upstream ensembl.Upstream, species, name string) (gene lookupEntry, err error) {
	if strings.Trim(name, ".") == "" || strings.Contains(name, "/") { // a server would read another path
		return gene, unknownGene(name)
	}

	const options = "?expand=1;mane=1"
	byID := func(id string) string {
		return "/lookup/id/" + url.PathEscape(id) + options + ";species=" + url.QueryEscape(species)
	}

	targets := []string{"/lookup/symbol/" + url.PathEscape(species) + "/" + url.PathEscape(name) + options, byID(name)}
	if match := ensemblID.FindStringSubmatch(name); match != nil {
		targets = []string{byID(match[1])}
	}

	for _, target := range targets {
		err := upstream(ctx, target, &gene)
		if err == nil && gene.ObjectType == "Gene" {
			return gene, nil
		}
		if err != nil && !isUnknownName(err) {
			return gene, err
		}
	}
	return gene, unknownGene(name)
}

func isUnknownName(err error) bool {
	refusal, refused := errors.AsType[*ensembl.Error](err)
	if !refused || strings.Contains(refusal.Message, "internal name for species") {
		return false
	}
	return refusal.Status == http.StatusBadRequest || refusal.Status == http.StatusNotFound
}

func (gene *lookupEntry) transcripts() (list []transcript) {
	for _, e := range gene.Transcripts {
		t := transcript{ID: e.ID, Name: e.Name, Canonical: e.Canonical == 1, Exons: e.Exons, CDS: e.Translation}
		if len(e.MANE) > 0 {
			t.setMANE(e.MANE[0].Type, e.MANE[0].RefSeq)
		}

		if len(t.Exons) > 0 {
			list = append(list, t)
		}
	}
	return list
}

// addUpstreamRows requests the variants of the listed intervals. species is escaped.
func (t *table) addUpstreamRows(ctx context.Context, upstream ensembl.Upstream, species string,
	listed []interval) error {
	requested := join(listed, shortIntron)
	if t.End-t.Start < wholeGene {
		requested = join(listed, wholeGene)
	}

	set, intronic := newRowSet(t.GeneID), 0
	for first := 0; first < len(requested); first += parallelRequests {
		batch := requested[first:min(first+parallelRequests, len(requested))]
		responses, err := t.overlaps(ctx, upstream, species, batch)
		if err != nil {
			return err
		}

		for i, found := range responses {
			for _, v := range found {
				inEarlierResponse := firstOverlapped(requested, v.Start, v.End) != first+i
				if inEarlierResponse {
					continue
				}
				if firstOverlapped(listed, v.Start, v.End) < 0 {
					intronic++
					continue
				}

				if err := set.add(v.known(), v.Consequence); err != nil {
					return err
				}
			}
		}
	}

	t.setRows(set.sorted(), false, false)
	if len(requested) == 1 {
		t.IntronicCount = &intronic
	}

	if len(t.Variants)+intronic > 0 {
		return nil
	}
	return checkHasVariants(ctx, upstream, species)
}

// overlaps requests the variants of some intervals at the same time.
func (t *table) overlaps(ctx context.Context, upstream ensembl.Upstream, species string,
	batch []interval) ([][]overlapEntry, error) {
	responses, failures := make([][]overlapEntry, len(batch)), make([]error, len(batch))

	var requests sync.WaitGroup
	for i, at := range batch {
		target := fmt.Sprintf("/overlap/region/%s/%s:%d-%d?feature=variation", species, url.PathEscape(t.Sequence),
			at.Start, at.End)
		requests.Go(func() { failures[i] = upstream(ctx, target, &responses[i]) })
	}
	requests.Wait()

	if i := slices.IndexFunc(failures, func(err error) bool { return err != nil }); i >= 0 {
		return nil, failures[i]
	}
	return responses, nil
}

func (v *overlapEntry) known() *annotation.Known {
	return &annotation.Known{Name: v.ID, Start: v.Start, End: v.End, Strand: v.Strand,
		Alleles: strings.Join(v.Alleles, "/"), ClinicalSignificance: v.Clinical}
}

// checkHasVariants fails if the server has no variants of a species. /overlap then sends an empty list.
func checkHasVariants(ctx context.Context, upstream ensembl.Upstream, species string) error {
	var sources []struct{}
	err := upstream(ctx, "/info/variation/"+species, &sources)

	if (err == nil && len(sources) == 0) || isUnknownName(err) {
		return ensembl.BadRequest("The upstream server has no known variants of the species '%s'", species)
	}
	return err
}
