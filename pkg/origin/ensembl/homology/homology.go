// Package homology implements the /homology endpoints, which list the orthologues and paralogues of a gene.
package homology

import (
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/genome/reader/compara"
	"mirrornet/pkg/genome/reader/compara/homology"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/member"
	"mirrornet/pkg/origin/ensembl/shared/spec"
	"mirrornet/pkg/protocol/apispec"
)

// maxHomologies limits one response. Only a symbol that many genes share can reach it.
const maxHomologies = 100_000

// Module returns the homology endpoints.
func Module() ensembl.Module {
	byID := endpoint("homology_species_gene_id", "id", "ENSG00000157764", "ENSG00000176515",
		spec.Path("id", "Stable ID of a gene", "ENSG00000157764"))
	byID.Spec.Summary = "List the homologues of a gene by stable ID"
	byID.Handle = func(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
		return respond(ctx, c, []string{c.Path["id"]})
	}
	bySymbol := endpoint("homology_symbol", "symbol", "BRCA2", "AL033381.1", member.Symbol, member.ExternalDB)
	bySymbol.Spec.Summary = "List the homologues of a gene by symbol"
	bySymbol.Handle = serveSymbol
	return ensembl.NewModule("homology", []ensembl.Endpoint{byID, bySymbol})
}

// endpoint declares the search by key. example is a human gene, and fallback is one in the Perl server's test data.
func endpoint(id, key, example, fallback string, params ...apispec.Param) ensembl.Endpoint {
	human := "/homology/" + key + "/human/"
	examples, fallbacks := member.Examples(human+example, human+fallback, append(
		ensembl.Examples(apispec.JSON, "?format=condensed", "?target_taxon=10090;sequence=cdna"),
		ensembl.Examples(apispec.OrthoXML, "?type=orthologues")...))
	return ensembl.Endpoint{
		Spec: apispec.Endpoint{
			ID: id, Group: member.Group, Method: "GET", Path: "/homology/" + key + "/{species}/{" + key + "}",
			Description: "Returns orthologues and paralogues with their pairwise alignments. " +
				"If the comparative genomics database lacks the gene, the list is empty.",
			Params: slices.Concat([]apispec.Param{member.Species}, params, member.GenomeParams("target"), []apispec.Param{
				member.Choice("type", "Type of homology. Projections link copies of a gene on alternative sequences",
					"all", "orthologues", "paralogues", "projections"),
				member.Choice("format", "Level of detail. condensed omits the alignments", "full", "condensed"),
				member.Sequence,
				member.Flag("aligned", "1", "Include the alignment's gaps in the sequences"),
				member.Flag("cigar_line", "1", "Include the alignment as CIGAR lines"),
				member.Compara,
			}),
			Formats:   []string{apispec.JSON, apispec.XML, apispec.OrthoXML, apispec.JSONP, apispec.HTML},
			Freshness: spec.PerRelease,
			Tags:      []string{"homology"},
			Examples:  examples,
		},
		Elsewhere: fallbacks,
		Uses:      member.Requiring(compara.Homologies),
		Answer:    ensembl.Either{homologyList{}, condensedHomologyList{}},
	}
}

func serveSymbol(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	ids, _, err := member.BySymbol(ctx, c)
	if err != nil {
		return ensembl.Answer{}, err
	}
	if len(ids) == 0 {
		return ensembl.Answer{}, ensembl.BadRequest("Cannot find a suitable gene for the symbol '%s' and species '%s'",
			c.Path["symbol"], c.Path["species"])
	}
	return respond(ctx, c, ids)
}

// methods maps the values of the type parameter to methods.
var methods = map[string]string{"all": "", "orthologues": homology.Orthologues, "paralogues": homology.Paralogues,
	"projections": homology.Projections}

// gene is a requested gene with its homologies.
type gene struct {
	id   string
	list []*homology.Homology
}

func respond(ctx context.Context, c ensembl.Call, ids []string) (a ensembl.Answer, err error) {
	db, genome, err := member.Open(ctx, c, c.Path["species"])
	if err != nil {
		return a, err
	}
	format := member.Option(c, "format")
	if format != "full" && format != "condensed" {
		return a, ensembl.BadRequest("The format '%s' is not an understood encoding", format)
	}
	genes, err := find(ctx, c, db, genome, ids)
	switch {
	case err != nil:
		return a, err
	case c.Format == apispec.OrthoXML:
		a.Text = orthoXML(genes, c.Genome.Release())
	case format == "condensed":
		a.Value = condensed(genes)
	default:
		a.Value, err = newLayout(c).full(ctx, db, genes)
	}
	a.Tags = []string{"species:" + genome.Name}
	return a, err
}

// find returns the genes that db knows, with the homologies that pass the request's filters.
func find(ctx context.Context, c ensembl.Call, db *compara.DB, g *compara.Genome, ids []string) ([]gene, error) {
	method, ok := methods[strings.ToLower(member.Option(c, "type"))]
	if !ok {
		return nil, ensembl.BadRequest("The type '%s' is not a known available type", c.Value("type"))
	}

	var genes []gene
	filter, total := homology.Filter{Method: method}, 0
	for _, id := range ids {
		source, err := db.MemberOfGene(ctx, g, id)
		if err != nil {
			return nil, err
		}
		if source == 0 {
			continue
		}

		if genes == nil { // the Perl server checks the targets only if it finds a gene
			if filter.Genomes, err = member.Genomes(ctx, c, db, "target"); err != nil {
				return nil, err
			}
		}

		list, err := homology.Of(ctx, db, source, filter)
		if err != nil {
			return nil, err
		}
		total += len(list)
		if total > maxHomologies {
			return nil, ensembl.BadRequest("There are more than %d homologies. Filter them by target_species or type",
				maxHomologies)
		}
		genes = append(genes, gene{id, list})
	}

	return genes, nil
}
