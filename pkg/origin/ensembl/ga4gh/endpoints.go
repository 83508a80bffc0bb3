package ga4gh

import (
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/apispec"
)

var (
	startParam      = integer("start", "Start of the region, 0-based and inclusive")
	endParam        = integer("end", "End of the region, 0-based and exclusive")
	referenceParam  = text("referenceName", "Chromosome or other sequence name")
	variantSetParam = required(text("variantSetId", "Variant set ID"))
	md5Param        = text("md5checksum", "Filter by MD5 checksum")
	accessionParam  = text("accession", "Filter by versioned accession")
)

var collectionEndpoints = []declaration{
	{
		id: "gadataset", path: "datasets/search", summary: "List datasets", example: `{"pageSize": 3}`,
		pageSize: 100, need: needCollections, handle: searchDatasets, response: gaDatasetPage{},
	}, {
		id: "gadataset_id", path: "datasets/{id}", summary: "Get a dataset", params: pathID("Dataset ID"),
		example: databaseID, need: needCollections, handle: getDataset, response: gaDataset{},
	}, {
		id: "gavariantset", path: "variantsets/search", summary: "List the variant sets of a dataset",
		params:    []apispec.Param{required(text("datasetId", "Dataset ID; an empty string selects all datasets"))},
		example:   `{"datasetId": "f198c4f9aa74035f615fbc7c3fc9a02e"}`,
		elsewhere: `{"datasetId": "e06d8b736a50aaf1460f7640dce12012"}`,
		pageSize:  10, need: needCollections, handle: searchVariantSets, response: gaVariantSetPage{},
	}, {
		id: "gavariantset_id", path: "variantsets/{id}", summary: "Get a variant set", params: pathID("Variant set ID"),
		example: "1", need: needCollections, handle: getVariantSet, response: gaVariantSet{},
	}, {
		id: "gacallSet", path: "callsets/search", summary: "List the call sets (samples) of a variant set",
		params:   []apispec.Param{variantSetParam, text("name", "Filter by a part of the sample name")},
		example:  `{"variantSetId": "1", "pageSize": 2}`,
		pageSize: 10, need: needCollections, handle: searchCallSets, response: gaCallSetPage{},
	}, {
		id: "gacallset_id", path: "callsets/{id}", summary: "Get a call set (sample)",
		params: pathID("Call set ID as variantSetId:sample"), example: "1:S001", elsewhere: "1:HG00097",
		need: needCollections, handle: getCallSet, response: gaCallSet{},
	}, {
		id: "gavariants", path: "variants/search", summary: "List variants and genotype calls in a region",
		params: []apispec.Param{variantSetParam, required(referenceParam), required(startParam), required(endParam),
			textList("callSetIds", "Return only the calls of these call sets"), text("variantName", "Filter by name")},
		example: `{"variantSetId": "1", "referenceName": "7", "start": 40000, "end": 200000, ` +
			`"callSetIds": ["1:S001", "1:S002"], "pageSize": 2}`,
		elsewhere: `{"variantSetId": "1", "referenceName": "22", "start": 16050000, "end": 17200000, ` +
			`"callSetIds": ["1:HG00097"], "pageSize": 2}`,
		pageSize: 10, need: needCollections, handle: searchVariants, response: gaVariantPage{},
	},
}

