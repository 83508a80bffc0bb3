package advice

// chainFolder has a folder of chain files for each species that has changed its assembly.
const chainFolder = "https://ftp.ensembl.org/pub/assembly_mapping/"

// AddChain tells how to load the mapping from another assembly onto the species' own.
func (d Data) AddChain(from string) string {
	hasFolder := !d.Sample && !d.OnServer

	switch {
	case hasFolder:
		lead := "Its operator can get a chain file CHAIN that leads from " + from + " to " + d.Assembly + " at " +
			chainFolder + " or from UCSC, and add it" + atSource
		return recommend(lead,
			command{"load", "--chain", from + "=CHAIN", "--species", d.Species, "--db", placeholder(dataFolder)})
	case from == "GRCh37":
		return ServeGRCh37()
	}
	return cannotAdd + ": only a loaded data folder takes chain files"
}
