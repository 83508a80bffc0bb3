package load_test

import (
	"fmt"
	"net/http"
	"path"
	"strings"
	"sync"
	"testing"
	"time"

	"mirrornet/pkg/genome/genomedb/schema/coregroup"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/test/sim/simnet"
	"mirrornet/pkg/transport/sitefetch"
)

// shortTables is more than the files that may wait for the loader of another kind of database.
const shortTables = 40

// dumpWithDNA returns the files of a dump whose schema has the DNA after shortTables tables, and before four more.
func dumpWithDNA(kind string) map[string]string {
	files := map[string]string{}
	dir := "ape/" + kind + "/"
	add := func(table, columns, rows string) {
		files[dir+"table.sql"] += fmt.Sprintf("CREATE TABLE `%s` (%s);\n", table, columns)
		files[dir+table+".txt"] = rows
	}

	for i := range shortTables {
		add(fmt.Sprint("a", i), "id int NOT NULL", "1\n")
	}
	add("dna", "seq_region_id int NOT NULL, sequence longtext NOT NULL, PRIMARY KEY (seq_region_id)", "1\tACGT\n")
	add("object_xref", "ensembl_object_type varchar(20), xref_id int", "Gene\t1\n")
	add("z", "id int NOT NULL", "1\n")

	files[dir+"table.sql"] += tinySchema
	files[dir+"meta.txt"], files[dir+"gene.txt"] = tinyMeta, tinyGenes
	return files
}

// slowSite returns a load from a site that calls before at each request for a table's rows.
func slowSite(t *testing.T, network *simnet.Network, kind string, before func(table string)) load.Config {
	folder := http.FileServer(http.Dir(tree(t, dumpWithDNA(kind))))

	server := network.Host("site").Serve(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		table, isTable := strings.CutSuffix(path.Base(r.URL.Path), ".txt")
		if isTable && r.Method == http.MethodGet {
			before(table)
		}
		folder.ServeHTTP(w, r)
	}))

	client := &sitefetch.Client{HTTP: network.Host("loader").Client(), Idle: time.Hour,
		Connections: sitefetch.NewConnections(4)}
	return load.Config{From: server.URL, DB: newFolder(t), Site: client}
}

func TestOtherTablesAreLoadedWhileTheDNAArrives(t *testing.T) {
	const delay = time.Minute

	for name, groups := range map[string][]string{
		"all tables":         nil,
		"the xrefs of genes": {coregroup.DNA, coregroup.GeneXrefs},
	} {
		t.Run(name, func(t *testing.T) {
			simnet.Run(t, func(t *testing.T, network *simnet.Network) {
				config := slowSite(t, network, "core", func(table string) {
					if table == "dna" {
						time.Sleep(delay)
					}
				})
				config.Groups = groups

				began := time.Now()
				lastRead := map[string]time.Duration{}
				config.Progress = func(p load.Progress) {
					if p.Rows > 0 && p.Table != "" && p.Doing == "" {
						lastRead[p.Table] = time.Since(began)
					}
				}
				if _, err := load.Run(t.Context(), config); err != nil {
					t.Fatal(err)
				}

				if lastRead["dna"] < delay || len(lastRead) < shortTables {
					t.Fatalf("rows were read at %v, want the other tables, and the DNA after %v", lastRead, delay)
				}
				for table, at := range lastRead {
					if table != "dna" && at >= delay {
						t.Errorf("%s was loaded after %v, want it before the DNA arrives", table, at)
					}
				}
			})
		})
	}
}

// The loader stands still at its first table. A core database's downloads go on, but keep the limit on connections.
// Those of another database stop, because its files may not fit on the disk together.
func TestOnlyDownloadsOfACoreDoNotWaitForTheLoader(t *testing.T) {
	for kind, wantsDNA := range map[string]bool{"core": true, "cdna": false} {
		simnet.Run(t, func(t *testing.T, network *simnet.Network) {
			var mu sync.Mutex
			var open, mostOpen int
			var isDNASent bool

			config := slowSite(t, network, kind, func(table string) {
				mu.Lock()
				open++
				mostOpen = max(mostOpen, open)
				mu.Unlock()

				time.Sleep(time.Second)

				mu.Lock()
				defer mu.Unlock()
				open--
				isDNASent = isDNASent || table == "dna"
			})

			standStill := sync.OnceFunc(func() {
				time.Sleep(time.Minute)

				mu.Lock()
				defer mu.Unlock()
				if isDNASent != wantsDNA {
					t.Errorf("%s: the DNA was sent while the loader stood still: %v, want %v", kind, isDNASent, wantsDNA)
				}
			})
			config.Progress = func(p load.Progress) {
				if p.Table != "" {
					standStill()
				}
			}
			mustLoad(t, config)

			if limit := config.Site.Connections.Limit(); mostOpen != limit {
				t.Errorf("%s: the site had %d requests at once, want %d", kind, mostOpen, limit)
			}
		})
	}
}

// On a fast network, all files of a core database lie on disk beside its first table.
func TestEstimateCountsAllDownloadsOfACore(t *testing.T) {
	files := dumpWithDNA("core")
	files["ape/core/dna.txt"] = "1\t" + strings.Repeat("ACGT", 1<<18) + "\n"
	files["ape/core/a0.txt"] = strings.Repeat("1\n", 1<<18) // its sorter makes this table the peak

	needed := func() int64 {
		from, _ := recordingSite(t, tree(t, files))
		disk, err := load.Estimate(t.Context(), load.Config{From: from, DB: newFolder(t)})
		if err != nil {
			t.Fatal(err)
		}
		return disk.Needed
	}

	before := needed()
	const more = 1 << 16
	files["ape/core/dna.txt"] += "2\t" + strings.Repeat("A", more) + "\n"

	if grown := needed() - before; grown < more {
		t.Errorf("%d more bytes of DNA need %d more bytes of disk, want at least as many", more, grown)
	}
}
