package vep

import (
	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/genomedb/annotation"
)

// reads returns the databases that a prediction reads. A VEP cache of the species' release stands in for those whose
// data it holds.
func (m *module) reads(c ensembl.Call) (r ensembl.Reads) {
	o, _ := readOptions(c) // the handler reports the error
	cache := cacheFor(c, o.collection)
	r.OtherRelease = cache.otherRelease

	if !cache.variants {
		r.Species = append(r.Species, "variation")
	}
	if !cache.regulation {
		r.Species = append(r.Species, "funcgen")
	}
	if !cache.transcripts && o.collection != annotation.Ensembl {
		r.Species = append(r.Species, "otherfeatures")
	}
	return r
}

// cacheContent tells what a VEP cache holds.
type cacheContent struct{ transcripts, variants, regulation, otherRelease bool }

// cacheFor returns the content of the VEP cache that serves a request.
func cacheFor(c ensembl.Call, of annotation.Collection) cacheContent {
	species, ok := c.Genome.Resolve(c.Path["species"])
	if !ok {
		return cacheContent{}
	}

	source, _, _ := c.VEPCache.Source(species.Name, species.Core().MetaFirst("assembly.default"), of, nil)
	if source == nil {
		return cacheContent{}
	}

	info := source.Info()
	if info.Release != species.Core().ReleaseName() {
		return cacheContent{otherRelease: true}
	}
	return cacheContent{transcripts: true, variants: info.Variants, regulation: info.Regulation}
}

// recoderReads returns the databases that the recoder reads. Its notations include those on RefSeq's transcripts.
func recoderReads(ensembl.Call) ensembl.Reads {
	return ensembl.Reads{Species: []string{"variation", "otherfeatures"}}
}
