package advice

// AddChain tells how to load the mapping from another assembly onto the species' own.
func (d Data) AddChain(from string) string {
	hasFolder := !d.Sample && !d.OnServer

	switch {
	case hasFolder:
		lead := "Its operator can add a chain file CHAIN that leads from " + from + " to " + d.Assembly + atSource
		return recommend(lead,
			command{"load", "--chain", from + "=CHAIN", "--species", d.Species, "--db", placeholder(dataFolder)})
	case from == "GRCh37":
		return ServeGRCh37()
	}
	return cannotAdd + ": only a loaded data folder takes chain files"
}
