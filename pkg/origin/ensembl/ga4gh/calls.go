package ga4gh

import (
	"strconv"
	"strings"

	"mirrornet/pkg/genome/reader/vcf"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/optional"
)

// gaVariant is a VCF record.
type gaVariant struct {
	ID             string               `json:"id"`
	VariantSetID   string               `json:"variantSetId"`
	Names          []string             `json:"names"`
	ReferenceName  string               `json:"referenceName"`
	Start          int                  `json:"start"`
	End            int                  `json:"end"`
	ReferenceBases string               `json:"referenceBases"`
	AlternateBases []string             `json:"alternateBases"`
	Created        *int64               `json:"created"`
	Updated        *int64               `json:"updated"`
	Info           map[string][]*string `json:"info"`
	Calls          []gaCall             `json:"calls"`
}

// gaCall is a sample column of a VCF record.
type gaCall struct {
	CallSetID   string              `json:"callSetId"`
	CallSetName string              `json:"callSetName"`
	Genotype    []int               `json:"genotype,omitempty"` // -1 is a missing allele
	Likelihoods []ensembl.Number    `json:"genotypeLikelihood"`
	PhaseSet    string              `json:"phaseset"`
	Info        map[string][]string `json:"info"`
}

// recordName returns a record's first ID. A record without an ID is named after its position.
func recordName(r *vcf.Record) string {
	if r.IDs[0] == "." {
		return r.Chromosome + "_" + strconv.Itoa(r.Position)
	}
	return r.IDs[0]
}

func newVariant(c *vcf.Collection, r *vcf.Record, samples []int) gaVariant {
	name := recordName(r)
	v := gaVariant{ID: c.ID + ":" + name, VariantSetID: c.ID, Names: []string{name}, ReferenceName: r.Chromosome,
		Start: r.Position - 1, End: r.Position + len(r.Ref) - 1, ReferenceBases: r.Ref, AlternateBases: r.Alts,
		Created: optional.NonZero(c.Created), Updated: optional.NonZero(c.Updated), Info: map[string][]*string{},
		Calls: make([]gaCall, len(samples))}
	if c.IsRemapped { // other values may be invalid on the new assembly
		v.Info = map[string][]*string{"AC": {nil}, "AF": {nil}, "AN": {nil}}
	}
	for key, value := range r.InfoFields() {
		if !c.IsRemapped || v.Info[key] != nil {
			v.Info[key] = []*string{optional.NonZero(value)}
		}
		if end, err := strconv.Atoi(value); key == "END" && err == nil {
			v.End = end
		}
	}
	for i, sample := range samples {
		v.Calls[i] = newCall(c, r, sample)
	}
	return v
}

func newCall(c *vcf.Collection, r *vcf.Record, sample int) gaCall {
	name := r.Header.Samples[sample]
	call := gaCall{CallSetID: c.ID + ":" + name, CallSetName: name, Likelihoods: []ensembl.Number{},
		Info: map[string][]string{}}
	call.Genotype, _ = r.Genotype(nil, sample)
	if c.IsRemapped {
		return call
	}
	values := r.Sample(sample)
	for i, key := range r.Format[:min(len(r.Format), len(values))] {
		switch key {
		case "GT":
		case "GL":
			call.Likelihoods = likelihoods(values[i])
		default:
			call.Info[key] = strings.Split(values[i], ",")
		}
	}
	return call
}

// likelihoods parses a GL field. If a value is missing, the list is empty.
func likelihoods(field string) (list []ensembl.Number) {
	for text := range strings.SplitSeq(field, ",") {
		x, err := strconv.ParseFloat(text, 64)
		if err != nil {
			return []ensembl.Number{}
		}
		list = append(list, ensembl.Number(x))
	}
	return list
}
