package vcfstore

import (
	"cmp"
	"regexp"
	"strings"

	"mirrornet/pkg/genome/reader/vcffreq"
)

// Project tells whose samples the field AF of a file describes. Its values are stored.
type Project string

// The projects. Any file that is not plainly a project's own is a Cohort.
const (
	Cohort          Project = "cohort"
	ThousandGenomes Project = "1000genomes"
	GnomADExomes    Project = "gnomad_exomes"
	GnomADGenomes   Project = "gnomad_genomes"
)

// Describe names the samples for the report of a load.
func (p Project) Describe() string {
	switch p {
	case ThousandGenomes:
		return "the 1000 Genomes Project"
	case GnomADExomes:
		return "gnomAD's exomes"
	case GnomADGenomes:
		return "gnomAD's genomes"
	}
	return "the file's own cohort"
}

// Clues collects what a header says about its project. The names of INFO fields do not suffice, because programs copy
// such fields into the files of cohorts.
type Clues struct {
	thousandGenomes bool
	gnomAD          bool
	hasAmish        bool // only gnomAD's genomes have that group
	hasSamples      bool

	earlyInsertions bool
	realigned       bool
	clinVar         bool
	date            string
	dbSNP           string
}

var dbSNPBuild = regexp.MustCompile(`^##dbsnp_build_id=(\d+)$`)

// Add reads a line of the header.
func (c *Clues) Add(line string) {
	line = strings.ToLower(line)

	switch {
	case strings.HasPrefix(line, "##source=1000genomes"), strings.HasPrefix(line, "##source=igsrpipeline"):
		c.thousandGenomes = true
	case hasEarlyInsertions(line):
		c.earlyInsertions = true
	case strings.HasPrefix(line, "##bcftools_normcommand="):
		c.realigned = c.realigned || strings.Contains(line, " -f") || strings.Contains(line, " --fasta")
	case strings.HasPrefix(line, "##source=clinvar"):
		c.clinVar = true
	case dbSNPBuild.MatchString(line):
		c.dbSNP = dbSNPBuild.FindStringSubmatch(line)[1]
	case strings.HasPrefix(line, "##filedate="):
		c.date = strings.TrimPrefix(line, "##filedate=")
	case strings.HasPrefix(line, "##contig=") && strings.Contains(line, "assembly=gnomad"):
		c.gnomAD = true
	case strings.HasPrefix(line, "##info=<id=af_ami,"):
		c.hasAmish = true
	case strings.HasPrefix(line, "#chrom"):
		c.hasSamples = len(strings.Fields(line)) > 9
	}
}

// Project returns the project of the file, which has a base name.
// 1000 Genomes is known by ##source or Ensembl's file name. gnomAD's has no samples, and a name like gnomad.exomes.
func (c *Clues) Project(name string) Project {
	name = strings.ToLower(name)
	isGnomAD := (c.gnomAD || strings.HasPrefix(name, "gnomad")) && !c.hasSamples

	switch {
	case c.thousandGenomes, strings.HasPrefix(name, "1000genomes-phase_3."): // Ensembl's file
		return ThousandGenomes
	case isGnomAD && strings.Contains(name, "exomes"):
		return GnomADExomes
	case isGnomAD && (strings.Contains(name, "genomes") || c.hasAmish):
		return GnomADGenomes
	}
	return Cohort
}

// Population is a group of samples.
type Population struct {
	Name        string // in /variation; that of an unnamed cohort starts with a colon, and follows the file's name
	InVEP       string // empty if /vep does not report it
	TellsCommon bool   // see [vcffreq.Overall]
	IsCohort    bool   // it has a user's own samples
}

var (
	allOfThousandGenomes = &Population{Name: "1000GENOMES:phase_3:ALL", InVEP: "AF"}
	allOfGnomADExomes    = &Population{Name: "gnomADe:ALL", InVEP: "gnomADe", TellsCommon: true}
	allOfGnomADGenomes   = &Population{Name: "gnomADg:ALL", InVEP: "gnomADg", TellsCommon: true}

	// studies maps the names in dbSNP's field FREQ. Other studies keep their names.
	studies = map[string]*Population{
		"1000Genomes": allOfThousandGenomes, "GnomAD_exomes": allOfGnomADExomes, "GnomAD": allOfGnomADGenomes,
		"GnomAD_genomes": allOfGnomADGenomes,
	}

	// fields maps the INFO fields that have a value for each ALT.
	fields = map[Project]map[string]*Population{
		Cohort:          fieldsOfCohort(""),
		ThousandGenomes: fieldsOf(allOfThousandGenomes),
		GnomADExomes:    fieldsOf(allOfGnomADExomes),
		GnomADGenomes:   fieldsOf(allOfGnomADGenomes),
	}
)

// fieldsOfCohort returns the fields of a cohort's file, whose source has a name or "".
func fieldsOfCohort(source string) map[string]*Population {
	return fieldsOf(&Population{Name: source + ":ALL", InVEP: cmp.Or(source, vcffreq.Cohort), TellsCommon: true,
		IsCohort: true})
}

// fieldsOf returns the fields of a project's file. all is the whole project.
func fieldsOf(all *Population) map[string]*Population {
	byKey := map[string]*Population{
		"AF":     all,
		"AF_TGP": allOfThousandGenomes, "AF_EXAC": {Name: "ExAC"}, "AF_ESP": {Name: "GoESP"}, // ClinVar's
	}

	prefix := strings.TrimSuffix(all.Name, "ALL")
	for group := range strings.FieldsSeq("AFR AMI AMR ASJ ASN EAS EUR FIN MID NFE OTH REMAINING SAS") {
		lower := strings.ToLower(group)
		p := &Population{Name: prefix + group, InVEP: all.InVEP + "_" + group, IsCohort: all.IsCohort}

		switch all {
		case allOfThousandGenomes:
			p.InVEP, byKey[group] = group, p
		case allOfGnomADExomes, allOfGnomADGenomes:
			p.Name, p.InVEP = prefix+lower, strings.Replace(p.InVEP, "OTH", "REMAINING", 1)
		}

		byKey[group+"_AF"] = p
		byKey["AF_"+group] = p
		byKey["AF_"+lower] = p
	}
	return byKey
}
