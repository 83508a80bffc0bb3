package genomedb

import (
	"regexp"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb/schema/loadlog"
	"mirrornet/pkg/protocol/advice"
)

// Advice describes the data of a species or another owner, for a message that tells how to add to it. If nothing of
// that owner is loaded, it describes the dumps that the addition must fit. r may be nil.
func (r *Registry) Advice(owner string) advice.Data {
	if r == nil {
		return advice.Data{}
	}

	data := r.modelFor(owner).Advice()
	data.Sample = r.Data() == sampleData

	variation, hasVariants := r.Owned(owner, "variation")
	data.FromVCF = hasVariants && len(variation.vcfs) > 0

	_, isLoaded := r.Resolve(owner)
	if !isLoaded && owner == "homo_sapiens" {
		data.Division = ""
	}
	return data
}

// modelFor returns the database whose site and release suit further databases of an owner.
func (r *Registry) modelFor(owner string) *Database {
	if s, ok := r.Resolve(owner); ok {
		return s.Core()
	}
	if d, ok := r.Owned(owner, "compara"); ok && owner != "multi" {
		return d
	}

	// Databases of several species come from the main site if any species does.
	onMainSite := slices.IndexFunc(r.searchOrder, func(s *Species) bool {
		return s.Release == r.Release() && !s.Core().FromAnnotation() && genomesRelease(s.Core().Name) == 0
	})
	switch {
	case onMainSite >= 0:
		return r.searchOrder[onMainSite].Core()
	case len(r.searchOrder) > 0 && !r.searchOrder[0].Core().FromAnnotation():
		return r.searchOrder[0].Core()
	}
	return r.mainDatabase()
}

// sampleData is the sample's value of [DataKey].
const sampleData = "sample"

// divisions are those of Ensembl Genomes, as its site spells them.
var divisions = []string{"bacteria", "fungi", "metazoa", "plants", "protists"}

// Advice is like [Registry.Advice] for the owner of one database.
func (d *Database) Advice() advice.Data {
	data := advice.Data{OnServer: d.OnServer(), Species: d.Owner, Assembly: d.assembly, Release: d.Release(),
		Annotated: d.FromAnnotation(), Sample: d.MetaFirst(DataKey) == sampleData}

	if data.Annotated {
		files, _ := d.Sources() // without them, the advice names only the annotation
		for _, f := range files {
			data.Files = append(data.Files, f.Role)

			if f.Role == "annotation" && f.URL != "" {
				data.Download = d.download(f.URL)
			}
		}
		return data
	}
	if d.Name == "" {
		return data
	}

	_, release, _ := ParseName(d.Name)
	data.Unpublished = release == 0

	if d.Owner == "homo_sapiens" && strings.HasSuffix(d.Name, "_37") {
		data.Assembly = "GRCh37" // only a core database states it
	}

	site := d.site()

	switch {
	case slices.Contains(divisions, site):
		data.Division = site
	case site != loadlog.MainSite && genomesRelease(d.Name) != 0: // without a record, only the dump itself can tell
		stated := strings.TrimPrefix(fold(d.MetaFirst("species.division")), "ensembl")
		known := slices.IndexFunc(divisions, func(name string) bool { return name == stated || name == d.Owner })

		data.Unpublished = known < 0
		if known >= 0 {
			data.Division = divisions[known]
		}
	}
	return data
}

// geneSetInURL matches the provider and the date in the URL of an annotation on Ensembl's site.
var geneSetInURL = regexp.MustCompile(`/([\w-]+/\d{4}_\d\d)/geneset/`)

// download describes the genome whose annotation was fetched from a URL.
func (d *Database) download(annotation string) advice.Download {
	genome := advice.Download{Accession: d.MetaFirst("assembly.accession")}

	if m := geneSetInURL.FindStringSubmatch(annotation); m != nil {
		genome.GeneSet = m[1]
	}

	// A genome gets the site's common name only under the site's name of the species.
	if d.MetaFirst("species.common_name") == "" {
		genome.Species = d.Owner
	}
	return genome
}
