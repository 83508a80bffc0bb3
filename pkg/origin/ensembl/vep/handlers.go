package vep

import (
	"context"
	"regexp"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/bio/hgvs"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/batch"
	"mirrornet/pkg/origin/ensembl/shared/spelling"
	"mirrornet/pkg/origin/ensembl/vep/input"
	"mirrornet/pkg/origin/ensembl/vep/source"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

var plainAllele = regexp.MustCompile(`(?i)^[ATGC-]+$`)

func (m *module) getRegion(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	species, err := speciesOf(ctx, c)
	if err != nil {
		return ensembl.Answer{}, err
	}
	text, allele := c.Path["region"], c.Path["allele"]
	name, err := species.Assembly.LeadingName(ctx, text)
	if err != nil {
		return ensembl.Answer{}, err
	}
	if whole, ok := wholeVariant(name, text, allele); ok {
		return m.get(ctx, c, species, whole, spelling.Unknown)
	}

	l, err := species.Assembly.Location(ctx, text)
	if err != nil {
		return ensembl.Answer{}, err
	}
	on, err := species.Assembly.Find(ctx, l.Name, nil)
	if err != nil {
		return ensembl.Answer{}, err
	}
	if on == nil {
		return ensembl.Answer{}, ensembl.BadRequest("No slice found for location %s", l.Name)
	}
	structural := codes.MatchString(allele)
	if !plainAllele.MatchString(allele) && !structural {
		return ensembl.Answer{}, ensembl.BadRequest("Allele must be A,T,G,C or SO term [got: %s]", allele)
	}
	v := &variant.Variant{Sequence: on.Name, On: on, Strand: 1, Range: effect.Range{Start: int(l.Start.Value),
		End: int(l.End.Value)}}
	if !l.End.Given() {
		v.End = v.Start
	}

	req, err := m.readRequest(ctx, c, species)
	if err != nil {
		return ensembl.Answer{}, err
	}
	if !structural {
		if v.End-v.Start >= input.MaxAlleleLength {
			return ensembl.Answer{},
				ensembl.BadRequest("%s has more than %d bases. Write DEL, DUP or TDUP instead of the allele's bases", text,
					input.MaxAlleleLength)
		}
		found, err := req.data.Reference(ctx, on, v.Range, l.Strand)
		if err != nil {
			return ensembl.Answer{}, err
		}
		if found == allele {
			return ensembl.Answer{}, ensembl.BadRequest("request for consequence of [%s] matches reference [%[1]s]", allele)
		}
		allele = variant.OrDash(found) + "/" + allele
		if l.Strand < 0 {
			v.Strand = -1
		}
	}

	columns := []string{on.Name, strconv.Itoa(v.Start), strconv.Itoa(v.End), allele, strconv.Itoa(v.Strand)}
	w := newWorker(req)
	w.reader.Add(w.reader.ReadVEP(input.Join(columns), columns))
	return w.respondToOne(ctx)
}

// wholeVariant returns the variant if the path segments are not a region and an allele, but another format. name
// is as in [spelling.RecogniseOn].
func wholeVariant(name, region, allele string) (text string, ok bool) {
	if allele != "" {
		// In 7_100_A/T, the first segment ends with the reference allele.
		endsWithRef := strings.TrimRight(region, "ACGTNacgtn") != region || strings.HasSuffix(region, " -")
		if !endsWithRef {
			return "", false
		}

		text = rejoined(name, region, allele)
		return text, text != region
	}

	switch spelling.RecogniseOn(name, region, spelling.Unknown).Format {
	case spelling.VCF, spelling.Default, spelling.Region, spelling.ClinGen:
		return region, true
	case spelling.SPDI:
		return region, strings.Count(region[len(name):], ":") == 3
	case spelling.HGVS:
		return region, hgvs.Resembles(region)
	case spelling.ID:
		return region, strings.HasPrefix(region, "rs")
	}
	return "", false
}

// rejoined returns the variant in a path segment. It includes the next segment if the slash is a part of the variant.
func rejoined(name, segment, next string) string {
	if next == "" {
		return segment
	}

	whole := segment + "/" + next
	switch spelling.RecogniseOn(name, whole, spelling.Unknown).Format {
	case spelling.VCF, spelling.Default, spelling.Region:
		return whole
	}
	return segment
}

// get answers a GET whose path holds a variant in any format.
func (m *module) get(ctx context.Context, c ensembl.Call, s source.SpeciesData, text string, usual spelling.Format) (
	ensembl.Answer, error) {
	req, err := m.readRequest(ctx, c, s)
	if err != nil {
		return ensembl.Answer{}, err
	}

	name, err := s.Assembly.LeadingName(ctx, text)
	if err != nil {
		return ensembl.Answer{}, err
	}

	text = rejoined(name, text, c.Path["rest"])
	found, err := input.LookUp(ctx, &req.data, []string{text}, usual)
	if err != nil {
		return ensembl.Answer{}, err
	}

	w := newWorker(req)
	if err := w.reader.ReadOne(ctx, text, usual, found); err != nil {
		return ensembl.Answer{}, err
	}

	// Edges build a batch of IDs from these responses, but a position must be judged with its list.
	a, err := w.respondToOne(ctx)
	a.NoStore = usual == spelling.ID && input.NeedsList(w.reader.All)
	return a, err
}

var codes = regexp.MustCompile(`INS|DUP|DEL|TDUP`)

// speciesForList opens the species of a call. list is the name of the endpoint's list field.
func speciesForList(ctx context.Context, c ensembl.Call, list string) (source.SpeciesData, error) {
	s, err := speciesOf(ctx, c)
	if err != nil || list != "ids" {
		return s, err
	}

	if _, ok := s.Species.Database("variation"); !ok {
		return s, s.LacksVariation(ctx)
	}
	return s, nil
}

// readPost returns the request and the elements of a JSON POST.
func (m *module) readPost(ctx context.Context, c ensembl.Call, field string) (*request, []string, error) {
	species, err := speciesForList(ctx, c, field)
	if err != nil {
		return nil, nil, err
	}

	if _, ok := c.Body[field]; !ok {
		return nil, nil, ensembl.BadRequest(" Cannot find \"%s\" key in your POST. Please check the format of your "+
			"message against the documentation", field)
	}
	items, _, err := batch.List(c, field, c.Limits.WithDefaults().PostVEP)
	if err != nil {
		return nil, nil, err
	}

	req, err := m.readRequest(ctx, c, species)
	return req, items, err
}

// post returns the handler of a JSON POST whose variants are in the field list.
func (m *module) post(list string) func(context.Context, ensembl.Call) (ensembl.Answer, error) {
	return func(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
		req, items, err := m.readPost(ctx, c, list)
		if err != nil {
			return ensembl.Answer{}, err
		}

		if err := req.acceptOwnAssembly(ctx, c); err != nil {
			return ensembl.Answer{}, err
		}

		w := newWorker(req)
		if list == "ids" && c.PerElement {
			return ensembl.Answer{Elements: w.perElement(items)}, nil
		}

		if err := w.reader.ReadAll(ctx, items, input.UsualFormat(list)); err != nil {
			return ensembl.Answer{}, err
		}
		return w.respond(ctx)
	}
}

func (m *module) getID(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	species, err := speciesForList(ctx, c, "ids")
	if err != nil {
		return ensembl.Answer{}, err
	}

	name := c.Path["id"]
	if name == "" || name == "0" {
		return ensembl.Answer{}, ensembl.BadRequest("rs_id is a required parameter for this endpoint")
	}
	return m.get(ctx, c, species, name, spelling.ID)
}

func (m *module) getHGVS(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	species, err := speciesOf(ctx, c)
	if err != nil {
		return ensembl.Answer{}, err
	}

	name := c.Path["hgvs_notation"]
	if name == "" || name == "0" {
		return ensembl.Answer{}, ensembl.BadRequest("HGVS is a required parameter for this endpoint")
	}
	return m.get(ctx, c, species, name, spelling.HGVS)
}
