package advice

import (
	"cmp"
	"slices"
	"strings"
)

// martKinds are the values of --kinds that give most queries of BioMart their data.
const martKinds = "core,ontology,homologies"

// dropsAdded is part of the advice to load a genome over the present one.
const dropsAdded = ", which drops any added cross-references"

// NoExternalIDs tells how to give the species IDs of other databases, and GO accessions. The names of GO terms come
// from AddDumps("multi", "ontology").
func (d Data) NoExternalIDs() Lack {
	isDownload := d.Download.Accession != "" // it has taken all that its site had
	if d.OnServer || d.Sample || isDownload {
		return d.NoCoreTables().Of("xrefs")
	}

	return No("xrefs", d.Species, d.addFile("cross-references", "--xrefs", "TABLE"))
}

// NoMANEPairs tells how to let the species read HGVS names on MANE's RefSeq transcripts.
func (d Data) NoMANEPairs() Lack {
	if d.OnServer {
		return d.NoExternalIDs()
	}
	return No("xrefs", d.Species, d.addFile("the MANE pairs", "--xrefs", "MANE"))
}

// NoEvidenceCodes tells how to give evidence codes to the species' GO accessions.
func (d Data) NoEvidenceCodes() Lack {
	switch {
	case d.hasOwnFiles():
		return No("xrefs", d.Species, d.addFile("a table whose column source has the codes", "--xrefs", "TABLE"))
	case d.Annotated: // Ensembl's table has them, but not every version loads them
		return d.reloadWith("this version")
	}
	return d.NoCoreTables()
}

// NoCoreTables tells how to give the species what no annotation file has, such as protein domains and bands.
func (d Data) NoCoreTables() Lack {
	if d.OnServer || d.Sample {
		return d.NoDumps(d.Species, "core")
	}

	lead := "Ensembl has none for this species, unless the load of its dump left a table empty. " +
		"Its operator can then replace the genome with the whole dump"
	if d.Annotated {
		lead = "The genome's files have none. " + d.otherAssembly() + " If Ensembl has the species, its operator can " +
			"replace the genome and all its genes with that dump"
	}
	return Lack{Kind: "core", Species: []string{d.Species}, Kinds: []string{"core"}, Replaces: true,
		Remedy: recommend(lead+atSource+dropsAdded, d.loadDumps("core", d.Species))}
}

// otherAssembly returns the warning before advice to replace a genome from annotation files with a dump. Only the dump
// itself tells its assembly.
func (d Data) otherAssembly() string {
	return "Ensembl's dump may have another assembly than the loaded " + cmp.Or(d.Assembly, "one") +
		", with other positions and gene IDs."
}

// NoDescriptions returns the lack of the genes' descriptions.
func (d Data) NoDescriptions() Lack {
	switch {
	case !d.Annotated, d.Sample:
		return d.NoCoreTables()
	case slices.Contains(d.Files, "descriptions"): // the load has read the GFF3 file, which had none
		return d.NoCoreTables()
	}
	return No("core", d.Species, d.addFile("the descriptions", "--descriptions", "DESCRIPTIONS"))
}

// NoDNA tells how to give the species its sequences.
func (d Data) NoDNA() Lack {
	if !d.hasOwnFiles() {
		return d.NoCoreTables()
	}

	d.Files = slices.DeleteFunc(slices.Clone(d.Files), func(role string) bool { return role == "fasta" })
	return d.reloadWith("its sequences", "--fasta", placeholder("FASTA"))
}

// NoHomologies tells how to load the orthologues between the species and another, which has its production name. For
// paralogues, other is the species itself.
func (d Data) NoHomologies(other string) Lack {
	species := slices.Compact([]string{d.Species, other})
	lack := Lack{Kind: "homologies", Species: species}

	switch {
	case d.OnServer:
		return d.NoDumps("multi", "compara")
	case d.Sample:
		lack.Remedy = replaceSample(d.loadDumps(martKinds, species...))
	case d.hasOwnFiles():
		lack.Remedy = recommend("Its operator can load Ensembl's files, or a table with their columns"+atSource,
			command{"load", "--homologies", placeholder("HOMOLOGIES"), "--db", placeholder(dataFolder)})
	default:
		lack.Kinds = []string{"homologies"}
		lack.Remedy = recommend("Its operator can load Ensembl's homologies"+atSource,
			d.loadDumps("homologies", species...))
	}
	return lack
}

// NoHomologiesApart is like NoHomologies for files that would replace loaded ones of another site. It recommends a
// second folder. division is the site of the new files, as in [Data].
func (d Data) NoHomologiesApart(other, division string) Lack {
	if d.OnServer || d.Sample || d.Unpublished || d.hasOwnFiles() {
		return d.NoHomologies(other)
	}

	db := command{"--db", placeholder("DIR/")}

	genes := d.Download.command()
	if !d.Annotated {
		genes = slices.Concat(command{"load"}, d.dumpSource(), command{"--species", d.Species, "--kinds", "core"})
	}

	d.Division = division
	homologies := slices.Concat(command{"load"}, d.dumpSource(),
		command{"--species", d.Species + "," + other, "--kinds", "homologies"})

	remedy := recommend("These files are on another of Ensembl's sites than the loaded ones, and would replace them. "+
		"Its operator can serve them from a second data folder",
		slices.Concat(genes, db), slices.Concat(homologies, db), slices.Concat(command{"serve"}, db))
	return Lack{Kind: "homologies", Species: []string{d.Species, other}, Replaces: true, Remedy: remedy}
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
