package load

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"io"
	"net/url"
	"os"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/schema/loadlog"
)

// describeTableFile computes the checksum of a table's file, and tells where it came from.
func describeTableFile(ctx context.Context, database string, f file) (*genomedb.SourceFile, error) {
	opened, err := os.Open(f.path)
	if err != nil {
		return nil, err
	}
	defer opened.Close()

	stop := context.AfterFunc(ctx, func() { opened.Close() })
	defer stop()

	sum := sha256.New()
	size, err := io.Copy(sum, opened)
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	if err != nil {
		return nil, err
	}

	source := &genomedb.SourceFile{Role: "table", Name: database + "/" + f.name, Bytes: size,
		SHA256: hex.EncodeToString(sum.Sum(nil))}
	if f.from != nil { // the API publishes the URL, so it loses its password and query
		source.URL = (&url.URL{Scheme: f.from.Scheme, Host: f.from.Host, Path: f.from.Path}).String()
	}

	_, release, _ := genomedb.ParseName(database)
	source.Site = loadlog.SiteOf(cmp.Or(source.URL, f.path), release)
	return source, nil
}

// sourcesOf returns the files of a database's tables, sorted by name. Added cross-references follow them.
func (p *partial) sourcesOf(database string) []genomedb.SourceFile {
	sources := append([]genomedb.SourceFile{}, p.converted.sources...)
	sources = append(sources, p.extendedDumps[database]...)

	for _, t := range p.state.Tables {
		isListed := func(f genomedb.SourceFile) bool { return f.Name == t.Source.Name } // object_xref may be read twice
		if t.Database == database && t.Source != nil && !slices.ContainsFunc(sources, isListed) {
			sources = append(sources, *t.Source)
		}
	}

	slices.SortFunc(sources, func(a, b genomedb.SourceFile) int {
		return cmp.Or(strings.Compare(a.Role, b.Role), strings.Compare(a.Name, b.Name))
	})
	return sources
}

// recordLoad adds a database and the files of its tables to the record of loads.
func (s *sqlite) recordLoad(ctx context.Context, database string, sources []genomedb.SourceFile) error {
	list, err := json.Marshal(sources)
	if err != nil {
		return err
	}
	if err := s.exec(ctx, loadlog.CreateSQL); err != nil {
		return err
	}
	return s.exec(ctx, loadlog.RecordSQL, database, string(list))
}
