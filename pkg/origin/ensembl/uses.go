package ensembl

import "context"

// Data is a kind of data of a species, such as variation or domains. It is also a value of the header Ensembl-Missing.
type Data string

// Uses tells which kinds of data a request needs, apart from the genes of its species and the database that db_type
// names. From and the fields after it take effect through [NewModule].
type Uses struct {
	// Named is what the request asks for. It is refused if any of that is not loaded.
	Named []Data
	// Optional is what an option asks for that only adds a field. If it is not loaded, a header says so, and only a
	// request with strict=1 is refused.
	Optional []Data
	// Added is what the response has without being asked. If it is not loaded, only a header says so.
	Added []Data
	// OwnTable means that the request asks for a table of this server, which an upstream server may lack.
	OwnTable bool

	// From tells what must be loaded for a complete response. With less, an origin asks its upstream server.
	From Source
	// Consulted is further data that the handler may read. Its lack only makes an origin ask its upstream server,
	// or name the groups of tables that an incomplete core database lacks for it.
	Consulted []Data
	// OtherRelease means that the handler would read a file of another release than the species', such as a VEP cache.
	OtherRelease bool

	// Essential is the data without whose database the catalogue omits the endpoint.
	Essential Data
	// Check, if set, returns an [*Error] if the origin lacks tables or files. The catalogue then omits the endpoint,
	// and [Endpoint.Handle] returns that error.
	Check func(context.Context, Call) error
	// ServerFiles means that cached responses end when [Call.VariantFiles] or [Call.ReferenceSets] change.
	ServerFiles bool
}

// Source tells where the data of a complete response comes from.
type Source int

// The sources. With the last two, a handler that omits an unknown ID must report it to [genomedb.Trace.Miss].
const (
	AllSpecies Source = iota // the databases of any species
	Dumps                    // the dumps of the request's species, and the multi-species databases that it uses
	Files                    // those dumps, or the species' GFF3, FASTA and VCF files
)

// Always returns u. The method value suits [Endpoint.Uses] if the parameters do not matter.
func (u Uses) Always(Call) Uses { return u }

// Requiring returns the Uses of an endpoint that has no answer without a kind of data.
func Requiring(data Data, from Source) Uses {
	return Uses{Named: []Data{data}, Essential: data, From: from}
}

// NameIf adds a kind of data to Named if a condition holds.
func (u *Uses) NameIf(isAsked bool, data Data) {
	if isAsked {
		u.Named = append(u.Named, data)
	}
}

// Naming returns [Endpoint.Uses] for an endpoint whose requests all ask for the same data.
func Naming(data ...Data) func(Call) Uses { return Uses{Named: data}.Always }
