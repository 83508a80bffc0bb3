package scores

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/bio/effect"
)

// pluginFiles lists the plugins whose tables are read, each with the arguments that name a file.
var pluginFiles = map[string]string{
	"AlphaMissense": "file", "AncestralAllele": "", "CADD": "snv indels sv", "ClinPred": "file", "Conservation": "",
	"DosageSensitivity": "file", "EVE": "file eve_file popeve_file", "Enformer": "file", "GO": "file", "Geno2MP": "file",
	"LOEUF": "file", "MaveDB": "file", "OpenTargets": "file", "Paralogues": "matches", "Phenotypes": "file",
	"REVEL": "file", "SpliceAI": "snv indel", "dbNSFP": "", "dbscSNV": "",
}

// pluginDefaults lists the arguments that ask for what the default settings do.
var pluginDefaults = strings.Fields(`AlphaMissense,transcript_match=0 CADD,force_annotate=0 CADD,force_annotate=1
	DosageSensitivity,cover=0 Enformer,SAD=1 Enformer,SAR=1 GO,match=transcript Geno2MP,cols=HPO_CT Geno2MP,url=0
	LOEUF,match_by=gene MaveDB,single_aminoacid_changes=1 MaveDB,transcript_match=1 OpenTargets,lead_variants_only=1
	REVEL,no_match=0 dbNSFP,pep_match=1 dbNSFP,transcript_match=0`)

// plugin holds the arguments of one --plugin.
type plugin struct {
	name    string
	files   [][2]string // each with its key
	options [][2]string // keys and values
	columns []string    // of dbNSFP
}

// Plugin opens the tables of one --plugin, each as a source. param is the value of their parameter.
func (c CommandLine) Plugin(argument string) (sources []*Source, param string) {
	p := parsePlugin(argument)
	warn := func(format string, args ...any) { c.Warn("--plugin %s: %s", p.name, fmt.Sprintf(format, args...)) }

	_, isKnown := pluginFiles[p.name]
	switch {
	case !isKnown:
		warn("it is not run, and its fields are missing. If its results are a table, list that in the file of --scores")
		return nil, ""
	case isRemote(argument):
		warn("%v", errRemote)
		return nil, ""
	case len(p.files) == 0:
		key, _, _ := strings.Cut(cmp.Or(pluginFiles[p.name], "file"), " ")
		warn("its fields are missing: no table is named. Write %s,%s=FILE", p.name, key)
		return nil, ""
	case p.name == "dbNSFP" && len(p.columns) == 0:
		warn("its fields are missing: no column is named. Write dbNSFP,FILE,COLUMN,… or dbNSFP,FILE,ALL")
		return nil, ""
	}

	main := c.pluginSettings(&p, warn)
	for _, file := range p.files {
		one := main
		if file[0] == "popeve_file" {
			one = defaultsFor(settings{name: "popEVE"})
		}

		s, err := c.openPlugin(one, file[1])
		if err != nil {
			warn("the values of %s are missing: %v", file[1], err)
			continue
		}
		sources = append(sources, s)
	}

	if !main.any || len(sources) == 0 {
		return sources, "1"
	}

	slices.Sort(p.columns)
	param = strings.Join(p.columns, ",")
	if _, unknown := sources[0].Requested(param); unknown != nil {
		warn("%s has no column %s", p.files[0][1], strings.Join(unknown, " or "))
	}
	return sources, param
}

// ListedPlugin is Plugin for a table that a file of settings describes already. It returns the chosen columns, and
// warns of the other arguments.
func (c CommandLine) ListedPlugin(argument string) (columns string) {
	p := parsePlugin(argument)

	for _, option := range p.options {
		text := strings.TrimSuffix(option[0]+"="+option[1], "=")

		switch {
		case p.name == "dbNSFP" && text == "transcript_match=1":
			p.columns = append(p.columns, text)
		case !slices.Contains(pluginDefaults, p.name+","+text):
			c.Warn("--plugin %s: %s is ignored, because the table is read as --scores describes it", p.name, text)
		}
	}
	return strings.Join(p.columns, ",")
}

func parsePlugin(argument string) (p plugin) {
	words := strings.Split(argument, ",")
	p.name = words[0]
	fileKeys := append(strings.Fields(pluginFiles[p.name]), "file")

	for _, word := range words[1:] {
		key, value, hasKey := strings.Cut(word, "=")
		isSwitch := word == "0" || word == "1"

		switch {
		case word == "":
			continue
		case hasKey && slices.Contains(fileKeys, key):
			p.files = append(p.files, [2]string{key, value})
		case hasKey:
			p.options = append(p.options, [2]string{key, value})
		case isSwitch && p.name == "CADD":
			p.options = append(p.options, [2]string{"force_annotate", word})
		case isSwitch && p.name == "REVEL":
			p.options = append(p.options, [2]string{"no_match", word})
		case len(p.files) == 0 || p.name == "CADD":
			p.files = append(p.files, [2]string{"file", word})
		case p.name == "dbNSFP" && !isFile(word): // such a file says how characters are replaced
			p.columns = append(p.columns, word)
		default:
			p.options = append(p.options, [2]string{word, ""})
		}
	}
	return p
}

