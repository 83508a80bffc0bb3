package ga4gh

import (
	"context"
	"regexp"
	"strings"

	"mirrornet/pkg/genome/reader/vcf"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/vep"
)

// maxPageCalls ends a page early to bound its memory. A call takes about 150 bytes of JSON.
const maxPageCalls = 50_000

// reversedInterval is the Perl server's message. It has start and end swapped.
const reversedInterval = " End of interval cannot be greater than start of interval"

type gaVariantPage struct {
	Variants []gaVariant `json:"variants"`
	Next     *int64      `json:"nextPageToken"`
}

// gaUncalledVariant is a variant that is not in the variant set's files.
type gaUncalledVariant struct {
	ID             string   `json:"id"`
	Name           string   `json:"name"`
	ReferenceName  string   `json:"referenceName"`
	Start          int64    `json:"start"`
	End            int64    `json:"end"`
	ReferenceBases string   `json:"referenceBases"`
	AlternateBases []string `json:"alternateBases"`
	Created        string   `json:"created"`
	Updated        string   `json:"updated"`
}

func newUncalled(id, name, sequence string, start, end int64, alleles string) gaUncalledVariant {
	list := strings.Split(alleles, "/")
	return gaUncalledVariant{ID: id, Name: name, ReferenceName: sequence, Start: start - 1, End: end,
		ReferenceBases: list[0], AlternateBases: list[1:]}
}

func searchVariants(ctx context.Context, r *request) (any, error) {
	body := &r.body
	body.Require("referenceName", "start", "end")
	sequence := body.Text("referenceName")
	start, end := body.Int("start", 0), body.Int("end", 0)
	if start == end {
		body.Fail(`"start" must not equal "end". Check your coordinates are expressed in zero-based half-open format`)
	} else if start > end {
		body.Fail(reversedInterval)
	}

	body.Require("variantSetId")
	id := body.Text("variantSetId")
	name := body.Text("variantName")
	callSets := body.List("callSetIds")

	c, p := published(r.Call).ByID(id), newPager(body, 10)
	if c == nil {
		body.Fail(`"variantSetId" %q is unknown. Use an ID from POST /ga4gh/variantsets/search`, id)
	}
	if body.Err != nil {
		return nil, body.Err
	}

	p.room = min(p.room, maxPageSize)
	list := []gaVariant{}
	file, sequence := c.File(sequence)
	start = max(start, p.token, 0) + 1
	if file == nil || start > end {
		return gaVariantPage{list, nil}, nil
	}

	samples := sampleIndexes(c, file.Samples, callSets)
	p.room = min(p.room, max(maxPageCalls/int64(max(len(samples), 1)), 1))
	err := file.Each(ctx, sequence, int(start), int(end), func(record *vcf.Record) error {
		// The Perl server omits structural variants from DGVa, whose names start with esv.
		if n := recordName(record); p.admits(int64(record.Position-1)) && matches(name, n) && !strings.Contains(n, "esv") {
			list = append(list, newVariant(c, record, samples))
			p.room--
		}
		if p.done() || (name != "" && len(list) > 0) {
			return vcf.ErrStop
		}
		return nil
	})

	return gaVariantPage{list, p.next}, err
}

// sampleIndexes returns the ascending indexes of the samples that callSets names. An empty list selects all samples.
func sampleIndexes(c *vcf.Collection, samples, callSets []string) (indexes []int) {
	wanted := map[string]bool{}
	for _, id := range callSets {
		sample, ok := strings.CutPrefix(id, c.ID+":")
		if !ok {
			_, sample, _ = strings.Cut(id, ":")
		}
		wanted[sample] = true
	}
	for i, sample := range samples {
		if len(wanted) == 0 || wanted[sample] {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

var hgvsNotation = regexp.MustCompile(`^\S+:[cgp]\.\S+$`)

// getVariant locates a variant in the database, because VCF files have no index of names.
func getVariant(ctx context.Context, r *request) (any, error) {
	set, name, _ := strings.Cut(r.id, ":")
	if name == "" {
		return nil, ensembl.BadRequest("The ID %q has no variant name. Write variantSetId:name, like 1:rs1333049", r.id)
	}
	if hgvsNotation.MatchString(r.id) {
		return variantFromHGVS(ctx, r)
	}

	_, variants, err := r.databases(ctx)
	if err != nil {
		return nil, err
	}

	found, err := variants.Named(ctx, []string{name})
	known := found[name]
	switch {
	case err != nil:
		return nil, err
	case known == nil:
		return nil, r.notFound("variant")
	case known.Unmapped && len(known.Mappings) == 0:
		return nil, ensembl.BadRequest("The variant %s is on a sequence that this server's core database lacks", name)
	}

	mappings, err := variants.Displayed(ctx, known)
	if err != nil {
		return nil, err
	}
	if len(mappings) == 0 {
		return nil, r.notFound("variant")
	}

	at := mappings[0]
	var result any = newUncalled(r.id, known.Name, at.On.Name, at.Start, at.End, at.Alleles)
	if c := published(r.Call).ByID(set); c != nil {
		err = c.Each(ctx, at.On.Name, int(max(at.Start-2, 1)), int(at.End), func(record *vcf.Record) error {
			if recordName(record) != name {
				return nil
			}
			result = newVariant(c, record, sampleIndexes(c, record.Header.Samples, nil))
			return vcf.ErrStop
		})
	}
	return result, err
}

func variantFromHGVS(ctx context.Context, r *request) (any, error) {
	from := vep.Sources{Genome: r.Genome, Species: human, Caches: r.VEPCache, OnDemand: r.OnDemand()}
	results, err := r.predictor.Predict(ctx, from, []string{r.id})
	if err != nil {
		return nil, err
	}
	if len(results) == 0 {
		return nil, r.notFound("variant")
	}
	v := results[0]
	return newUncalled(r.id, r.id, v.Sequence, int64(v.Start), int64(v.End), v.Alleles), nil
}
