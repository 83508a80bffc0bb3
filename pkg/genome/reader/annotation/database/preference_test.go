package database

import (
	"slices"
	"sort"
	"testing"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/feature"
)

func TestTranscriptsRankAsInVEP(t *testing.T) {
	with := func(code, value string) annotation.Transcript {
		return annotation.Transcript{Attributes: []annotation.Attribute{{Code: code, Value: value}}}
	}
	model := func(biotype string, length int) *effect.Prepared {
		exons := []effect.Range{{Start: 1, End: length}}
		return &effect.Prepared{Transcript: &effect.Transcript{Biotype: biotype, Exons: exons}}
	}

	bestFirst := []annotation.Transcript{
		with("MANE_Select", ""), with("MANE_Plus_Clinical", ""),
		with("appris", "principal1"), with("appris", "principal5"), with("appris", "alternative1"),
		with("TSL", "tsl1 (assigned to previous version 4)"), with("TSL", "tsl5"),
		{Canonical: true}, {Prepared: model("protein_coding", 1)}, {CCDS: "CCDS1.1"}, {Prepared: model("lncRNA", 100)},
		with("TSL", "tslNA"),
	}

	var previous []int
	for i, x := range bestFirst {
		if x.Prepared == nil {
			x.Prepared = model("lncRNA", 10+i)
		}

		key := rank(&x)
		if slices.Compare(previous, key) >= 0 {
			t.Errorf("transcript %d has the rank %v, and the better one %v", i, key, previous)
		}
		previous = key
	}
}

func TestRefSeqCopiesYieldToEnsembls(t *testing.T) {
	var list []*annotation.Transcript
	for _, x := range [][2]string{{"A", "x"}, {"A", "y"}, {"B", "x"}, {"B", "ensembl"}, {"B", "ensembl"}, {"B", "y"}} {
		prepared := &effect.Prepared{Transcript: &effect.Transcript{ID: x[0]}}
		list = append(list, &annotation.Transcript{Prepared: prepared, Source: x[1]})
	}

	if got := oneByName(slices.Clone(list)); !slices.Equal(got, []*annotation.Transcript{list[0], list[3]}) {
		t.Errorf("got %v of %v", got, list)
	}
}

func TestCuratedRefSeqNames(t *testing.T) {
	for names, want := range map[[3]string]bool{
		{"NM_1.2", "", "1"}: true, {"x", "XR_12", "1"}: true, {"x", "4535", "1"}: true, {"rna-ND1", "", "MT"}: true,
		{"rna-ND1", "", "1"}: false, {"x", "", "MT"}: false, {"x", "BRAF", "1"}: false, {"x", "45351", "1"}: false,
	} {
		if annotation.Curated(names[0], names[1], names[2]) != want {
			t.Errorf("%q: want %t", names, want)
		}
	}
}

func TestANameCoversItsTranscriptsOnOneSequence(t *testing.T) {
	chromosome, patch := &assembly.Sequence{Name: "1"}, &assembly.Sequence{Name: "P"}
	at := func(id string, on *assembly.Sequence, start, end int64) *feature.Transcript {
		return &feature.Transcript{StableID: id, Name: id + "-201", At: assembly.Slice{On: on, Start: start, End: end}}
	}

	got := placeAll(nil, at("a", chromosome, 20, 30), at("b", patch, 1, 99), at("c", chromosome, 10, 40))
	hasIDs := slices.Equal(got.ids, []string{"a", "a-201", "c", "c-201"})
	if got.sequence != "1" || got.start != 10 || got.end != 40 || !hasIDs {
		t.Errorf("got %+v", got)
	}
}

func TestClinVarClassifications(t *testing.T) {
	k := annotation.Known{Name: "rs1"}
	classify(&k, []*assertion{
		{name: "rs1", risk: "T", clinical: "likely benign", tiers: "germline", oncogenic: "germline"},
		{name: "rs1", risk: "A", clinical: "pathogenic"},
		{name: "rs1", risk: "A", clinical: "pathogenic"},
		{name: "rs1", risk: "G"},
		{name: "rs2", risk: "C", clinical: "benign"},
		{name: "rs1", somatic: true, phenotype: "Glioma", clinical: "somatic", tiers: "Tier I,diagnostic"},
		{name: "rs1", somatic: true, phenotype: "Neoplasm", oncogenic: "Oncogenic"},
	})

	if want := "A:pathogenic;T:likely_benign"; k.ClinicalByAllele != want {
		t.Errorf("got %s, want %s", k.ClinicalByAllele, want)
	}
	if want := "Glioma(Tier I;diagnostic);Neoplasm(oncogenicity:Oncogenic)"; k.ClinicalImpact != want {
		t.Errorf("got %s, want %s", k.ClinicalImpact, want)
	}
}

func TestPopulationsHaveTheNamesOfVEP(t *testing.T) {
	for name, want := range map[string]string{
		"1000GENOMES:phase_3:ALL": "AF", "1000GENOMES:phase_3:SAS": "SAS", "1000GENOMES:phase_3:ASW": "",
		"gnomADe:ALL": "gnomADe", "gnomADg:afr": "gnomADg_AFR",
	} {
		if got := column(name); got != want {
			t.Errorf("%s is %q, want %q", name, got, want)
		}
	}
}

func TestFeaturesAreSortedByStartAndKey(t *testing.T) {
	var f features[string]
	f.add("last", placeOf(9, 9, 1))
	f.add("second", placeOf(5, 5, 3))
	f.add("insertion", placeOf(6, 5, 2))
	sort.Sort(&f)

	if !slices.Equal(f.list, []string{"insertion", "second", "last"}) || f.places[0] != (place{5, 6, 2}) {
		t.Errorf("got %+v", f)
	}
}

func TestARecentGeneServesOnlyTheDetailsThatItHas(t *testing.T) {
	details := func(bits int) Details { return Details{bits&1 != 0, bits&2 != 0, bits&4 != 0} }

	for has := range 8 {
		var recent recentGenes
		recent.add([]key{{details: details(has)}}, []*gene{{details: details(has)}})

		for wanted := range 8 {
			isServed := recent.get(key{details: details(wanted)}) != nil
			if isServed != (wanted&^has == 0) {
				t.Errorf("%+v serves %+v: %t", details(has), details(wanted), isServed)
			}
		}
	}
}
