package vep

import (
	"context"
	"slices"
	"strconv"

	"mirrornet/pkg/genome/bio/knownspecies"
	"mirrornet/pkg/genome/reader/annotation/database"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/genetable"
	"mirrornet/pkg/genome/reader/vcfstore"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
	"mirrornet/pkg/origin/ensembl/vep/source"
	"mirrornet/pkg/protocol/apispec"
)

// This file keeps missing data from reading as a finding: novel, rare or intergenic.

// describeKnown tells the stages what the request's source has of known variants and their frequencies.
func (req *request) describeKnown(ctx context.Context, c ensembl.Call) (err error) {
	data := &req.data
	data.Known = req.knownState(c)

	if data.Cache != nil {
		data.Populations = data.Cache.Info().Columns
	}

	hasColumns := c.Format == apispec.VCF || c.Format == apispec.TSV
	if !hasColumns {
		return nil
	}

	data.Editions, err = data.ReadEditions(ctx)
	databases, isDatabases := data.Source.(*database.Source)
	if err != nil || !isDatabases {
		return err
	}

	data.Populations, err = databases.Populations(ctx)
	if err != nil {
		return err
	}
	data.Cohorts, err = databases.Cohorts(ctx)
	return err
}

// knownState decides where colocated_variants is null.
func (req *request) knownState(c ensembl.Call) source.KnownState {
	variation, _ := req.data.Species.Database("variation")
	isFromFiles := req.data.Cache == nil && vcfstore.Holds(variation)

	switch {
	case req.omitsKnown:
		return source.KnownOmitted

	// A lab's own variants do not replace those that the upstream server has told the client until it failed.
	case c.StandsIn && slices.Contains(c.Missing, string(datakind.Variation)):
		return source.KnownLacking

	// Nobody has more, so a variant without a match is novel.
	case !datakind.EnsemblHasVariants(req.data.Species):
		return source.KnownComplete

	case !req.data.HasKnown():
		return source.KnownLacking

	// Projects publish a file for each chromosome, and a user may load only some.
	case isFromFiles:
		return source.KnownBySequence
	}
	return source.KnownComplete
}

// checkGencodeFilter refuses a filter that no transcript can pass, because every variant would be intergenic.
func (req *request) checkGencodeFilter(ctx context.Context) error {
	var option string
	var tags ensembl.Data

	switch {
	case req.filter.Basic:
		option, tags = "gencode_basic", datakind.GencodeBasic
	case req.filter.Primary:
		option, tags = "gencode_primary", datakind.GencodePrimary
	default:
		return nil
	}

	hasTags, err := req.hasTags(ctx, tags)
	if hasTags || err != nil {
		return err
	}
	return ensembl.BadRequest("%s would leave no transcript, because the annotation of %s has no %s. Remove that option",
		option, req.data.Species.Name, datakind.Title(tags))
}

// firstWithPrimary is the first release in which transcripts have the tag gencode_primary.
const firstWithPrimary = 112

// hasTags reports whether any transcript of the request's source has the tag of a GENCODE set.
func (req *request) hasTags(ctx context.Context, tags ensembl.Data) (bool, error) {
	if req.data.Cache == nil {
		summary, err := genetable.SummaryOf(ctx, req.data.Species.Core())
		return err == nil && datakind.IsIn(summary, tags), err
	}

	// A VEP cache does not list its tags, but it has those of its species and release.
	info := req.data.Cache.Info()
	release, _ := strconv.Atoi(info.Release)

	predatesPrimary := release < firstWithPrimary || assembly.Same(info.Assembly, "GRCh37")
	if tags == datakind.GencodePrimary && predatesPrimary {
		return false, nil
	}
	return knownspecies.Has(req.data.Species.Name, string(tags)), nil
}
