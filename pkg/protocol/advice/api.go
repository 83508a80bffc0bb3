package advice

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
)

const (
	ensemblSite   = "https://ftp.ensembl.org/pub/"
	grch37Site    = ensemblSite + "grch37/"
	genomesSite   = "https://ftp.ebi.ac.uk/pub/ensemblorganisms/"
	divisionsSite = "https://ftp.ebi.ac.uk/ensemblgenomes/pub/"

	lastDumps       = 116 // the last release that has dumps
	lastGRCh37Dumps = 75  // later releases of GRCh37 have a site of their own
)

// atSource is part of all advice to load, because a replica gives the same responses as its source.
const atSource = " (for a replica, at its source)"

// cannotAdd begins the advice for data that no command can load.
const cannotAdd = "This cannot be added"

// Data describes the loaded data to which an operator would add something. The zero value is an empty data folder.
type Data struct {
	Sample   bool // the made-up genome
	OnServer bool // on a database server

	Species  string // the production name, if the data is that of a loaded species
	Assembly string
	Release  int  // 0 if it has no number
	FromVCF  bool // the species has its variants from VCF files

	Annotated bool     // from annotation files, and not from dumps
	Files     []string // the roles of those files, such as fasta
	Download  Download // set if the load has fetched those files

	Division    string // of Ensembl Genomes, such as plants; empty for the dumps on Ensembl's main site
	Unpublished bool   // dumps whose name does not tell where Ensembl has them
}

// Download selects a genome on Ensembl's site.
type Download struct {
	Accession string
	GeneSet   string // PROVIDER/DATE
	Species   string // empty for the name that the site gives
}

func (d Download) command() command {
	load := command{"load", "--genome", d.Accession}
	if d.GeneSet != "" {
		load = append(load, "--gene-set", d.GeneSet)
	}
	if d.Species != "" {
		load = append(load, "--species", d.Species)
	}
	return append(load, "--site", genomesSite)
}

// AddDumps tells how to load a database from its dump. owner is a species, or multi or a division for a database of
// several species.
func (d Data) AddDumps(owner, kind string) string { return d.NoDumps(owner, kind).Remedy }

// NoDumps returns the lack whose remedy is [Data.AddDumps].
func (d Data) NoDumps(owner, kind string) Lack {
	isShared := kind == "compara" || kind == "ontology"

	switch {
	case d.OnServer:
		return No(kind, owner, "Its operator can import the dump into the database server, and restart the origin")
	case d.Annotated && !isShared && owner == d.Species:
		return Lack{Kind: kind, Species: []string{owner}, Unloadable: true,
			Remedy: cannotAdd + ": it comes from Ensembl's dumps, which do not fit a genome from an annotation file"}
	}

	// The other databases of a species need its core database.
	kinds := kind
	lacksCore := d.Sample || owner != d.Species
	if lacksCore && !isShared && kind != "core" {
		kinds = "core," + kind
	}

	switch {
	case kind == "ontology": // all divisions share that of the main site
		d.Division, d.Assembly = "", ""
	case kind == "compara" && owner == "multi":
		owner = cmp.Or(d.Division, owner)
	}

	load := d.loadDumps(kinds, owner)
	lack := Lack{Kind: kind, Species: []string{owner}, Kinds: strings.Split(kinds, ",")}

	switch {
	case d.Sample:
		return No(kind, owner, replaceSample(load))
	case d.Annotated && kind == "compara":
		lack.Remedy = recommend("Its operator can load Ensembl's, which knows only Ensembl's genes"+atSource, load)
	case owner == d.Species && kind == "core":
		lack.Replaces = true
		lack.Remedy = recommend("Its operator can load the dump again"+atSource+dropsAdded, load)
	case owner == d.Species && kind == "variation" && d.FromVCF:
		lack.Replaces = true
		lack.Remedy = recommend("Its operator can replace the variants of its VCF files with the dump"+atSource,
			removeVariants(owner, ""), load)
	default:
		lack.Remedy = recommend("Its operator can load the dump"+atSource, load)
	}
	return lack
}

// AddSource tells how to give data to an origin that has none.
func AddSource() string {
	db := placeholder(dataFolder)

	return recommend("Its operator can start it with --db, --dsn or --upstream, or with --sample for a made-up genome. "+
		"This loads and serves a species of Ensembl",
		command{"load", "--from", ensemblSite, "--release", placeholder("NUMBER"), "--species", placeholder("SPECIES"),
			"--kinds", "core", "--db", db},
		command{"serve", "--db", db})
}

func replaceSample(load command) string {
	return recommend("It serves a made-up sample. Its operator can load and serve real data", load,
		command{"serve", "--db", placeholder(dataFolder)})
}

// dumpSource returns the flags that select the dumps which fit the data.
func (d Data) dumpSource() command {
	release := cmp.Or(d.Release, lastDumps)
	if d.Annotated {
		release = min(release, lastDumps)
	}

	site := ensemblSite
	switch {
	case d.Unpublished || release > lastDumps:
		return command{"--from", placeholder("DUMPS")}
	case d.Division != "":
		site = divisionsSite + d.Division + "/"
	case d.Assembly == "GRCh37" && release > lastGRCh37Dumps:
		site = grch37Site
	}
	return command{"--from", site, "--release", strconv.Itoa(release)}
}

