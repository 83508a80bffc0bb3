package biomart

import (
	"context"
	"testing"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/test/kit/goldentest"
)

func TestADownloadChangesNoTitle(t *testing.T) {
	const meta = "meta (meta_id int, species_id int, meta_key varchar(64), meta_value text)\n1|1|species.display_name|Own"

	names := []string{"oryzias_latipes", "yeti_nivalis", "bos_taurus"}
	offering := func(context.Context, string) ([]string, error) { return names, nil }
	fixed := [3]string{"Japanese medaka HdrR", "Yeti nivalis", "Cow"}

	for name, c := range map[string]struct {
		loadable ensembl.Loadable
		loaded   []string
		want     [3]string
	}{
		"before":            {offering, nil, fixed},
		"after":             {offering, names, fixed},
		"without downloads": {nil, names, [3]string{"Own", "Own", "Cow"}},
	} {
		databases := map[string]string{"homo_sapiens_core_116_38": meta}
		for _, species := range c.loaded {
			databases[species+"_core_116_1"] = meta
		}

		call := ensembl.Call{Genome: goldentest.FolderOf(t, databases), Loadable: c.loadable}
		p, err := findDataset(call, "hsapiens_gene_ensembl").partners(t.Context())
		got := [3]string{p["olatipes"].display, p["ynivalis"].display, p["btaurus"].display}
		if err != nil || got != c.want {
			t.Errorf("%s: got %q and %v, want %q", name, got, err, c.want)
		}
	}
}
