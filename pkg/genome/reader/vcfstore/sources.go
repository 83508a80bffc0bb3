package vcfstore

// This file groups the files of a store into sources: ClinVar, dbSNP, a project, or what the user has named.

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/vcffreq"
	"mirrornet/pkg/util/lists"
)

// ClinVar is the source of ClinVar's files, unless the user has named another.
const ClinVar = "ClinVar"

var sourceName = regexp.MustCompile(`^\w+$`)

// CheckSource fails if a source cannot have a name, because results would confuse its frequencies with others.
func CheckSource(name string) error {
	if !sourceName.MatchString(name) {
		return errors.New("write only letters, digits and _, such as cases or ukb_2027")
	}

	isTaken := strings.EqualFold(name, "MAX") || strings.HasSuffix(strings.ToLower(name), vcffreq.Lowest)
	for _, byKey := range fields {
		for _, p := range byKey {
			isTaken = isTaken || (!p.IsCohort && strings.EqualFold(name, p.InVEP))
		}
	}

	if isTaken {
		return errors.New("results have other frequencies under such a name; choose another, such as cases")
	}
	return nil
}

// findPopulations gives each file the populations of its fields. The first spelling of a source's name counts.
func findPopulations(files []File) {
	bySource := map[string]map[string]*Population{"": fieldsOfCohort(""), vcffreq.Cohort: fieldsOfCohort(vcffreq.Cohort)}

	for i := range files {
		f := &files[i]
		if f.project != Cohort {
			f.populations = fields[f.project]
			continue
		}

		key := strings.ToLower(f.traits.Source)
		if bySource[key] == nil {
			bySource[key] = fieldsOfCohort(f.traits.Source)
		}
		f.populations = bySource[key]
	}

	// The group AFR of the source ukb would pass for the source ukb_afr. Only /variation can tell them apart.
	for _, byKey := range bySource {
		for _, p := range byKey {
			if p.IsCohort && !p.TellsCommon && bySource[strings.ToLower(p.InVEP)] != nil {
				p.InVEP = ""
			}
		}
	}
}

// CohortColumn describes the frequencies of a named source, or of all unnamed cohorts.
type CohortColumn struct {
	Name        string // as [Population.InVEP]
	MayDisagree bool   // two of its files share a sequence
}

// Cohorts lists the cohorts that have the field AF: the unnamed ones, and then the others by name.
func (s *Store) Cohorts(ctx context.Context) ([]CohortColumn, error) {
	return genomedb.Derived(ctx, s.db, s.readCohorts)
}

func (s *Store) readCohorts(ctx context.Context, db *genomedb.Database) (columns []CohortColumn, err error) {
	files, err := s.filesWithAF(ctx)
	if err != nil {
		return nil, err
	}

	// A file has the field beyond its first records, and its load did not record which.
	if len(files) == 0 && db.MetaFirst(vcffreq.CohortKey) != "" {
		return []CohortColumn{{Name: vcffreq.Cohort}}, nil
	}

	byName := map[string][]*File{}
	for _, f := range files {
		name := f.populations["AF"].InVEP
		byName[name] = append(byName[name], f)
	}

	for _, name := range slices.SortedFunc(maps.Keys(byName), CompareCohorts) {
		mayDisagree, err := s.shareSequence(ctx, byName[name])
		if err != nil {
			return nil, err
		}
		columns = append(columns, CohortColumn{name, mayDisagree})
	}
	return columns, nil
}

// CompareCohorts orders the names of cohorts: that of the unnamed ones, and then the others, whatever their case.
func CompareCohorts(a, b string) int {
	key := func(name string) string {
		if name == vcffreq.Cohort {
			return ""
		}
		return strings.ToLower(name)
	}
	return cmp.Compare(key(a), key(b))
}

// filesWithAF returns the files of cohorts that have the field AF. Unless its load tells, a file's first chunk does.
func (s *Store) filesWithAF(ctx context.Context) (found []*File, err error) {
	files, err := genomedb.Derived(ctx, s.db, readFiles)
	if err != nil {
		return nil, err
	}

	for i := range files {
		if files[i].traits.HasAF {
			found = append(found, &files[i])
		}
	}

	isWholeCohort := func(p *Population) bool { return p.IsCohort && p.TellsCommon }
	err = s.Sample(ctx, 1, isWholeCohort, func(v *Variant) {
		if v.File.project == Cohort && v.HasAF() {
			found = lists.AppendNew(found, v.File)
		}
	})
	return found, err
}

func (s *Store) shareSequence(ctx context.Context, files []*File) (bool, error) {
	if len(files) == 1 {
		return false, nil
	}

	isTaken := map[int64]bool{}
	for _, f := range files {
		ids, err := f.home.Sequences(ctx, s.db, f.firstChunk, f.lastChunk)
		if err != nil {
			return false, err
		}

		for _, id := range ids {
			if isTaken[id] {
				return true, nil
			}
			isTaken[id] = true
		}
	}
	return false, nil
}

// Edition returns the date of ClinVar or the build of dbSNP, and "" for any other file.
func (t Traits) Edition() string {
	if date := t.ClinVarDate(); !date.IsZero() {
		return date.Format(time.DateOnly)
	}
	return t.DbSNP
}

// source returns the name under which results list the file.
func (f *File) source() string {
	switch {
	case f.traits.Source != "":
		return f.traits.Source
	case f.traits.ClinVar:
		return ClinVar
	case f.traits.DbSNP != "":
		return "dbSNP"
	case f.project == ThousandGenomes:
		return "1000Genomes"
	case f.project == GnomADExomes, f.project == GnomADGenomes:
		return f.populations["AF"].InVEP
	}
	return "unnamed"
}

// Editions names each source of a variation database for which [Holds] is true, as in "ClinVar 2027-01-03, dbSNP 157,
// cases fde238a6". A checksum stands in for a missing date. Results are passed on, so the text names no file.
func Editions(ctx context.Context, core, variation *genomedb.Database) (string, error) {
	type editions string

	text, err := genomedb.Derived(ctx, variation, func(ctx context.Context, db *genomedb.Database) (editions, error) {
		files, err := genomedb.Derived(ctx, db, readFiles)
		if err != nil {
			return "", err
		}
		sources, err := genomedb.VariantSources(core, db)
		return editions(describeFiles(files, sources)), err
	})
	return string(text), err
}

func describeFiles(files []File, sources []genomedb.SourceFile) string {
	var dated, summed []string
	spellings := map[string]string{}
	checksums := map[string][]string{}

	for i := range min(len(files), len(sources)) {
		key := strings.ToLower(files[i].source())
		name := cmp.Or(spellings[key], files[i].source())
		spellings[key] = name

		if edition := files[i].traits.Edition(); edition != "" {
			dated = append(dated, name+" "+edition)
		} else {
			checksums[name] = append(checksums[name], sources[i].SHA256)
		}
	}

	for name, list := range checksums {
		summed = append(summed, fmt.Sprintf("%s %.8s", name, jointChecksum(list)))
	}
	return strings.Join(slices.Concat(lists.SortedSet(dated), lists.SortedSet(summed)), ", ")
}

// jointChecksum covers some files in any order. That of one file is its own, which sha256sum prints.
func jointChecksum(sums []string) string {
	if len(sums) == 1 {
		return sums[0]
	}

	slices.Sort(sums)
	return fmt.Sprintf("%x", sha256.Sum256([]byte(strings.Join(sums, ""))))
}
