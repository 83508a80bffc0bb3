package vep

import (
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/ensembl/batch"
	"mirrornet/pkg/genomedb/annotation"
)

// options holds the parameters of a request.
type options struct {
	collection annotation.Collection
	// basic and primary restrict the transcripts to these GENCODE sets.
	basic, primary bool
	strict         bool   // warnings and skipped inputs are errors
	namesOnly      bool   // the request is the recoder's, which predicts no consequences
	failed         bool   // include known variants that failed Ensembl's quality control
	transcript     string // if set, the only transcript to report
	// upstream and downstream are the maximum distances to a transcript.
	upstream, downstream int

	minimal                                                      bool
	shift, shiftGenomic                                          bool
	hgvs, ambiguousHGVS                                          bool
	class, vcf, ambiguity                                        bool
	versions, numbers, protein, domains, ccds, refseq, canonical bool
	uniprot, tsl, appris, mane, mirna                            bool

	choice choice
	order  []criterion

	local FileOptions
}

// distance is the default of upstream and downstream.
const distance = 5000

func readOptions(c ensembl.Call) (o options, err error) {
	on := func(name string) bool { return batch.Flag(c, name) }
	o = options{
		basic: on("gencode_basic"), primary: on("gencode_primary"), failed: on("failed"), minimal: on("minimal"),
		shift: on("shift_3prime"), shiftGenomic: on("shift_genomic"), hgvs: on("hgvs"), ambiguousHGVS: on("ambiguous_hgvs"),
		class: on("variant_class"), vcf: on("vcf_string"), ambiguity: on("ambiguity"),
		versions: on("transcript_version"), numbers: on("numbers"), protein: on("protein"), domains: on("domains"),
		ccds:   on("ccds"),
		refseq: on("xref_refseq"), canonical: on("canonical"), uniprot: on("uniprot"), tsl: on("tsl"), appris: on("appris"),
		mane: on("mane"), mirna: on("mirna"), strict: on("strict"),
	}
	o.local, _ = c.Local.(FileOptions)

	for _, pair := range [][2]string{{"refseq", "gencode_basic"}, {"refseq", "merged"},
		{"gencode_primary", "gencode_basic"}, {"gencode_primary", "refseq"}} {
		if on(pair[0]) && on(pair[1]) {
			return o, ensembl.BadRequest("ERROR: Can't use --%s and --%s together\n", pair[0], pair[1])
		}
	}
	switch {
	case on("refseq"):
		o.collection = annotation.RefSeq
	case on("merged"):
		o.collection = annotation.Merged
	}
	if id := batch.Option(c, "transcript_id"); id != "" && len(id) < 25 &&
		strings.Trim(strings.ToUpper(id), "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_.") == "" {
		o.transcript = id
	}
	if o.upstream, o.downstream, err = readDistance(batch.Option(c, "distance")); err != nil {
		return o, err
	}
	for i, name := range choices {
		if on(name) {
			o.choice = choice(i + 1)
			break
		}
	}
	o.order, err = readOrder(batch.Option(c, "pick_order"))
	return o, err
}

// maxDistance is the largest accepted distance parameter.
const maxDistance = 5_000_000

// readDistance parses "N" or "UPSTREAM,DOWNSTREAM".
func readDistance(text string) (up, down int, err error) {
	if text == "" {
		return distance, distance, nil
	}
	first, second, _ := strings.Cut(text, ",")
	numbers := [2]int{}
	for i, part := range []string{first, second} {
		part = strings.TrimSpace(part)
		if part == "" && i == 1 {
			continue
		}
		if numbers[i], err = strconv.Atoi(part); err != nil || numbers[i] < 0 || numbers[i] > maxDistance {
			return 0, 0, ensembl.BadRequest("distance is '%s': give a number of bases from 0 to %d, or two as "+
				"upstream,downstream", text, maxDistance)
		}
	}
	if numbers[1] == 0 {
		numbers[1] = numbers[0]
	}
	return numbers[0], numbers[1], nil
}

func readOrder(text string) (order []criterion, err error) {
	if text == "" || text == "0" {
		return defaultOrder, nil
	}
	for name := range strings.SplitSeq(text, ",") {
		i := slices.Index(criteria, name)
		if i < 0 {
			return nil, ensembl.BadRequest("ERROR: \"%s\" is not a valid value for --pick_order\nValid values: %s\n", name,
				strings.Join(criteria, ", "))
		}
		order = append(order, criterion(i))
	}
	return order, nil
}
