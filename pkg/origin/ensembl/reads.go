package ensembl

// Reads names the databases that a request reads, apart from its species' core database and the one that db_type names.
type Reads struct {
	// Species lists kinds of the species' databases, such as variation.
	Species []string
	// Shared lists kinds of multi-species databases, such as ontology.
	Shared []string
	// FromFiles means that GFF3, FASTA and VCF files hold all that the request reads. Otherwise it needs dumps.
	FromFiles bool
	// OtherRelease means that the handler would read a file of another release than the species', such as a VEP cache.
	OtherRelease bool
	// LackingOptions lists the request's options that the endpoint declares, but has no data for in this species.
	LackingOptions []string
}
