package genomedb

import "testing"

func TestOnlyEnsemblsServersHaveAllDatabases(t *testing.T) {
	for address, want := range map[string]bool{
		"ensembldb.ensembl.org:3306": true, "UsEastDB.Ensembl.org.:5306": true,
		"notensembl.org:3306": false, "db.ensembl.org.example:3306": false, "/run/db.ensembl.org": false,
	} {
		if got := isEnsemblServer(address); got != want {
			t.Errorf("%s: got %t, want %t", address, got, want)
		}
	}
}
