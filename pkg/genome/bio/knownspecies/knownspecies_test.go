package knownspecies

import "testing"

func TestLookups(t *testing.T) {
	for _, test := range []struct {
		name   string
		lookup func(string) string
		want   map[string]string
	}{
		{"Named", Named, map[string]string{"Mouse": mouse, "Homo sapiens": human, "fruit fly": fly,
			"vulpes_vulpes": "vulpes_vulpes", "unicorn": "", "": ""}},
		{"Meant", Meant, map[string]string{"hsapiens": human, "9606": human, "Homo": human, "10090": mouse, "mmus": mouse,
			"danrer": "danio_rerio", "8030": "salmo_salar", "Atlantic salmon": "salmo_salar",
			"cfamiliaris": "canis_lupus_familiaris", "9615": "canis_lupus_familiaris", "10029": "", "unicorn": "", "": ""}},
		{"DisplayName in 111", func(name string) string { return DisplayName(name, 111) },
			map[string]string{"felis_catus": "Cat", "oryzias_latipes": "Japanese medaka HdrR"}},
		{"DisplayName in 116", func(name string) string { return DisplayName(name, 116) },
			map[string]string{"felis_catus": "Domestic cat", "yeti_nivalis": "Yeti nivalis", "": ""}},
		{"Division", Division, map[string]string{human: "", yeast: "", "Zea_mays": "plants", "unicorn": "",
			"schizosaccharomyces_pombe": "fungi", "plasmodium_falciparum": "protists"}},
		{"OfID", OfID, map[string]string{"ENSG00000157764": human, "ensmust00000002487.15": mouse,
			"ENSGALG00010000003": "gallus_gallus", "ENSCAFP00845000001": "canis_lupus_familiaris",
			"ENSSSCE00000000001": "sus_scrofa", "MGP_SPRETEiJ_G0000001": "mus_spretus", "FBgn0000008": fly,
			"WBGene00000001": worm, "YAL068W-A": yeast, "AT1G01010.1": thaleCress,
			"ENSGT00390000003602": "", "ENSGT00000000001": "", "ENSR00000000001": "", "ENSG1": "", "BRAF": "", "": ""}},
	} {
		for input, want := range test.want {
			if got := test.lookup(input); got != want {
				t.Errorf("%s(%q) = %q, want %q", test.name, input, got, want)
			}
		}
	}
}

func TestWhatASpeciesHas(t *testing.T) {
	for _, test := range []struct {
		has           func(species, what string) bool
		species, what string
		want          bool
	}{
		{HasAssembly, human, "GRCh38.p14", true},
		{HasAssembly, "Homo_sapiens", "HG19", true},
		{HasAssembly, "vulpes_vulpes", "VulVul2.2", true},
		{HasAssembly, human, "T2T-CHM13v2.0", false},
		{HasAssembly, mouse, "GRCh38", false},
		{HasAssembly, mouse, "", false},
		{Has, human, "MANE", true},
		{Has, mouse, "mane", false},
		{Has, mouse, "tsl", true},
		{Has, yeast, "appris", false},
		{Has, yeast, "variation", true},
		{Compares, mouse, "bos_taurus", true},
		{Compares, thaleCress, human, true},
		{Compares, thaleCress, mouse, false},
		{HasExternalDB, human, "HGNC", true},
		{HasExternalDB, human, "MGI", false},
		{HasExternalDB, mouse, "HGNC_trans_name", false},
		{HasExternalDB, "gallus_gallus", "HGNC", true},
		{HasExternalDB, "zea_mays", "HGNC", false},
		{HasExternalDB, yeast, "CCDS", false},
		{HasExternalDB, yeast, "EntrezGene", true},
	} {
		if got := test.has(test.species, test.what); got != test.want {
			t.Errorf("%s has %q: %t, want %t", test.species, test.what, got, test.want)
		}
	}
}
