package ensembl

// Data is a kind of data of a species, such as variation or domains. It is also a value of the header Ensembl-Missing.
type Data string

// Uses tells which kinds of data a request needs, apart from the genes of its species and the database that db_type
// names.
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
}

// NameIf adds a kind of data to Named if a condition holds.
func (u *Uses) NameIf(isAsked bool, data Data) {
	if isAsked {
		u.Named = append(u.Named, data)
	}
}

// Naming returns [Endpoint.Uses] for an endpoint whose requests all ask for the same data.
func Naming(data ...Data) func(Call) Uses {
	return func(Call) Uses { return Uses{Named: data} }
}
