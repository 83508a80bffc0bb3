package sample

import (
	"fmt"
	"slices"
	"strings"
)

// fragments adds unusual transcripts for testing rare consequences. One gene on each strand gets three: with an
// incomplete CDS start, with an incomplete CDS end, and with a premature stop.
func (a *annotator) fragments() {
	if a.name != "homo_sapiens" {
		return
	}
	for _, strand := range []int{1, -1} {
		for _, p := range a.placed {
			if p.spec.strand != strand || p.spec.transcripts != nil || len(p.transcripts) < 4 {
				continue
			}
			early, ok := p.withEarlyStop(stops(p.spec.chromosome))
			if !ok {
				continue
			}
			p.transcripts = append(slices.Clip(p.transcripts), p.withoutCDSStart(), p.withoutCDSEnd(), early)
			for i := len(p.transcripts) - 3; i < len(p.transcripts); i++ {
				p.stables = append(p.stables, a.transcript(p, i, p.transcripts[i]))
			}
			if a.rare.seq == nil {
				a.rare = p
			}
			break
		}
	}
}

// withoutCDSStart returns a transcript that starts at the second base of a codon.
func (g gene) withoutCDSStart() transcript {
	whole := g.transcripts[0]
	t := transcript{biotype: whole.biotype, exons: append([]span(nil), whole.exons[1:]...), lead: 1, open: "cds_start_NF"}
	for whole.offset(t.exons[0].from)%3 != t.lead {
		t.exons[0].from++
	}
	t.coding = &span{t.exons[0].from, whole.coding.to}
	return t
}

// withoutCDSEnd returns a transcript that ends at the second base of a codon.
func (g gene) withoutCDSEnd() transcript {
	whole := g.transcripts[0]
	n := len(whole.exons) - 1
	t := transcript{biotype: whole.biotype, exons: append([]span(nil), whole.exons[:n]...), open: "cds_end_NF"}
	last := &t.exons[n-1]
	for whole.offset(last.to-1)%3 != 1 {
		last.to--
	}
	t.coding = &span{whole.coding.from, last.to}
	return t
}

// withEarlyStop returns a target of nonsense-mediated decay: a skipped exon shifts the frame and causes a stop before
// the last exon. If every candidate's CDS is too short, ok is false.
func (g gene) withEarlyStop(stops string) (t transcript, ok bool) {
	whole := g.transcripts[0]
	for skip := len(whole.exons) - 3; skip > 1; skip-- {
		t = transcript{biotype: "nonsense_mediated_decay", coding: &span{whole.coding.from, whole.coding.to}}
		t.exons = append(append(t.exons, whole.exons[:skip]...), whole.exons[skip+1:]...)
		cds := t.cds(g.seq)
		for i := 0; i+3 <= len(cds); i += 3 {
			if !strings.Contains(stops, string(cds[i:i+3])) {
				continue
			}
			for t.offset(t.coding.to-1) != i+2 {
				t.coding.to--
			}
			if i > 3*70 && t.coding.to <= t.exons[len(t.exons)-2].to {
				return t, true
			}
			break
		}
	}
	return t, false
}

// marks returns a transcript's attributes as code and value.
func (t transcript) marks() (list [][2]string) {
	if t.open != "" {
		list = append(list, [2]string{t.open, "1"})
	}
	if t.biotype == "miRNA" { // a stem of two arms, one of which holds the mature part
		n := t.exons[0].to - t.exons[0].from
		arm := n/2 - 3
		list = append(list, [2]string{"miRNA", "9-30"},
			[2]string{"ncRNA", fmt.Sprintf("1:%d\t(%d.%d)%d", n, arm, n-2*arm, arm)})
	}
	return list
}
