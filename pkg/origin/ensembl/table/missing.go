package table

import (
	"context"
	"slices"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
	"mirrornet/pkg/origin/ensembl/shared/unloaded"
)

// traceMissingXrefs has Ensembl-Missing name the cross-references that are not loaded, if an input that is not found
// may be among them. The header precedes the rows, so those inputs are looked up beforehand.
func (r *request) traceMissingXrefs(ctx context.Context, c ensembl.Call) error {
	// An input_db that is not loaded has been refused.
	species, isLoaded := c.Genome.Resolve(r.export.DB.Owner)
	if !isLoaded || r.inputs == nil || r.inputDatabase != "" {
		return nil
	}

	doubtful, err := r.inputsByMissingXrefs(ctx, c.Genome, species)
	if err != nil {
		return err
	}

	for data, inputs := range doubtful {
		lacksAny, err := r.export.LacksAny(ctx, inputs)
		if err != nil {
			return err
		}

		switch {
		case !lacksAny:
		case datakind.IsOwn(species): // its header names only what a request needs, and that is never refused
			genomedb.TraceOf(ctx).Need(string(data))
		default:
			genomedb.TraceOf(ctx).Want(string(data))
		}
	}
	return nil
}

// inputsByMissingXrefs returns, for each kind of cross-references that is not loaded, the inputs that it might have.
func (r *request) inputsByMissingXrefs(ctx context.Context, genome *genomedb.Registry, species *genomedb.Species) (
	map[ensembl.Data][]string, error) {
	lacksAll, err := datakind.Lacks(ctx, genome, species, datakind.Xrefs)
	if err != nil {
		return nil, err
	}

	// Any other name may be a synonym, or an ID of some database.
	if lacksAll {
		inputs := slices.DeleteFunc(slices.Clone(r.inputs), unloaded.IsEnsemblID)
		return map[ensembl.Data][]string{datakind.Xrefs: inputs}, nil
	}

	// A dump has all of Ensembl's databases.
	if !species.Core().FromAnnotation() {
		return nil, nil
	}

	// Some databases are loaded, so only an input's form tells that its own is not.
	byData := map[ensembl.Data][]string{}
	for _, input := range r.inputs {
		data := unloaded.DataOf(input)
		byData[data] = append(byData[data], input)
	}

	for data := range byData {
		lacks, err := datakind.Lacks(ctx, genome, species, data)
		if err != nil {
			return nil, err
		}
		if !lacks {
			delete(byData, data)
		}
	}
	return byData, nil
}
