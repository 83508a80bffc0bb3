package advice

import (
	"strconv"
	"strings"

	"mirrornet/pkg/util/shellquote"
)

// Fill tells how to make the data folder or file db.
func Fill(db string) string { return fill(command{"--db", db}) }

// FillForAnnotate is like [Fill], but leaves out the tracks, which origin annotate never reads.
func FillForAnnotate(db string) string { return fill(command{"--skip-tracks", "--db", db}) }

func fill(flags command) string {
	load := append(command{"load"}, Data{}.dumpSource()...)
	load = append(load, "--species", placeholder("SPECIES"), "--kinds", "core")
	return recommend("check the path, or download a species from Ensembl", append(load, flags...))
}

// Convert tells how to make a data folder from a single file.
func Convert(file string) string {
	if strings.HasPrefix(file, "-") {
		file = "./" + file
	}
	return recommend("convert this file to a data folder", command{"data", "convert", file, "--db", placeholder("DIR/")})
}

// List tells how to see the databases of the data folder db.
func List(db string) string {
	return recommend("list the loaded databases", command{"data", "list", "--db", db})
}

// History tells how to see the releases that the data folder db keeps.
func History(db string) string {
	return recommend("list the kept releases", command{"data", "history", "--db", db})
}

// RetireArchive tells how to remove an archive of the data folder db.
func RetireArchive(db, name string) string {
	return recommend("retire the archive", command{"data", "remove", "--archive", name, "--db", db})
}

// Verify tells how to find the damaged files of the data folder db, which is empty if the caller does not know it.
func Verify(db string) string {
	verify := command{"data", "verify", "--db", db}
	if db == "" {
		verify[3] = placeholder(dataFolder)
	}
	return recommend("list the damaged files", verify)
}

// VariantFile is a VCF file that was loaded for a species.
type VariantFile struct {
	Species, Name, Path string
	IsOwned             bool   // it belongs to the data folder, so Path is not the user's
	Sign                string // a clause that tells how it reveals samples, or ""
}

// DropSamples tells how to make the data folder db hold copies of some files, which lack their samples.
func DropSamples(files []VariantFile, db string) string {
	var loads []command
	for i, f := range files {
		if i == 0 || f.Species != files[i-1].Species {
			loads = append(loads, command{"load", "--species", f.Species, "--db", db, "--variants"})
		}
		loads[len(loads)-1] = append(loads[len(loads)-1], f.Path)
	}
	return recommend("load the variants again, which copies them without header and samples", loads...)
}

// RemoveVariantFiles tells how to remove the variants of some loaded VCF files from db.
func RemoveVariantFiles(species, db string, names ...string) string {
	return recommend("remove its variants", removeVariantFiles(species, db, names))
}

// RemoveVariantFileByPath is like [RemoveVariantFiles], with a further file whose name other loaded files share.
func RemoveVariantFileByPath(species, db string, names ...string) string {
	remove := append(removeVariantFiles(species, db, names), "--variants", placeholder("LOADED"))
	return recommend("remove it by its path, because loaded files share its name", remove)
}

func removeVariantFiles(species, db string, names []string) command {
	remove := command{"data", "remove", "--species", species, "--db", db}
	for _, name := range names {
		remove = append(remove, "--variants", name)
	}
	return remove
}

// SearchGenomes tells how to search a site's genomes for a query, which may be empty. So is site for Ensembl's.
func SearchGenomes(site, query string) string {
	search := command{"genomes"}
	if site != "" {
		search = append(search, "--site", site)
	}

	switch {
	case query == "":
		search = append(search, placeholder("WORD"))
	case strings.HasPrefix(query, "-"):
		search = append(search, "--", query)
	default:
		search = append(search, query)
	}
	return recommend("search the site's genomes", search)
}

// Genome is a genome whose files are in the current folder.
type Genome struct {
	Annotation        string
	FASTAStem         string // the start of the name of Ensembl's FASTA file
	Species, Assembly string
	Release           int // 0 if it is unknown
}

// LoadFiles returns the command that loads a genome's files into db.
func LoadFiles(g Genome, db string) string {
	fasta := pattern(shellquote.Word(g.FASTAStem) + "*.dna.toplevel.fa.gz")
	load := command{"load", "--annotation", g.Annotation, "--fasta", fasta, "--species", g.Species,
		"--assembly", g.Assembly}
	if g.Release != 0 {
		load = append(load, "--release", strconv.Itoa(g.Release))
	}
	return append(load, "--db", db).String()
}

// LoadAccession returns the command that downloads a genome from Ensembl's site and loads it into db.
func LoadAccession(accession, species, db string) string {
	return append(Download{Accession: accession, Species: species}.command(), "--db", db).String()
}

// ServeStored tells how to serve one release of the mirror's cache folder dir.
func ServeStored(dir, release string) string {
	return recommend("to serve release "+release+" from the folder",
		command{"serve", "--offline", "--cache-dir", dir, "--release", release})
}

// ForAnnotate adapts a message of the API to origin annotate, whose --db is db. A flag that origin serve would need
// is one of the user's own command there.
func ForAnnotate(message, db string) string {
	text, serve, isServe := strings.Cut(message, ": origin serve ")
	words := strings.Fields(serve)
	if isServe && len(words) >= 2 {
		flag, value := words[len(words)-2], words[len(words)-1]
		lead, _, _ := strings.Cut(text, ", where ")
		return lead + ": add " + flag + " " + value + " to this command, where " + explain(placeholder(value))
	}

	folder := explain(dataFolder)
	return strings.NewReplacer(
		", where "+folder+":", ":",
		" and "+folder+":", ":",
		"--db "+dataFolder, "--db "+shellquote.Word(db),
	).Replace(message)
}
