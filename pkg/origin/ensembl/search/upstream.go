package search

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/search/geneindex"
	"mirrornet/pkg/origin/ensembl/shared/spelling"
)

// upstreamSearch is one search through the lookups of a server without /search. It finds only whole names.
//
// Its response says exact_only. An unknown name costs three requests to the server.
type upstreamSearch struct {
	findings
	upstream ensembl.Upstream
}

func serveFromUpstream(ctx context.Context, c ensembl.Call, upstream ensembl.Upstream) (ensembl.Answer, error) {
	q, err := readQuery(c)
	if err != nil {
		return ensembl.Answer{}, err
	}

	s := &upstreamSearch{findings{query: q, species: c.Path["species"]}, upstream}
	if err := s.run(ctx); err != nil {
		return ensembl.Answer{}, err
	}

	if !s.hasOutcome() {
		guesses := localGuesses(ctx, c)
		if guesses != nil {
			return guesses.answer(false), nil
		}
	}
	return s.answer(true), nil
}

var (
	ensemblID = regexp.MustCompile(`(?i)^ENS[A-Z]*[EGPT]\d+(?:\.\d*)?$`)
	// likelyVariantID matches the known IDs that are no symbols, unlike CA12 or RS1.
	likelyVariantID = regexp.MustCompile(`^rs ?\d+$|\d{3}$`)
	// partOfVariant matches a notation that is still being typed.
	partOfVariant = regexp.MustCompile(`(?i)[ >]|:[cgmnpr]\.|^(?:chr)?(?:\d+|[XYM]|MT)[-:_]\d|:\d+:(?:\D|$)`)
	// possibleSymbol matches the names of chromosomes that genes have too, such as the fly's y.
	possibleSymbol = regexp.MustCompile(`(?i)^(?:[WYZ]|[IVX]+|MT)$`)
)

func (s *upstreamSearch) run(ctx context.Context) error {
	l, isLocus := parseLocus(s.text)
	if isLocus && chromosomeName.MatchString(l.sequence) {
		if err := s.findLocus(ctx, l); err != nil {
			return err
		}
		if !s.hasOutcome() && !l.whole {
			s.noteUnknownSequence(l)
		}
		if possibleSymbol.MatchString(s.text) {
			return s.findSymbol(ctx)
		}
	}

	if !s.hasOutcome() {
		s.addNotation("")
	}

	for _, step := range s.lookups(l, isLocus) {
		if s.hasOutcome() {
			return nil
		}
		if err := step(ctx); err != nil {
			return err
		}
	}
	return nil
}

// lookups returns the steps that may find the text, the likeliest first. Each spends the upstream server's quota.
func (s *upstreamSearch) lookups(l locus, isLocus bool) []func(context.Context) error {
	findLocus := func(ctx context.Context) error { return s.findLocus(ctx, l) }

	switch {
	case spelling.IsKnownID(s.text) && likelyVariantID.MatchString(s.text):
		return []func(context.Context) error{s.findVariant, s.findSymbol}
	case spelling.IsKnownID(s.text):
		return []func(context.Context) error{s.findSymbol, s.findVariant}
	case ensemblID.MatchString(s.text):
		return []func(context.Context) error{s.findStableID}
	case partOfVariant.MatchString(s.text):
		return nil
	case isLocus && strings.Contains(s.text, ":"):
		return []func(context.Context) error{findLocus, s.findXref}
	}
	return []func(context.Context) error{s.findSymbol, s.findStableID, s.findXref}
}

// get decodes the response to a path. It reports whether the server knows the names in it.
func (s *upstreamSearch) get(ctx context.Context, value any, endpoint, query string, names ...string) (bool, error) {
	for _, name := range names {
		if strings.Trim(name, ".") == "" || strings.Contains(name, "/") { // a server would read another path
			return false, nil
		}
		endpoint += "/" + url.PathEscape(name)
	}

	err := s.upstream(ctx, endpoint+query, value)

	refusal, refused := errors.AsType[*ensembl.Error](err)
	if !refused {
		return err == nil, err
	}

	unknownName := refusal.Status == http.StatusBadRequest || refusal.Status == http.StatusNotFound
	unknownSpecies := strings.Contains(refusal.Message, "internal name for species")
	if unknownName && !unknownSpecies {
		return false, nil
	}
	return false, err
}

func (s *upstreamSearch) findLocus(ctx context.Context, l locus) error {
	for _, name := range slices.Compact([]string{ensemblName(l.sequence), l.sequence}) {
		var sequence struct {
			Length int64 `json:"length"`
		}

		found, err := s.get(ctx, &sequence, "/info/assembly", "", s.species, name)
		if err != nil {
			return err
		}
		if found {
			s.addInterval(l, name, sequence.Length)
			return nil
		}
	}
	return nil
}

// ensemblName turns chr7 into 7, and chrM into MT.
func ensemblName(sequence string) string {
	name := strings.TrimPrefix(strings.ToUpper(sequence), "CHR")

	switch {
	case !chromosomeName.MatchString(sequence) || strings.Contains(name, "_"):
		return sequence
	case name == "M":
		return "MT"
	case name == "MITO":
		return "Mito"
	}
	return name
}

