package genetree

import (
	"context"
	"errors"
	"strings"

	"mirrornet/pkg/genome/reader/compara"
	"mirrornet/pkg/genome/reader/compara/genetree"
	"mirrornet/pkg/genome/reader/feature"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/member"
	"mirrornet/pkg/origin/ensembl/shared/spec"
	"mirrornet/pkg/protocol/apispec"
)

func allSearches() []search {
	common := []apispec.Param{
		spec.Query("clusterset_id", "Collection of trees, such as murinae for mouse strains", "default"),
		spec.Query("db_type", "Type of database to search. Only objects of core have trees", "core"),
		spec.Query("object_type", "Type of object to search for", "gene", "transcript"),
	}
	id := spec.Path("id", "Stable ID of a gene, transcript, translation or exon", "ENSG00000157764")
	return []search{{
		path: "/id/{id}", summary: " by tree ID", find: byTreeID,
		params: []apispec.Param{spec.Path("id", "Stable ID of a gene tree", "ENSGT00390000003602"),
			spec.Query("clusterset_id", "Ignored. A stable ID identifies one tree")},
		example: "/id/ENSGT00390000003602", fallback: "/id/RF01299",
	}, {
		id: "_species_member_id", path: "/member/id/{species}/{id}", summary: " by a member's ID", find: byMemberID,
		params:  append([]apispec.Param{member.Species, id}, common...),
		example: "/member/id/human/ENSG00000157764", fallback: "/member/id/human/ENSG00000176515",
	}, {
		id: "_member_symbol", path: "/member/symbol/{species}/{symbol}", summary: " by gene symbol", find: bySymbol,
		params:  append([]apispec.Param{member.Species, member.Symbol, member.ExternalDB}, common...),
		example: "/member/symbol/human/BRCA2", fallback: "/member/symbol/human/AL033381.1",
	}}
}

// byTreeID searches the requested compara database, or all of them.
func byTreeID(ctx context.Context, c ensembl.Call) (*compara.DB, *genetree.Entry, error) {
	owner := member.Option(c, "compara")
	if strings.EqualFold(owner, "vertebrates") {
		owner = "multi"
	}

	failure := ensembl.BadRequest("No GeneTree found for ID %s", c.Path["id"])
	for _, d := range c.Genome.Databases() {
		ofOtherOwner := owner != "" && !strings.EqualFold(owner, d.Owner)
		if d.Kind != "compara" || ofOtherOwner {
			continue
		}
		db, err := compara.Open(ctx, c.Genome, d)
		if err != nil {
			return nil, nil, err
		}
		entry, err := genetree.ByStableID(ctx, db, c.Path["id"])
		if errors.As(err, &failure) { // this database has no trees, but another may
			continue
		}
		if entry != nil || err != nil {
			return db, entry, err
		}
	}
	return nil, nil, failure
}

func byMemberID(ctx context.Context, c ensembl.Call) (*compara.DB, *genetree.Entry, error) {
	id := c.Path["id"]
	found, err := c.Finder().Locate(ctx, []string{id}, feature.NewFilter(c.Path["species"], c.Query.Get("db_type"),
		c.Query.Get("object_type"), c.Query.Has("object_type")))
	if err != nil {
		return nil, nil, err
	}
	at, ok := found[id]
	if !ok {
		return nil, nil, ensembl.BadRequest("Unable to find given object: %s", id)
	}
	return byObject(ctx, c, id, at)
}

func bySymbol(ctx context.Context, c ensembl.Call) (*compara.DB, *genetree.Entry, error) {
	ids, at, err := member.BySymbol(ctx, c)
	if err != nil {
		return nil, nil, err
	}
	if len(ids) == 0 {
		return nil, nil, ensembl.BadRequest("Lookup found nothing.")
	}
	return byObject(ctx, c, ids[0], at)
}

func byObject(ctx context.Context, c ensembl.Call, id string,
	at feature.Location) (*compara.DB, *genetree.Entry, error) {
	if !strings.EqualFold(at.Kind, "core") {
		return nil, nil, ensembl.BadRequest("'%s' is not an Ensembl Core object, and thus does not have a gene-tree.", id)
	}
	db, genome, err := member.Open(ctx, c, at.Species)
	if err != nil {
		return nil, nil, err
	}
	stableID, err := representative(ctx, c, id, at)
	if err != nil {
		return nil, nil, err
	}
	lookup := db.MemberOfGene
	if strings.EqualFold(at.Type, "translation") {
		lookup = db.MemberOfProtein
	}
	leaf, err := lookup(ctx, genome, stableID)
	if err != nil {
		return nil, nil, err
	}
	if leaf == 0 {
		return nil, nil, ensembl.BadRequest("Could not fetch a %s object for ID %s", at.Type, id)
	}
	entry, err := genetree.ByMember(ctx, db, leaf, c.Query.Get("clusterset_id"))
	if err == nil && entry == nil {
		err = ensembl.BadRequest("No GeneTree found for %s ID %s", at.Type, id)
	}
	return db, entry, err
}

// representative returns the stable ID under which compara knows an object, or "". For a transcript or exon, that is
// the ID of its gene.
func representative(ctx context.Context, c ensembl.Call, id string, at feature.Location) (string, error) {
	if strings.EqualFold(at.Type, "gene") {
		return id, nil
	}
	found, _, err := c.Finder().Find(ctx, []string{id}, feature.NewFilter(at.Species, at.Kind, at.Type, true))
	switch o := found[id]; {
	case o == nil:
		return "", err
	case o.Protein != nil:
		return o.Protein.StableID, nil
	case o.Transcript != nil:
		return o.Transcript.Gene, nil
	default:
		return genetree.GeneOfExon(ctx, o.Reader.DB, o.Exon.ID)
	}
}