// NoVariants tells how to load the known variants of a species.
func (d Data) NoVariants(species string) Lack {
	lack := d.NoDumps(species, "variation")
	isLoaded := species == d.Species

	switch {
	case isLoaded && d.Annotated:
		lack = No("variation", species, d.addFile("known variants", "--variants", "VCF"))
		lack.TakesVCF = true
	case isLoaded && !d.Sample && !d.OnServer:
		lack.TakesVCF = true
		lack.Remedy = recommend("Its operator can add VCF files with --variants, or load the dump"+atSource,
			d.loadDumps("variation", species))
	}
	return lack
}

// RemoveVariants tells how to remove the variants of a species from the data folder db, which is empty if it is private.
func RemoveVariants(species, db string) string {
	return recommend("remove all variants of the species", removeVariants(species, db))
}

func removeVariants(species, db string) command {
	remove := command{"data", "remove", species, "--kinds", "variation", "--db", db}
	if db == "" {
		remove[len(remove)-1] = placeholder(dataFolder)
	}
	return remove
}

// RenewVariantFile tells what to do about a VCF file that is missing or changed.
func RenewVariantFile(species string) string {
	return recommend("The operator of this server can restore the file, or load it again"+atSource,
		loadFile("--variants", placeholder("VCF"), species))
}

// addFile recommends to add a file to a loaded species.
func (d Data) addFile(what, flag string, file placeholder) string {
	return recommend("Its operator can add "+what+atSource, loadFile(flag, file, d.Species))
}

func loadFile(flag string, file placeholder, species string) command {
	return command{"load", flag, file, "--species", species, "--db", placeholder(dataFolder)}
}

// reloadWith recommends to repeat the load of an annotated genome with further flags.
func (d Data) reloadWith(what string, flags ...any) Lack {
	load := d.Download.command()

	if d.Download.Accession == "" {
		load = command{"load", "--annotation", placeholder("ANNOTATION")}
		for _, role := range []string{"fasta", "proteins", "descriptions", "xrefs"} {
			if slices.Contains(d.Files, role) {
				load = append(load, "--"+role, placeholder(strings.ToUpper(role)))
			}
		}
		load = append(load, "--species", d.Species)
	}

	load = append(load, "--assembly", d.Assembly)
	if d.Release != 0 {
		load = append(load, "--release", strconv.Itoa(d.Release))
	}
	load = slices.Concat(load, flags, command{"--db", placeholder(dataFolder)})

	lead := "Its operator can repeat the genome's load with " + what + " and any other flags that it had" + atSource +
		", which replaces the genome and drops the cross-references that the command does not name"
	return Lack{Kind: "core", Species: []string{d.Species}, Replaces: true, Remedy: recommend(lead, load)}
}

// AddRefSeq tells how to give /vep the RefSeq transcripts of the species.
func (d Data) AddRefSeq() string {
	if d.Annotated {
		return d.serveWith("A genome from an annotation file has one set of genes, so RefSeq's GFF3 must be loaded as "+
			"another species. Or the operator can serve a RefSeq cache", "--vep-cache", "CACHE")
	}
	return d.AddDumps(d.Species, "otherfeatures")
}

// AddVEPCache tells how to serve a further VEP cache.
func (d Data) AddVEPCache() string {
	return d.serveWith("Its operator can put one beside the others", "--vep-cache", "CACHE")
}

// AddScores tells how to serve tables of scores.
func (d Data) AddScores() string {
	return d.serveWith("Its operator can add a table", "--scores", "SCORES")
}

// AddGenotypes tells how to serve VCF files of genotypes.
func (d Data) AddGenotypes() string {
	return d.serveWith("Its operator can add them", "--variant-files", "GENOTYPES")
}

// AddReferenceSets tells how to serve the reference sets of GA4GH.
func (d Data) AddReferenceSets() string {
	return d.serveWith("Its operator can add them", "--ga4gh-references", "REFERENCES")
}

// serveWith recommends to serve the same data with a further flag.
func (d Data) serveWith(lead, flag string, value placeholder) string {
	serve := command{"serve"}

	switch {
	case d.OnServer:
		serve = append(serve, "--dsn", placeholder("DSN"), "--release", strconv.Itoa(d.Release))
	case d.Sample:
		serve = append(serve, "--sample")
	default:
		serve = append(serve, "--db", placeholder(dataFolder))
	}
	return recommend(lead, append(serve, flag, value))
}

// AddToMirror tells how to give a mirror local data of a species.
func AddToMirror(species string) string {
	db := placeholder(dataFolder)

	// A mirror also leaves a loaded genome unused, if that does not fit its upstream server.
	return recommend("The operator can load the species, which replaces any loaded genome of it, even one of another "+
		"assembly",
		command{"load", "--from", ensemblSite, "--release", placeholder("RELEASE"), "--species", species,
			"--kinds", "core", "--db", db},
		command{"serve", "--db", db, "--upstream", placeholder("UPSTREAM")})
}

// Prefetch tells how to store responses for an offline mirror.
func Prefetch() string {
	return recommend("Its operator can store more", command{"prefetch", "--upstream", placeholder("UPSTREAM"),
		"--cache-dir", placeholder("mirror/"), placeholder("LIST")})
}