func (s *upstreamSearch) findVariant(ctx context.Context) error {
	var known struct {
		Name     string `json:"name"`
		Class    string `json:"var_class"`
		Mappings []struct {
			Sequence string `json:"seq_region_name"`
			Start    int64  `json:"start"`
			End      int64  `json:"end"`
			Alleles  string `json:"allele_string"`
		} `json:"mappings"`
	}

	name := strings.ReplaceAll(s.text, " ", "")
	found, err := s.get(ctx, &known, "/variation", "", s.species, name)
	if !found {
		return err
	}

	v := knownVariant{name: known.Name, class: known.Class}
	if v.class == "SNP" { // local results have the Sequence Ontology's term
		v.class = "SNV"
	}
	if len(known.Mappings) > 0 {
		m := known.Mappings[0]
		v.alleles, v.location = m.Alleles, variantLocation(m.Sequence, m.Start, m.End)
	}

	s.addKnownVariant(v, name)
	return nil
}

// lookupEntry is a response of /lookup, or an entry of /overlap or /xrefs/symbol.
type lookupEntry struct {
	ID          string `json:"id"`
	Version     int64  `json:"version"`
	ObjectType  string `json:"object_type"`
	Name        string `json:"display_name"`
	Description string `json:"description"`
	Biotype     string `json:"biotype"`
	Sequence    string `json:"seq_region_name"`
	Start       int64  `json:"start"`
	End         int64  `json:"end"`
	Parent      string `json:"Parent"`
}

func (e lookupEntry) result(matched matchKind, name string) searchResult {
	r := searchResult{Type: resultType(strings.ToLower(e.ObjectType)), ID: e.ID, Name: e.Name, Biotype: e.Biotype,
		Description: geneindex.Description(e.Description), Matched: matched, MatchedText: name, Exact: true}

	if e.Sequence != "" {
		r.Location = formatLocation(e.Sequence, e.Start, e.End)
	}
	return r
}

func (s *upstreamSearch) findSymbol(ctx context.Context) error {
	var gene lookupEntry
	found, err := s.get(ctx, &gene, "/lookup/symbol", "", s.species, s.text)
	if found {
		s.add(gene.result(bySymbol, gene.Name))
	}
	return err
}

func (s *upstreamSearch) lookUp(ctx context.Context, id string) (e lookupEntry, found bool, err error) {
	found, err = s.get(ctx, &e, "/lookup/id", "?species="+url.QueryEscape(s.species), id)
	return e, found, err
}

func (s *upstreamSearch) findStableID(ctx context.Context) error {
	id, version := s.text, ""
	if ensemblID.MatchString(id) {
		id, version = cutVersion(strings.ToUpper(id))
	}

	e, found, err := s.lookUp(ctx, id)
	r := e.result(byID, e.ID)
	if !found || !slices.Contains(featureTypes, r.Type) {
		return err
	}

	if r.Type != geneType {
		if err := s.addParents(ctx, &r, e); err != nil || r.GeneID == "" {
			return err
		}
	}

	s.add(r)
	s.noteVersion(e.ID, version, e.Version)
	return nil
}

// addParents sets the gene and transcript of a transcript, translation or exon.
func (s *upstreamSearch) addParents(ctx context.Context, r *searchResult, e lookupEntry) (err error) {
	if r.Type == exonType { // a lookup does not name an exon's transcripts
		var exons []lookupEntry
		if _, err := s.get(ctx, &exons, "/overlap/id", "?feature=exon", e.ID); err != nil {
			return err
		}

		i := slices.IndexFunc(exons, func(x lookupEntry) bool { return x.ID == e.ID })
		if i < 0 {
			return nil
		}
		e.Parent = exons[i].Parent
	}

	transcript := e
	if r.Type != transcriptType {
		transcript, _, err = s.lookUp(ctx, e.Parent)
		if err != nil {
			return err
		}
	}

	gene, _, err := s.lookUp(ctx, transcript.Parent)
	r.TranscriptID = transcript.ID
	r.GeneID = gene.ID
	r.GeneName = gene.Name
	r.Description = geneindex.Description(gene.Description)
	return err
}

// maxXrefGenes limits the lookups for the genes of one synonym or external ID.
const maxXrefGenes = 5

// findXref finds genes by a synonym or an external ID. The server does not tell which of the two the text is.
func (s *upstreamSearch) findXref(ctx context.Context) error {
	if strings.ContainsAny(s.text, "%*[") { // the server would search for a pattern
		return nil
	}

	var genes []lookupEntry
	if _, err := s.get(ctx, &genes, "/xrefs/symbol", "?object_type=gene", s.species, s.text); err != nil {
		return err
	}

	// The server's order varies. An LRG is a second copy of its gene.
	genes = slices.DeleteFunc(genes, func(g lookupEntry) bool { return strings.HasPrefix(g.ID, "LRG_") })
	slices.SortFunc(genes, func(a, b lookupEntry) int { return strings.Compare(a.ID, b.ID) })

	if len(genes) > maxXrefGenes {
		s.note("%d genes refer to %s. The endpoint /xrefs/symbol lists them all.", len(genes), s.text)
		genes = genes[:maxXrefGenes]
	}

	for _, g := range genes {
		gene, found, err := s.lookUp(ctx, g.ID)
		if err != nil {
			return err
		}
		if found {
			s.add(gene.result(byXref, s.text))
		}
	}
	return nil
}
