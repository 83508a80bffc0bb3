package load_test

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
)

// The folder of yeast's dump has one number more than its name in the species list. Both names work, and the database
// reports its files.
func TestRelease116(t *testing.T) {
	const (
		folder = "saccharomyces_cerevisiae_core_63_116_4"
		listed = "saccharomyces_cerevisiae_core_116_4"
		schema = "CREATE TABLE meta (meta_id int PRIMARY KEY, meta_key varchar(40), meta_value varchar(255));"
		rows   = "1\tschema_version\t116\n"
	)
	root := tree(t, map[string]string{
		"pub/release-116/mysql/" + folder + "/" + folder + ".sql": schema,
		"pub/release-116/mysql/" + folder + "/meta.txt":           rows,
		listed + "/" + folder + ".sql":                            schema,
		listed + "/meta.txt":                                      rows,
	})
	server := httptest.NewServer(http.FileServer(http.Dir(root)))
	defer server.Close()
	site := strings.Replace(server.URL, "//", "//user:secret@", 1) + "/pub/"
	url := server.URL + "/pub/release-116/mysql/" + folder + "/meta.txt"

	for _, tt := range []struct{ from, species, database, url, site string }{
		{site, "yeast", folder, url, "main"},
		{site, listed, folder, url, "main"},
		{filepath.Join(root, "pub"), folder, folder, "", "main"},
		{filepath.Join(root, listed), "yeast", listed, "", ""},
	} {
		config := load.Config{From: tt.from, Species: []string{tt.species}, Release: 116,
			DB: filepath.Join(t.TempDir(), "genome.sqlite")}
		if _, err := load.Run(t.Context(), config); err != nil {
			t.Fatalf("%+v: %v", tt, err)
		}
		genome, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: config.DB})
		if err != nil {
			t.Fatal(err)
		}
		defer genome.Close()

		species := genome.Species()[0]
		if species.Name != "saccharomyces_cerevisiae" || species.Release != 116 {
			t.Errorf("%+v: got %s of release %d", tt, species.Name, species.Release)
		}

		want := genomedb.SourceFile{Role: "table", Name: tt.database + "/meta.txt", URL: tt.url, Site: tt.site,
			Bytes: int64(len(rows)), SHA256: fmt.Sprintf("%x", sha256.Sum256([]byte(rows)))}
		got, err := species.Core().Sources()
		if err != nil || len(got) != 1 || got[0] != want {
			t.Errorf("sources %+v, %v; want %+v", got, err, want)
		}
	}
}
