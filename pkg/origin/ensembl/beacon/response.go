package beacon

type beaconResponse struct {
	Meta     beaconQueryMeta  `json:"meta"`
	Error    *beaconError     `json:"error,omitempty"`
	Summary  beaconSummary    `json:"responseSummary"`
	Response beaconResultSets `json:"response"`
}

type beaconQueryMeta struct {
	beaconMeta
	Include string        `json:"includeResultsetResponses"`
	Request beaconRequest `json:"receivedRequestSummary"`
}

type beaconRequest struct {
	APIVersion  string         `json:"apiVersion"`
	Schemas     []beaconSchema `json:"requestedSchemas"`
	Granularity string         `json:"requestedGranularity"`
	Pagination  map[string]int `json:"pagination"`
	Include     string         `json:"includeResultsetResponses"`
	Datasets    []string       `json:"datasetIds,omitzero"`
}

func newResponse(assembly string, p parameters) *beaconResponse {
	meta := newMeta(assembly, "genomicVariant")
	request := beaconRequest{APIVersion: apiVersion, Schemas: meta.Schemas, Granularity: "record",
		Pagination: map[string]int{"limit": 0, "skip": 0}, Include: "HIT"}
	if include, ok := p["includeResultsetResponses"]; ok {
		request.Include = include
	}
	if p.has("datasetIds") {
		request.Datasets = p.datasets()
	}
	return &beaconResponse{Meta: beaconQueryMeta{meta, request.Include, request}}
}

type beaconError struct {
	Code    any    `json:"errorCode"` // 400 for a wrong assembly and otherwise "400", as on the Perl server
	Message string `json:"errorMessage"`
}

type beaconSummary struct {
	Exists *bool `json:"exists"`
	Total  int   `json:"numTotalResults"` // counts result sets, not variants
}

type beaconResultSets struct {
	Sets *[]beaconResultSet `json:"resultSets"`
}

type beaconResultSet struct {
	ID      *string                 `json:"id"` // null for a variant set without a short name
	Type    string                  `json:"setType"`
	Exists  bool                    `json:"exists"`
	Count   *int                    `json:"resultsCount"`
	Results *[]*beaconVariant       `json:"results"`
	URLs    []string                `json:"externalUrl,omitempty"`
	Info    map[string]beaconCounts `json:"info"`
}

type beaconCounts struct {
	Calls   *int `json:"callCount"`
	Samples *int `json:"sampleCount"`
}

type beaconVariant struct {
	Name        string            `json:"variantInternalId"`
	Variation   beaconVariation   `json:"variation"`
	Identifiers []string          `json:"identifiers,omitempty"`
	Molecular   beaconMolecular   `json:"MolecularAttributes,omitzero"`
	Clinical    beaconClinical    `json:"variantLevelData,omitzero"`
	Populations beaconPopulations `json:"FrequencyInPopulations,omitzero"`
}

type beaconVariation struct {
	Type         string         `json:"variantType"`
	Reference    string         `json:"referenceBases,omitempty"`
	Alternatives string         `json:"alternateBases,omitempty"`
	Location     beaconLocation `json:"location"`
}

type beaconLocation struct {
	Type     string         `json:"type"`
	Sequence string         `json:"sequence_id"`
	Interval beaconInterval `json:"interval"`
}

type beaconInterval struct {
	Type  string       `json:"type"`
	Start beaconNumber `json:"start"`
	End   beaconNumber `json:"end"`
}

type beaconNumber struct {
	Type  string `json:"type"`
	Value int64  `json:"value"`
}

type beaconMolecular struct {
	Genes   []string     `json:"geneIds,omitempty"`
	Effects []beaconTerm `json:"molecularEffects,omitempty"`
}

type beaconTerm struct {
	ID    string `json:"id"`
	Label string `json:"label"`
}

type beaconClinical struct {
	Conditions  []beaconCondition  `json:"clinicalInterpretations,omitempty"`
	Predictions []beaconPrediction `json:"pathogenicityPredictions,omitempty"`
}

type beaconCondition struct {
	ID     string     `json:"conditionId"`
	Effect beaconTerm `json:"effect"`
}

type beaconPrediction struct {
	Tool  map[string]string `json:"annotatedWith"`
	Phred *float64          `json:"cadd_phred,omitempty"`
	Raw   *float64          `json:"cadd_raw,omitempty"`
}

type beaconPopulations struct {
	Frequencies []beaconFrequency `json:"frequencies"`
}

type beaconFrequency struct {
	Population string `json:"population"`
	Frequency  any    `json:"alleleFrequency"`
}
