package search

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/search/geneindex"
)

// localSearch is one search in the databases of a species.
//
// It finds no gene by its description in a genome from Ensembl's GTF, which has none.
type localSearch struct {
	findings
	genome   *genomedb.Species
	core     *genomedb.Database
	assembly *assembly.Assembly
	genes    *geneindex.Index
	sequence string // the name with which the text begins, if a parser would split it
}

func serveLocal(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	s, err := searchLocally(ctx, c)
	if err != nil {
		return ensembl.Answer{}, err
	}
	return s.answer(false), nil
}

func searchLocally(ctx context.Context, c ensembl.Call) (*localSearch, error) {
	q, err := readQuery(c)
	if err != nil {
		return nil, err
	}

	finder := c.Finder()
	reader, err := finder.Reader(ctx, c.Path["species"], "core")
	if err != nil {
		return nil, err
	}

	genes, err := geneindex.Of(ctx, reader.DB, reader.Assembly)
	if err != nil {
		return nil, err
	}

	if q.typed != q.text { // a name may have the characters that were tidied away
		matches := genes.Search(q.typed, 1)
		if len(matches) > 0 && matches[0].Exact {
			q.text = q.typed
		}
	}

	species, _ := c.Genome.Resolve(c.Path["species"]) // the finder has checked it
	s := &localSearch{query: q, species: species.Name,
		genome: species, core: reader.DB, assembly: reader.Assembly, genes: genes}
	return s, s.run(ctx)
}

func (s *localSearch) run(ctx context.Context) (err error) {
	if isStorable(s.text) {
		s.sequence, err = s.assembly.LeadingName(ctx, s.text)
		if err != nil {
			return err
		}
	}

	if err := s.findGenes(ctx); err != nil {
		return err
	}
	if err := s.findOnChromosome(ctx); err != nil {
		return err
	}

	var described []geneindex.Gene
	if s.wantsMore() {
		described = s.genes.Described(s.text, s.limit)
	}
	isDescribed := len(described) > 0

	if s.hasOutcome() {
		err = s.findBesideGenes(ctx)
	} else {
		err = s.findWholeName(ctx, isDescribed)
	}
	if err != nil {
		return err
	}

	if !s.hasOutcome() {
		if err := s.suggest(ctx, isDescribed); err != nil {
			return err
		}
	}
	if err := s.addDescribed(ctx, described); err != nil {
		return err
	}
	return s.noteUnloaded(ctx)
}

// findWholeName reads a text with which no gene's name begins.
func (s *localSearch) findWholeName(ctx context.Context, isDescribed bool) error {
	if !isDescribed { // "histone H2A" has the form of "BRAF V600E"
		s.addNotation(s.sequence)
	}

	steps := []func(context.Context) error{
		s.findVariantID, s.findStableID, s.findAlias, s.findXref, s.findOnOtherSequence, s.findVariantName,
	}
	for _, step := range steps {
		if s.hasOutcome() {
			return nil
		}
		if err := step(ctx); err != nil {
			return err
		}
	}

	if len(s.results) == 0 {
		s.reportMiss(ctx)
	}
	return nil
}

// findBesideGenes adds what the text names exactly, although the name of a gene begins with it.
func (s *localSearch) findBesideGenes(ctx context.Context) error {
	if strings.HasPrefix(s.text, "rs") { // rs1 is a variant, and RS1 a gene
		return s.findVariantID(ctx)
	}

	// Gene predictors name a gene after its sequence, as in scaffold_1.g5.
	namedAfterText := func(r searchResult) bool {
		return len(r.MatchedText) > len(s.text) && strings.IndexByte("._-", r.MatchedText[len(s.text)]) >= 0
	}
	isInterval := func(r searchResult) bool { return r.Type == intervalType }

	if slices.ContainsFunc(s.results, namedAfterText) && !slices.ContainsFunc(s.results, isInterval) {
		return s.findOnOtherSequence(ctx)
	}
	return nil
}

// reportMiss lets an origin with an upstream server ask there. Annotation files have fewer names than Ensembl's dumps.
func (s *localSearch) reportMiss(ctx context.Context) {
	if s.core.FromAnnotation() {
		genomedb.TraceOf(ctx).Miss(s.text)
	}
}

var matchKinds = [...]matchKind{geneindex.Symbol: bySymbol, geneindex.Synonym: bySynonym, geneindex.StableID: byID}

func (s *localSearch) findGenes(ctx context.Context) error {
	matches := s.genes.Search(s.text, s.limit)
	s.results = make([]searchResult, 0, len(matches))

	for _, m := range matches {
		r, err := s.matchResult(ctx, m)
		if err != nil {
			return err
		}
		s.add(r)
	}
	return nil
}

