package alignment

import (
	"context"
	"fmt"
	"io"
	"strings"

	"mirrornet/pkg/genome/bio/phylo"
	"mirrornet/pkg/genome/reader/compara/alignment"
)

func (r *response) writePhyloXML(ctx context.Context, w io.Writer) error {
	x := phylo.NewPhyloXML()
	err := r.Each(ctx, func(b *alignment.Block) (err error) {
		x.StartPhylogeny("genomic align tree")
		phylo.Clades(x, b.Root, r.lengths, func(n *alignment.Node) {
			if err == nil {
				err = r.writeClade(ctx, w, x, n)
			}
		})
		x.End()
		return err
	})
	if err == nil {
		_, err = w.Write(x.Finish())
	}
	return err
}

func (r *response) writeClade(ctx context.Context, w io.Writer, x phylo.PhyloXML, n *alignment.Node) error {
	if n.Data.Duplication {
		x.Duplication()
	}
	if len(n.Data.Fragments) == 0 {
		return nil
	}

	x.Text("name", n.Data.Name)
	if f := n.Data.Fragments[0]; !f.Ancestral() {
		x.Taxonomy(f.Genome.Taxonomy)
		x.Property("Compara:genome_db_name", "xsd:string", f.Genome.Name)
	}

	aligned := "0"
	if r.aligned {
		aligned = "1"
	}

	for fragments := range r.sequencesOf(n) {
		sequence, err := r.Sequence(ctx, fragments, r.aligned)
		if err != nil {
			return err
		}
		locations := make([]string, len(fragments))
		for i, f := range fragments {
			locations[i] = fmt.Sprintf("%s:%d-%d", f.Sequence, f.Start, f.End)
		}

		x.Start("sequence")
		x.Text("location", strings.Join(locations, ","))
		x.Text("mol_seq", sequence, "is_aligned", aligned)
		x.End()
		if err := x.Flush(w); err != nil {
			return err
		}
	}
	return nil
}
