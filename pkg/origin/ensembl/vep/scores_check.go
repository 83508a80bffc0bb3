package vep

import (
	"context"
	"errors"
	"net/url"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/scores"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/vep/input"
	"mirrornet/pkg/origin/ensembl/vep/source"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// CheckScores returns a warning for each reason why a table cannot match the species' genome, or cannot be compared
// with it. query has the parameters of /vep. It selects the tables and the transcripts. An error means that those
// transcripts cannot be read.
func CheckScores(ctx context.Context, from Sources, query url.Values) (warnings []string, _ error) {
	species, err := source.OpenSpecies(ctx, from.Genome, from.Caches, from.Species)
	if err != nil {
		return nil, err
	}

	isOn := func(name string) bool { return query.Get(name) != "" && query.Get(name) != "0" }
	wanted := defaultRequest(species)
	switch {
	case isOn("merged"):
		wanted.collection = annotation.Merged
	case isOn("refseq"):
		wanted.collection = annotation.RefSeq
	}
	req, err := new(module).withSources(ctx, wanted)
	if err != nil {
		return nil, err
	}

	for _, s := range from.Scores {
		if !isOn(s.Name) || !s.Fits(species.Species.Name, species.Version) {
			continue
		}

		found, err := req.checkScores(ctx, s, query.Get(s.Name))
		if err != nil {
			found = []string{"it cannot be compared with the genome: " + err.Error()}
		}
		for _, text := range found {
			warnings = append(warnings, nameOfScores(s)+": "+text)
		}
	}
	return warnings, nil
}

// checkScores returns the warnings for one source. param is the value of its parameter.
func (req *request) checkScores(ctx context.Context, s *scores.Source, param string) ([]string, error) {
	doubt, err := req.doubtAbout(ctx, s)
	if err != nil {
		return nil, err
	}

	warnings, err := s.Check(ctx, scoredGenome{&req.data}, param)
	if doubt.why != "" {
		warnings = slices.Insert(warnings, 0, doubt.why)
	}
	return warnings, err
}

func nameOfScores(s *scores.Source) string { return strings.Replace(s.Name, "custom:", "--custom ", 1) }

// refuseFalseScores returns an error if a requested table contradicts the genome, and warns of one that may.
func (req *request) refuseFalseScores(ctx context.Context) error {
	for _, s := range req.plugins.Scores {
		doubt, err := req.doubtAbout(ctx, s.Source)
		switch {
		case err != nil:
			return err
		case doubt.refuses:
			return ensembl.BadRequest("%s: %s", nameOfScores(s.Source), doubt.why)
		case doubt.why != "":
			req.warn(variant.OtherAssembly, "%s: %s", nameOfScores(s.Source), doubt.why)
		}
	}
	return nil
}

// dropFalseScores leaves out the doubted tables, for a client who has not asked for them and gets no warnings.
func (req *request) dropFalseScores(ctx context.Context) error {
	tables := req.plugins.Scores
	req.plugins.Scores = nil

	for _, s := range tables {
		doubt, err := req.doubtAbout(ctx, s.Source)
		if err != nil {
			return err
		}
		if doubt.why == "" {
			req.plugins.Scores = append(req.plugins.Scores, s)
		}
	}
	return nil
}

// tableDoubt tells why the rows of a table may give their values to other variants.
type tableDoubt struct {
	why     string // "" if there is no doubt
	refuses bool
}

// doubtAbout returns the gravest doubt about the files of a source. It compares them once with each genome, because
// one table may fit one species and not another.
func (req *request) doubtAbout(ctx context.Context, s *scores.Source) (tableDoubt, error) {
	return genomedb.Cached(ctx, req.data.Species.Core(), s, func(ctx context.Context) (tableDoubt, int64, error) {
		doubt, err := req.judgeScores(ctx, s)
		return doubt, int64(len(doubt.why)), err
	})
}

func (req *request) judgeScores(ctx context.Context, s *scores.Source) (doubt tableDoubt, _ error) {
	samples, err := s.Samples(ctx, scoredGenome{&req.data})
	if err != nil {
		return doubt, err
	}

	for _, sample := range samples {
		why, found, err := input.JudgeTable(ctx, &req.data, sample)
		switch {
		case err != nil:
			return doubt, err
		case found.Refuses():
			return tableDoubt{sample.File + " contradicts the genome. " + why, true}, nil
		case found.IsDoubt():
			doubt.why = sample.File + " may contradict the genome. " + why
		}
	}
	return doubt, nil
}

// scoredGenome implements scores.Genome.
type scoredGenome struct{ data *source.Data }

func (g scoredGenome) Sequence(ctx context.Context, name string) (string, error) {
	on, err := g.data.Unambiguous(ctx, name)
	if on == nil {
		return "", err
	}
	return on.Name, err
}

// A VEP cache cannot be searched by ID. These examples stand for the kinds that it has, by a table's setting. Those of
// RefSeq also stand for its database.
var (
	refSeqIDs = map[string][]string{"transcript": {"NM_004333"}, "gene": {"673", "BRAF"}, "refseq": {"NM_004333"}}
	cachedIDs = map[string][]string{
		"transcript": {"ENST00000288602"}, "gene": {"ENSG00000157764", "BRAF"}, "refseq": {"NM_004333"},
	}
)

const transcriptIDs = `SELECT stable_id FROM {transcript}`

// idQueries lists the IDs of a core database, by a table's setting.
var idQueries = map[string][]string{
	"transcript": {transcriptIDs},
	"gene": {
		`SELECT stable_id FROM {gene}`,
		`SELECT x.display_label FROM {gene} g JOIN {xref} x ON x.xref_id = g.display_xref_id`,
	},
	"refseq": {`SELECT dbprimary_acc FROM {xref} WHERE dbprimary_acc >= 'NM' AND dbprimary_acc < 'NN'`, transcriptIDs},
}

// errFound ends the search for an ID.
var errFound = errors.New("found")

func (g scoredGenome) HasID(ctx context.Context, setting string, wanted func(id string) bool) (bool, error) {
	switch {
	case g.data.Collection != annotation.Ensembl && slices.ContainsFunc(refSeqIDs[setting], wanted):
		return true, nil
	case g.data.Collection == annotation.RefSeq:
		return false, nil
	case g.data.Cache != nil && slices.ContainsFunc(cachedIDs[setting], wanted):
		return true, nil
	}

	look := func(scan func(...any) error) error {
		var id *string
		if err := scan(&id); err != nil || id == nil || !wanted(*id) {
			return err
		}
		return errFound
	}

	// The first rows nearly always have the kind. Only a table that gets the warning costs a reading of all.
	for _, limit := range []string{" LIMIT 100", ""} {
		for _, query := range idQueries[setting] {
			switch err := g.data.Species.Core().Each(ctx, query+limit, nil, look); {
			case errors.Is(err, errFound):
				return true, nil
			case err != nil:
				return false, err
			}
		}
	}
	return false, nil
}