func (s *localSearch) matchResult(ctx context.Context, m geneindex.Match) (searchResult, error) {
	r, err := s.geneResult(ctx, m.Gene)
	r.Matched = matchKinds[m.Kind]
	r.MatchedText = m.Name
	r.Exact = m.Exact
	return r, err
}

func (s *localSearch) geneResult(ctx context.Context, g geneindex.Gene) (searchResult, error) {
	location, err := s.location(ctx, g.Sequence, g.Start, g.End)
	return searchResult{Type: geneType, ID: g.ID, Name: cmp.Or(g.Symbol, g.ID), Description: g.Description,
		Biotype: g.Biotype, Location: location, Alternative: g.Alternative}, err
}

// location returns "" if the database lacks the sequence.
func (s *localSearch) location(ctx context.Context, sequence, start, end int64) (string, error) {
	on, err := s.assembly.Sequence(ctx, sequence)
	if errors.Is(err, assembly.ErrNoSequence) {
		return "", nil
	}
	if err != nil {
		return "", err
	}
	return formatLocation(on.Name, start, end), nil
}

// readLocus is like parseLocus, but the name of a loaded sequence wins over the separators in it.
func (s *localSearch) readLocus(ctx context.Context) (l locus, isLocus bool, err error) {
	if s.sequence != "" {
		l, isLocus = parseLocus("X" + s.text[len(s.sequence):])
		l.sequence = s.sequence
		return l, isLocus, nil
	}

	l, isLocus = parseLocus(s.text)
	if !isLocus || l.whole || strings.ContainsAny(s.text, ": ") {
		return l, isLocus, nil
	}

	isName, err := s.hasSequence(ctx, s.text) // such as scaffold-12
	if isName {
		l = locus{sequence: s.text, whole: true}
	}
	return l, true, err
}

// findOnChromosome reads a locus on a sequence with a usual name.
func (s *localSearch) findOnChromosome(ctx context.Context) error {
	l, isLocus := parseLocus(s.text)
	if !isLocus || !chromosomeName.MatchString(l.sequence) {
		return nil
	}

	l, isLocus, err := s.readLocus(ctx)
	if !isLocus || err != nil {
		return err
	}

	found, err := s.findLocus(ctx, l)
	if err != nil || found || l.whole || s.hasOutcome() {
		return err
	}

	s.noteUnknownSequence(l)
	s.reportMiss(ctx)
	return nil
}

// findOnOtherSequence reads a locus on a scaffold or the like. Many other names have this form too, such as HGNC:1097.
func (s *localSearch) findOnOtherSequence(ctx context.Context) error {
	l, isLocus, err := s.readLocus(ctx)
	if !isLocus || err != nil {
		return err
	}

	exists, err := s.hasSequence(ctx, l.sequence)
	if exists {
		_, err = s.findLocus(ctx, l)
	}
	return err
}

// hasSequence avoids, for most texts, the many queries with which [assembly.Assembly.Find] tries other spellings.
func (s *localSearch) hasSequence(ctx context.Context, name string) (exists bool, err error) {
	if !isStorable(name) {
		return false, nil
	}

	bare, _ := strings.CutPrefix(name, "chr")
	query, args := "SELECT 1 FROM {seq_region} WHERE name IN (?, ?)", []any{name, bare}
	if s.core.HasTable("seq_region_synonym") {
		query, args = query+" UNION ALL SELECT 1 FROM {seq_region_synonym} WHERE synonym = ?", append(args, name)
	}

	err = s.core.Each(ctx, query, args, func(func(...any) error) error {
		exists = true
		return nil
	})
	return exists, err
}

// findLocus reports whether the locus names a sequence.
func (s *localSearch) findLocus(ctx context.Context, l locus) (found bool, err error) {
	if !isStorable(l.sequence) {
		return false, nil
	}

	on, err := s.assembly.Find(ctx, l.sequence, nil)

	ambiguous, isAmbiguous := errors.AsType[*ensembl.Error](err)
	if isAmbiguous {
		s.note("%s.", ambiguous.Message)
		return true, nil
	}
	if err != nil || on == nil {
		return false, err
	}

	s.addInterval(l, on.Name, on.Length)
	return true, nil
}

// isStorable reports whether a text can be an ID in a database. Servers compare other characters than ASCII in ways of
// their own, or refuse them.
func isStorable(text string) bool {
	const longestID = 255
	return len(text) <= longestID && !strings.ContainsFunc(text, func(r rune) bool { return r < ' ' || r > '~' })
}