var databaseEndpoints = []declaration{
	{
		id: "gavariant_id", path: "variants/{id}", summary: "Get a variant and its genotype calls",
		params:  pathID("Variant ID as variantSetId:name, or an HGVS notation"),
		example: "1:rs56116432", elsewhere: "1:rs2299222",
		need: needVariation, data: knownVariants, handle: getVariant, response: ensembl.Either{gaVariant{}, gaUncalledVariant{}},
	}, {
		id: "gavariantannotations", path: "variantannotations/search",
		summary: "List the transcript effects of known variants in a region",
		params: []apispec.Param{required(text("variantAnnotationSetId", "Annotation set ID, or Ensembl")),
			referenceParam, text("referenceId", "Reference ID, instead of referenceName"), required(startParam),
			required(endParam),
			textList("effects", `Consequence terms that a variant must all have, as names or as {"term": name}`)},
		example:   `{"variantAnnotationSetId": "Ensembl", "referenceName": "7", "start": 0, "end": 60000, "pageSize": 2}`,
		elsewhere: `{"variantAnnotationSetId": "Ensembl", "referenceName": "X", "start": 215790, "end": 215820}`,
		pageSize:  50, need: needVariation, data: knownVariants, handle: searchAnnotations, response: gaAnnotationPage{},
	}, {
		id: "VariantAnnotationSet", path: "variantannotationsets/search", summary: "List variant annotation sets",
		params: []apispec.Param{variantSetParam}, example: `{"variantSetId": "Ensembl"}`,
		pageSize: 10, need: needVariation, data: knownVariants, handle: searchAnnotationSets, response: gaAnnotationSetPage{},
	}, {
		id: "VariantAnnotationSet_id", path: "variantannotationsets/{id}", summary: "Get a variant annotation set",
		params: pathID("Annotation set ID, or Ensembl"), example: databaseID,
		need: needVariation, data: knownVariants, handle: getAnnotationSet, response: ensembl.Either{gaAnnotationSet{}, gaAnnotationSets{}},
	}, {
		id: "gafeatureset", path: "featuresets/search", summary: "List the feature sets of a dataset",
		params: []apispec.Param{required(text("datasetId", "Dataset ID"))}, example: `{"datasetId": "Ensembl"}`,
		pageSize: 10, need: needCore, handle: searchFeatureSets, response: gaFeatureSetPage{},
	}, {
		id: "gafeatureset_id", path: "featuresets/{id}", summary: "Get a feature set",
		params: pathID("Feature set ID, or Ensembl"), example: databaseID,
		need: needCore, handle: getFeatureSet, response: gaFeatureSet{},
	}, {
		id: "features_post", path: "features/search",
		summary: "List the genes and transcripts in a region, or the children of a feature",
		params: []apispec.Param{text("featureSetId", "Feature set ID, or Ensembl; required without parentId"),
			text("parentId", "Versioned gene or transcript ID; its children are returned regardless of the region"),
			required(referenceParam), required(startParam), required(endParam),
			textList("featureTypes", "Filter by type: gene, transcript, exon, cds or protein")},
		example:   `{"featureSetId": "Ensembl", "referenceName": "7", "start": 40000, "end": 200000, "pageSize": 2}`,
		elsewhere: `{"featureSetId": "Ensembl", "referenceName": "6", "start": 1080164, "end": 1090164}`,
		pageSize:  featuresPerPage, need: needCore, handle: searchFeatures, response: ensembl.Either{gaFeaturePage{}, ""},
	}, {
		id: "features_id", path: "features/{id}", summary: "Get a gene, transcript, exon or protein",
		params:  pathID("Stable ID with its version"),
		example: "ENSG00000157764.14", elsewhere: "ENSG00000176515.1",
		need: needCore, handle: getFeature, response: ensembl.Either{gaFeature{}, gaNoFeature{}},
	},
}

// The checksums of the sample genome's chromosome 7 and of GRCh37's chromosome 6.
const sampleReference, grch37Reference = "69ea6fbe332639a64a637b50ad15e13a", "1d3a93a248d92a729ee764823acbbc6b"

var referenceEndpoints = []declaration{
	{
		id: "referenceSets", path: "referencesets/search", summary: "List reference sets (assemblies)",
		params:   []apispec.Param{accessionParam, md5Param, text("assemblyId", "Filter by assembly name")},
		example:  `{"pageSize": 3}`,
		pageSize: 10, need: needReferences, handle: searchReferenceSets, response: gaReferenceSetPage{},
	}, {
		id: "referenceSets_id", path: "referencesets/{id}", summary: "Get a reference set (assembly)",
		params: pathID("Reference set ID"), example: "GRCh38", elsewhere: "GRCh37.p13",
		need: needReferences, handle: getReferenceSet, response: gaReferenceSet{},
	}, {
		id: "references", path: "references/search", summary: "List the sequences of a reference set",
		params:  []apispec.Param{required(text("referenceSetId", "Reference set ID")), accessionParam, md5Param},
		example: `{"referenceSetId": "GRCh38"}`, elsewhere: `{"referenceSetId": "GRCh37.p13", "pageSize": 2}`,
		pageSize: 50, need: needReferences, handle: searchReferences, response: gaReferencePage{},
	}, {
		id: "references_id", path: "references/{id}", summary: "Get a reference sequence's name, length and accessions",
		params: pathID("MD5 checksum of the sequence"), example: sampleReference, elsewhere: grch37Reference,
		need: needReferences, handle: getReference, response: gaReference{},
	}, {
		id: "references_bases", path: "references/{id}/bases", summary: "Get the bases of a reference sequence",
		params: append(pathID("MD5 checksum of the sequence"), inQuery(startParam), inQuery(endParam),
			inQuery(integer("nextPageToken", "The nextPageToken of the previous page; a page has 1,001 bases"))),
		example: sampleReference, elsewhere: grch37Reference,
		need: needReferences, handle: getBases, response: gaBases{},
	},
}
