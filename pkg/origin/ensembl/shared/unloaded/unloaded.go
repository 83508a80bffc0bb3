// Package unloaded explains why a genome cannot know a name: it has no names of that kind at all. The name itself may
// be right, so the error must not send its reader to check it.
//
// Only a genome from an annotation file is examined. Ensembl's dumps have all names that Ensembl knows, so there its
// own error is the right one.
package unloaded

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/genetable"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
	"mirrornet/pkg/protocol/advice"
)

// A kind is a sort of names that a genome may lack.
type kind struct {
	title    string
	form     *regexp.Regexp
	database string // the start of the names of its external databases, in lower case
	instead  string // what to write in place of such a name, if anything
}

const symbolOrID = "the gene's symbol or ID"

var (
	symbols    = &kind{title: "gene symbols", instead: "the gene's ID"}
	ensemblIDs = &kind{"IDs that begin with ENS", form(`ENS[A-Z]*[GTPE]\d+`), "ensembl", symbolOrID}

	// accessions are the kinds that their form tells apart.
	accessions = []*kind{
		ensemblIDs,
		{"RefSeq IDs", form(`[NX][MRP]_\d+`), "refseq_", symbolOrID},
		{"UniProt IDs", form(`[OPQ]\d[A-Z\d]{3}\d|[A-NR-Z]\d(?:[A-Z][A-Z\d]{2}\d){1,2}`), "uniprot", symbolOrID},
		{"NCBI Gene IDs", form(`\d{3,9}`), "entrezgene", symbolOrID}, // a shorter number is rather a chromosome
		{"CCDS IDs", form(`CCDS\d+`), "ccds", symbolOrID},
		{"HGNC IDs", form(`HGNC:\d+`), "hgnc", symbolOrID},
		{"MGI IDs", form(`MGI:\d+`), "mgi", symbolOrID},
		{"VGNC IDs", form(`VGNC:\d+`), "vgnc", symbolOrID},
		{"ZFIN IDs", form(`ZDB-[A-Z]+-\d+-\d+`), "zfin", symbolOrID},
		{"GO terms", form(`GO:\d{7}`), "go", ""},
	}
)

// form compiles the pattern of an accession, which may have a version.
func form(pattern string) *regexp.Regexp {
	return regexp.MustCompile(`(?i)^(?:` + pattern + `)(?:\.\d+)?$`)
}

// Name explains a name that was not found in a core database. It returns nil if that has other names of its kind.
func Name(ctx context.Context, core *genomedb.Database, name string) (*ensembl.Error, error) {
	for _, k := range accessions {
		if k.form.MatchString(name) {
			return k.explain(ctx, core, name)
		}
	}
	return Symbol(ctx, core, name)
}

// DataOf returns the cross-references that a name would be among.
func DataOf(name string) ensembl.Data {
	for _, k := range accessions {
		if k != ensemblIDs && k.form.MatchString(name) {
			return datakind.External(strings.TrimSuffix(k.database, "_") + "%")
		}
	}
	return datakind.Xrefs
}

// IsEnsemblID reports whether a name has the form of Ensembl's stable IDs, which no cross-references would add.
func IsEnsemblID(name string) bool { return ensemblIDs.form.MatchString(name) }

// Symbol is like [Name] for a name that can only be a gene's symbol.
func Symbol(ctx context.Context, core *genomedb.Database, name string) (*ensembl.Error, error) {
	return symbols.explain(ctx, core, name)
}

// presence tells whether a genome has a kind of names, and how to add them.
type presence struct {
	isLoaded bool
	lack     advice.Lack
}

func (k *kind) explain(ctx context.Context, core *genomedb.Database, name string) (*ensembl.Error, error) {
	if !core.FromAnnotation() {
		return nil, nil
	}

	// Each line of a stream may ask.
	found, err := genomedb.Cached(ctx, core, k, func(ctx context.Context) (p presence, _ int64, err error) {
		p.isLoaded, err = k.isIn(ctx, core)

		switch k {
		case symbols, ensemblIDs: // those come with the annotation
			p.lack = advice.No("core", core.Owner, "")
		default:
			p.lack = core.Advice().NoExternalIDs()
		}
		return p, int64(len(p.lack.Remedy)), err
	})
	if found.isLoaded || err != nil {
		return nil, err
	}

	sentence := fmt.Sprintf("This server has no %s of %s, so it cannot find '%.100s'", k.title, core.Owner, name)
	if k.instead != "" {
		sentence += "; write " + k.instead + " in its place"
	}
	return genomedb.RefuseFor(found.lack, "%s.", sentence), nil
}

func (k *kind) isIn(ctx context.Context, core *genomedb.Database) (found bool, err error) {
	summary, err := genetable.SummaryOf(ctx, core)
	if err != nil {
		return false, err
	}
	if k == symbols {
		return summary.Names, nil
	}

	found = slices.ContainsFunc(summary.Databases, func(d genetable.ExternalDatabase) bool {
		return strings.HasPrefix(strings.ToLower(d.Name), k.database)
	})
	if found || k != ensemblIDs {
		return found, nil
	}

	const query = "SELECT EXISTS (SELECT 1 FROM {gene} WHERE stable_id > 'ENS' AND stable_id < 'ENT')"
	err = core.QueryRow(ctx, query).Scan(&found)
	return found, err
}
