package advice

import (
	"slices"
	"strings"
)

// martKinds are the values of --kinds that give most queries of BioMart their data.
const martKinds = "core,ontology,homologies"

// dropsAdded is part of the advice to load a genome over the present one.
const dropsAdded = ", which drops any added variants and cross-references"

// AddExternalIDs tells how to give the species IDs of other databases, and GO accessions. The names of GO terms come
// from AddDumps("multi", "ontology").
func (d Data) AddExternalIDs() string {
	isDownload := d.Download.Accession != "" // it has taken all that its site had
	if d.OnServer || d.Sample || isDownload {
		return d.AddCoreTables()
	}

	return d.addFile("cross-references", "--xrefs", "TABLE")
}

// AddEvidenceCodes tells how to give evidence codes to the species' GO accessions.
func (d Data) AddEvidenceCodes() string {
	switch {
	case d.hasOwnFiles():
		return d.addFile("a table whose column source has the codes", "--xrefs", "TABLE")
	case d.Annotated: // Ensembl's table has them, but not every version loads them
		return d.reloadWith("this version")
	}
	return d.AddCoreTables()
}

// AddCoreTables tells how to give the species what no annotation file has, such as protein domains and bands.
func (d Data) AddCoreTables() string {
	if d.OnServer || d.Sample {
		return d.AddDumps(d.Species, "core")
	}

	lead := "Ensembl has none for this species, unless the load of its dump left a table empty. " +
		"Its operator can then replace the genome with the whole dump"
	if d.Annotated {
		lead = "The genome's files have none. If Ensembl has the species, its operator can replace the genome and all " +
			"its genes with Ensembl's dump"
	}
	return recommend(lead+atSource+dropsAdded, d.loadDumps("core", d.Species))
}

// AddDNA tells how to give the species its sequences.
func (d Data) AddDNA() string {
	if !d.hasOwnFiles() {
		return d.AddCoreTables()
	}

	d.Files = slices.DeleteFunc(slices.Clone(d.Files), func(role string) bool { return role == "fasta" })
	return d.reloadWith("its sequences", "--fasta", placeholder("FASTA"))
}

// AddHomologies tells how to load the orthologues between the species and another, which has its production name. For
// paralogues, other is the species itself.
func (d Data) AddHomologies(other string) string {
	species := slices.Compact([]string{d.Species, other})
	db := placeholder(dataFolder)

	switch {
	case d.OnServer:
		return d.AddDumps("multi", "compara")
	case d.Sample:
		return recommend("It serves a made-up sample. Its operator can load and serve real data",
			d.loadDumps(martKinds, species...), command{"serve", "--db", db})
	case d.hasOwnFiles():
		return recommend("Its operator can load Ensembl's files, or a table with their columns"+atSource,
			command{"load", "--homologies", placeholder("HOMOLOGIES"), "--db", db})
	}
	return recommend("Its operator can load Ensembl's homologies"+atSource, d.loadDumps("homologies", species...))
}

// AddHomologiesApart is like AddHomologies for files that would replace loaded ones of another site. It recommends a
// second folder. division is the site of the new files, as in [Data].
func (d Data) AddHomologiesApart(other, division string) string {
	if d.OnServer || d.Sample || d.Unpublished || d.hasOwnFiles() {
		return d.AddHomologies(other)
	}

	db := command{"--db", placeholder("DIR/")}

	genes := d.Download.command()
	if !d.Annotated {
		genes = slices.Concat(command{"load"}, d.dumpSource(), command{"--species", d.Species, "--kinds", "core"})
	}

	d.Division = division
	homologies := slices.Concat(command{"load"}, d.dumpSource(),
		command{"--species", d.Species + "," + other, "--kinds", "homologies"})

	return recommend("These files are on another of Ensembl's sites than the loaded ones, and would replace them. "+
		"Its operator can serve them from a second data folder",
		slices.Concat(genes, db), slices.Concat(homologies, db), slices.Concat(command{"serve"}, db))
}

// AddMartToMirror tells how to give a mirror the local data that BioMart needs.
func AddMartToMirror() string {
	db := placeholder(dataFolder)

	return recommend("The operator can load genes, GO terms and orthologues",
		command{"load", "--from", ensemblSite, "--release", placeholder("RELEASE"), "--species", "human,mouse",
			"--kinds", martKinds, "--skip-tracks", "--db", db},
		command{"serve", "--db", db, "--upstream", placeholder("UPSTREAM")})
}

// hasOwnFiles reports whether the genome is from annotation files that its operator gave.
func (d Data) hasOwnFiles() bool { return d.Annotated && d.Download.Accession == "" }

// loadDumps returns the command that adds some kinds of database to the data.
func (d Data) loadDumps(kinds string, owners ...string) command {
	return slices.Concat(command{"load"}, d.dumpSource(),
		command{"--species", strings.Join(owners, ","), "--kinds", kinds, "--db", placeholder(dataFolder)})
}
