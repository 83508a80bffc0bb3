package ga4gh

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/refset"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/ga4ghfields"
)

const (
	humanTaxon   = 9606
	basesPerPage = 1001
)

type gaReferenceSet struct {
	ID          string   `json:"id"`
	Name        *string  `json:"name"`
	AssemblyID  string   `json:"assemblyId"`
	Description string   `json:"description"`
	MD5         string   `json:"md5checksum"`
	Taxon       *string  `json:"ncbiTaxonId"`
	IsDerived   *string  `json:"isDerived"`
	Accessions  []string `json:"sourceAccessions"`
	SourceURI   *string  `json:"sourceURI"`
}

type gaReferenceSetPage struct {
	Sets []gaReferenceSet `json:"referenceSets"`
	Next *int64           `json:"nextPageToken"`
}

func newReferenceSet(s refset.Set) gaReferenceSet {
	return gaReferenceSet{s.ID, s.Name, s.ID, "Homo sapiens " + s.ID, s.MD5, s.Taxon, s.IsDerived, s.Accessions,
		s.SourceURI}
}

func searchReferenceSets(_ context.Context, r *request) (any, error) {
	md5 := r.body.Text("md5checksum")
	accession := r.body.Text("accession")
	assembly := r.body.Text("assemblyId")

	list, p := []gaReferenceSet{}, newPager(&r.body, 10)
	for i, s := range r.ReferenceSets {
		wanted := matches(md5, s.MD5) && matches(accession, s.Accessions...) && matches(assembly, s.ID)
		if wanted && p.take(int64(i)) {
			list = append(list, newReferenceSet(s))
		}
	}
	return gaReferenceSetPage{list, p.next}, r.body.Err
}

func getReferenceSet(_ context.Context, r *request) (any, error) {
	for _, s := range r.ReferenceSets {
		if s.ID == r.id {
			return newReferenceSet(s), nil
		}
	}
	return nil, r.notFound("referenceSet")
}

type gaReference struct {
	ID         string   `json:"id"`
	Name       string   `json:"name"`
	Length     int64    `json:"length"`
	MD5        string   `json:"md5checksum"`
	Taxon      int      `json:"ncbiTaxonId"`
	IsPrimary  *string  `json:"isPrimary"`
	IsDerived  string   `json:"isDerived"` // always "true", because Ensembl replaces ambiguity codes with N
	Accessions []string `json:"sourceAccessions"`
	Divergence *float64 `json:"sourceDivergence"`
	SourceURI  string   `json:"sourceURI"`
}

type gaReferencePage struct {
	References []gaReference `json:"references"`
	Next       *int64        `json:"nextPageToken"`
}

func newReference(core *genomedb.Database, assembly string, s *refset.Sequence) gaReference {
	release := fmt.Sprint(core.SoftwareRelease())
	if strings.Contains(assembly, "GRCh37") { // release 75 was the last one on this assembly
		release, assembly = "75", strings.Replace(assembly, ".p13", "", 1)+".75"
	}
	const uri = "https://ftp.ensembl.org/pub/release-%s/fasta/homo_sapiens/dna/Homo_sapiens.%s.dna.chromosome.%s.fa.gz"
	return gaReference{ID: s.MD5, Name: s.Name, Length: s.Length, MD5: s.MD5, Taxon: humanTaxon, IsPrimary: s.IsPrimary,
		IsDerived: "true", Accessions: s.Accessions, SourceURI: fmt.Sprintf(uri, release, assembly, s.Name)}
}

func searchReferences(_ context.Context, r *request) (any, error) {
	core, err := humanDatabase(r.Call, "core")
	if err != nil {
		return nil, err
	}
	r.body.Require("referenceSetId")
	id := r.body.Text("referenceSetId")
	md5 := r.body.Text("md5checksum")
	accession := r.body.Text("accession")

	list, p := []gaReference{}, newPager(&r.body, 50)
	for _, set := range r.ReferenceSets {
		for i, s := range set.Sequences {
			wanted := set.ID == id && matches(md5, s.MD5) && matches(accession, s.Accessions...)
			if wanted && p.take(int64(i)) {
				list = append(list, newReference(core, id, &s))
			}
		}
	}
	return gaReferencePage{list, p.next}, r.body.Err
}

func getReference(_ context.Context, r *request) (any, error) {
	core, err := humanDatabase(r.Call, "core")
	if err != nil {
		return nil, err
	}
	set, s := r.ReferenceSets.Sequence(r.id)
	if s == nil {
		return nil, r.notFound("reference")
	}
	return newReference(core, set.ID, s), nil
}

// servedName returns the name of the reference with a checksum. It rejects a reference of another assembly, whose name
// would select the wrong sequence in the databases.
func servedName(all refset.Sets, core *genomedb.Database, md5 string) (string, error) {
	served := core.MetaFirst("assembly.default")
	for i, set := range all {
		name, _, _ := strings.Cut(set.ID, ".p") // a patch release has the same chromosomes
		isServed := name == served || (set.Name != nil && *set.Name == served)
		if _, s := all[i : i+1].Sequence(md5); s != nil && isServed {
			return s.Name, nil
		}
	}
	return "", ensembl.BadRequest("The reference %q is not in the served assembly %s. Use an ID from "+
		"POST /ga4gh/references/search", md5, served)
}

type gaBases struct {
	Offset   int64  `json:"offset"`
	Sequence string `json:"sequence"`
	Next     *int64 `json:"nextPageToken"` // 1-based
}

func getBases(ctx context.Context, r *request) (any, error) {
	_, s := r.ReferenceSets.Sequence(r.id)
	if s == nil {
		return nil, r.notFound("reference")
	}

	query := ga4ghfields.Reader{Object: map[string]json.RawMessage{}}
	for _, name := range []string{"start", "end", "nextPageToken"} {
		query.Object[name] = ensembl.AppendText(nil, r.Query.Get(name))
	}
	start, end := query.Int("nextPageToken", query.Int("start", 0)+1), query.Int("end", s.Length)

	core, err := r.core(ctx)
	if err != nil {
		return nil, err
	}
	name, err := servedName(r.ReferenceSets, core.DB, r.id)
	if err != nil {
		return nil, err
	}

	at, err := clippedInterval(ctx, core.Assembly, name, start, end)
	if err != nil {
		return nil, err
	}
	if at.Start > at.End {
		query.Fail(`"start" and "nextPageToken" must be less than "end" and the reference's length, %d`, at.On.Length)
	}
	if query.Err != nil {
		return nil, query.Err
	}

	var next *int64
	if at.Length() > basesPerPage {
		at.End, next = at.Start+basesPerPage-1, new(at.Start+basesPerPage)
	}
	bases, err := core.Assembly.Bases(ctx, at)
	return gaBases{at.Start - 1, string(bases), next}, err
}
