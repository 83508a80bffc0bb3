package load

import (
	"context"
	"maps"
	"os"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/fingerprint"
)

// recordFingerprints stores the fingerprint of each database in the new file. Databases that were copied from the
// previous file keep their recorded ones.
func (p *partial) recordFingerprints(ctx context.Context, loaded []Loaded) error {
	known := map[string]string{}
	maps.Copy(known, p.state.Copied)
	for _, d := range loaded {
		known[d.Name] = p.converted.fingerprint // if it is empty, Record computes it
	}
	for name, rows := range p.generated {
		known[name] = fingerprint.Of(string(rows.Sum(nil)))
	}

	return p.withSQLite(ctx, func(db *sqlite) error {
		entries, err := genomedb.Catalogue(ctx, db.conn)
		if err != nil {
			return err
		}

		var names []string
		for _, e := range entries {
			names = append(names, e.Name)
		}
		return db.withBytes(p.path(fileName), func(f fingerprint.File) error { return f.Record(ctx, names, known) })
	})
}

// readFingerprints notes the fingerprints in the copy of the previous file. It must precede the first write.
func (p *partial) readFingerprints(ctx context.Context, db *sqlite) error {
	return db.withBytes(p.path(fileName), func(f fingerprint.File) (err error) {
		p.state.Copied, err = f.Recorded(ctx)
		return err
	})
}

// withBytes calls use with the connection and the bytes of its file.
func (s *sqlite) withBytes(path string, use func(fingerprint.File) error) error {
	raw, err := os.Open(path)
	if err != nil {
		return err
	}
	defer raw.Close()
	info, err := raw.Stat()
	if err != nil {
		return err
	}
	return use(fingerprint.File{Conn: s.conn, Bytes: raw, Size: info.Size()})
}