func isFile(name string) bool {
	_, err := os.Stat(name)
	return err == nil || strings.Contains(name, "/")
}

// pluginSettings returns the settings of a plugin's tables.
func (c CommandLine) pluginSettings(p *plugin, warn func(format string, args ...any)) settings {
	s := defaultsFor(settings{name: p.name})
	s.values = slices.Clone(s.values)

	isSplit := slices.ContainsFunc(p.options, func(option [2]string) bool { return option[0] == "split_output" })
	if p.name == "SpliceAI" && c.Table && !isSplit {
		s.values = []value{spliceAIValue("SpliceAI_pred", `([^,]*)`)}
	}

	for _, option := range p.options {
		key, text := option[0], option[1]
		isAssembly := p.name == "dbscSNV" && strings.EqualFold(key, c.Assembly)
		if isAssembly || slices.Contains(pluginDefaults, p.name+","+key+"="+text) {
			continue
		}

		if err := p.follow(&s, key, text); err != nil {
			warn("%s is ignored: %v", strings.TrimSuffix(key+"="+text, "="), err)
		}
	}
	return s
}

// follow changes the settings as an argument asks.
func (p *plugin) follow(s *settings, key, text string) error {
	column := func(name string) cell { return cell{column: setting{text: name}} }

	switch argument := p.name + "," + key; {
	case argument == "AlphaMissense,transcript_match" && text == "1":
		s.cells["transcript"] = column("transcript_id")

	case argument == "AlphaMissense,cols":
		if text == "all" {
			text = "genome:uniprot_id:transcript_id:protein_variant:pathogenicity:class"
		}
		s.values = nil
		for name := range strings.SplitSeq(text, ":") {
			name = strings.TrimPrefix(name, "am_")
			v := value{Name: "am_" + name, cell: column(name)}
			v.others = []string{v.Name}
			s.values = append(s.values, v)
		}

	case argument == "REVEL,no_match" && text == "1":
		delete(s.cells, "transcript")

	case argument == "SpliceAI,split_output":
		return nil // see pluginSettings

	case argument == "SpliceAI,cutoff":
		cutoff, err := strconv.ParseFloat(text, 64)
		if isFraction := err == nil && cutoff >= 0 && cutoff <= 1; !isFraction {
			return errors.New("write a number from 0 to 1")
		}
		if cutoff > 0 {
			v := spliceAIValue("SpliceAI_cutoff", `[^|]*\|((?:[^|]*\|){4})`)
			v.cutoff = cutoff
			s.values = append(s.values, v)
		}

	case argument == "dbNSFP,transcript_match" && text == "1":
		p.columns = append(p.columns, "transcript_match=1")

	case argument == "dbNSFP,pep_match" && text == "0":
		delete(s.cells, "aaref")
		delete(s.cells, "aaalt")

	case argument == "dbNSFP,consequence" && strings.EqualFold(text, "ALL"):
		s.consequences = 0

	case argument == "dbNSFP,consequence":
		var terms effect.Terms
		for name := range strings.SplitSeq(text, "&") {
			term, isTerm := effect.TermNamed(name)
			if !isTerm {
				return fmt.Errorf("%s is not a consequence type", name)
			}
			terms |= effect.SetOf(term)
		}
		s.consequences = terms

	case argument == "EVE,class_number" && slices.Contains(strings.Fields("10 20 25 30 40 50 60 70 75 80 90"), text):
		i := slices.IndexFunc(s.values, func(v value) bool { return v.Name == "eve_class" })
		s.values[i].key = "Class" + text

	case argument == "LOEUF,match_by" && text == "transcript":
		s.cells = map[string]cell{"transcript": column("transcript")}

	default:
		return errors.New("the fields are written as without it")
	}
	return nil
}

// spliceAIValue returns a value that a pattern finds after the allele of each of SpliceAI's entries.
func spliceAIValue(name, pattern string) value {
	entries := cell{column: setting{text: "INFO"}, key: "SpliceAI", pattern: `(?:^|,)[^|,]*\|` + pattern}
	return value{Name: name, Type: Text, cell: entries}
}

// passOrFail tells whether any number in a text such as 0.1|0.7 reaches a cutoff.
func passOrFail(text string, cutoff float64) string {
	for part := range strings.SplitSeq(text, "|") {
		if n, err := strconv.ParseFloat(part, 64); err == nil && n >= cutoff {
			return "PASS"
		}
	}
	return "FAIL"
}

// openPlugin opens one table of a plugin.
func (c CommandLine) openPlugin(one settings, file string) (*Source, error) {
	if ending := strings.ToLower(filepath.Ext(file)); ending == ".bw" || ending == ".bigwig" {
		return nil, errBigWig
	}

	one.species = setting{} // the plugins read the tables of any species
	one.derive()

	byColumn := func(a, b value) int { return strings.Compare(cmp.Or(a.csq, a.Name), cmp.Or(b.csq, b.Name)) }
	one.values = slices.SortedStableFunc(slices.Values(one.values), byColumn) // VEP's order

	s, err := openFiles(one, file)
	if err == nil && !s.Fits(c.Species, c.Assembly) {
		Close([]*Source{s})
		return nil, fmt.Errorf("it is for %s, and the genome is %s", s.Assembly, c.Assembly)
	}
	return s, err
}
