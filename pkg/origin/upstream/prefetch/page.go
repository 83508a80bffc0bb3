package prefetch

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/url"
	"slices"
)

// This file repeats the requests of gene.js in pkg/edge/dashboard/assets. TestPrefetchedPage in pkg/test/e2e/browser
// fails if the page sends another one.

const (
	variantsPart = 100_000 // bases in one part of the list of known variants
	mostLetters  = 100     // bases that the view of a short gene is widened to
	mostBases    = 200     // a longer view has no track of bases
	basesTile    = 1 << 12

	mostTranslated  = 400 // a longer view has no amino acids
	tailLength      = 12  // bases at the end of a CDS that are compared with the genome
	transcriptTile  = 1 << 17
	transcriptParts = "feature=cds&feature=exon&feature=transcript"
)

// layers lists the tracks, as tracks.js does.
var layers = []struct {
	query     string
	database  string // the kind of database without which the page has no such track
	sizes     []int  // of tiles, ascending
	mostTiles int    // the widest view, in the largest tiles
}{
	{"feature=gene", "", []int{1 << 20, 1 << 22}, 16},
	{"feature=regulatory", "funcgen", []int{1 << 18}, 4},
	{"feature=variation", "variation", []int{1 << 13}, 4},
	{transcriptParts, "", []int{transcriptTile}, 4},
}

// feature is a response of /lookup.
type feature struct {
	ID       string `json:"id"`
	Name     string `json:"display_name"`
	Type     string `json:"object_type"`
	Species  string `json:"species"`
	Sequence string `json:"seq_region_name"`
	Start    int    `json:"start"`
	End      int    `json:"end"`

	Transcripts []transcript `json:"Transcript"`
}

type transcript struct {
	ID          string    `json:"id"`
	Canonical   int       `json:"is_canonical"`
	Translation *struct{} `json:"Translation"`
}

// read fetches a response and decodes it. It leaves value as it is if the server rejects the request.
func (f *fetcher) read(ctx context.Context, target string, value any) error {
	r, err := f.get(ctx, call{target: target, wantsBody: true})
	if err != nil || r.isRejection() {
		return err
	}

	if err := json.Unmarshal(r.body, value); err != nil {
		return fmt.Errorf("%s: the response has an unknown form: %w", target, err)
	}

	return nil
}

// fetchSpecies returns the kinds of database of each species that the server lists.
func (f *fetcher) fetchSpecies(ctx context.Context) (map[string][]string, error) {
	var list struct {
		Species []struct {
			Name   string
			Groups []string
		}
	}
	err := f.read(ctx, "/info/species?division=", &list)

	databases := map[string][]string{}
	for _, species := range list.Species {
		databases[species.Name] = species.Groups
	}

	return databases, err
}

// fetchPage stores what the page of a gene shows when each of its panels is opened.
func (f *fetcher) fetchPage(ctx context.Context, gene feature) error {
	species, id := url.PathEscape(gene.Species), url.PathEscape(gene.ID)
	ofSpecies := "species=" + url.QueryEscape(gene.Species)

	bySpecies, err := f.databases()
	if err != nil {
		return err
	}

	databases := bySpecies[gene.Species]
	if databases == nil {
		var sources []struct{}
		if err := f.read(ctx, "/info/variation/"+species, &sources); err != nil {
			return err
		}
		if len(sources) > 0 {
			databases = []string{"variation"}
		}
	}

	if err := f.read(ctx, "/lookup/id/"+id+"?expand=1&mane=1&"+ofSpecies, &gene); err != nil {
		return err
	}

	if gene.Transcripts == nil { // a server without MANE transcripts rejects that request, and the page sends this one
		if err := f.read(ctx, "/lookup/id/"+id+"?expand=1&"+ofSpecies, &gene); err != nil {
			return err
		}
	}

	var sequence struct{ Length int }
	if err := f.read(ctx, "/info/assembly/"+species+"/"+url.PathEscape(gene.Sequence), &sequence); err != nil {
		return err
	}

	// Of a gene that crosses the origin of a circular sequence, the page shows the part after the origin.
	if gene.Start > gene.End {
		gene.Start = 1
	}

	targets := []string{
		"/lookup/id/" + id + "?" + ofSpecies, // for /search
		"/lookup/id/" + id + "?expand=1",     // for scripts
		"/xrefs/id/" + id + "?all_levels=1&" + ofSpecies,
		"/homology/id/" + species + "/" + id + "?cigar_line=0&sequence=none",
		"/genetree/member/id/" + species + "/" + id + "?sequence=none",
	}
	if gene.Name != "" {
		symbol := "/lookup/symbol/" + species + "/" + url.PathEscape(gene.Name)
		targets = append(targets, symbol, symbol+"?expand=1")
	}
	if slices.Contains(databases, "variation") {
		if err := f.fetchVariants(ctx, gene); err != nil {
			return err
		}

		firstPart := gene.intervalPath(gene.Start, min(gene.End, gene.Start+variantsPart))
		targets = append(targets, "/phenotype/gene/"+species+"/"+id+"?include_associated=1",
			"/overlap/region/"+firstPart+"?feature=variation")
	}

	proteins, err := f.proteinTargets(ctx, gene, sequence.Length)
	if err != nil {
		return err
	}

	tiles := gene.tileTargets(sequence.Length, databases)
	for _, target := range slices.Concat(targets, gene.sequenceTargets(), tiles, proteins) {
		if _, err := f.get(ctx, call{target: target}); err != nil {
			return err
		}
	}

	return nil
}

// intervalPath writes the species and an interval of the gene's sequence as path segments.
func (gene feature) intervalPath(start, end int) string {
	return fmt.Sprintf("%s/%s:%d-%d", url.PathEscape(gene.Species), url.PathEscape(gene.Sequence), start, end)
}

// sequenceTargets asks for the protein or cDNA of the canonical transcript. Without one, the page may select any.
func (gene feature) sequenceTargets() []string {
	selected := gene.Transcripts
	canonical := slices.IndexFunc(selected, func(t transcript) bool { return t.Canonical == 1 })
	if canonical >= 0 {
		selected = selected[canonical : canonical+1]
	}

	var targets []string
	for _, t := range selected {
		query := url.Values{"content-type": {"text/x-fasta"}, "species": {gene.Species}, "type": {"cdna"}}
		if t.Translation != nil {
			query.Set("type", "protein")
		}
		if t.ID == gene.ID {
			query.Set("object_type", "transcript")
		}

		targets = append(targets, "/sequence/id/"+url.PathEscape(t.ID)+"?"+query.Encode())
	}

	return targets
}

// firstView returns the interval that the tracks show at first.
func (gene feature) firstView(sequenceLength int) (start, end int) {
	length := gene.End - gene.Start + 1
	flank := max(length/20, (mostLetters-length)/2)

	return max(gene.Start-flank, 1), min(gene.End+flank, sequenceLength)
}

// tiles returns the places of the tiles of one size that cover the first view.
func (gene feature) tiles(size, sequenceLength int) []string {
	start, end := gene.firstView(sequenceLength)

	var places []string
	for i := (start - 1) / size; i*size < end; i++ {
		places = append(places, gene.intervalPath(i*size+1, min((i+1)*size+1, sequenceLength)))
	}

	return places
}

// codingPart is a CDS feature of /overlap.
type codingPart struct {
	Type               string `json:"feature_type"`
	Parent             string
	Start, End, Strand int
}

// tail returns the last bases of the part.
func (part codingPart) tail() (start, end int) {
	if part.Strand < 0 {
		return part.Start, min(part.End, part.Start+tailLength-1)
	}

	return max(part.Start, part.End-tailLength+1), part.End
}

// proteinTargets asks for all that proteins.js may need for the amino acids in the first view of a short gene.
func (f *fetcher) proteinTargets(ctx context.Context, gene feature, sequenceLength int) ([]string, error) {
	start, end := gene.firstView(sequenceLength)
	if end-start+1 > mostTranslated {
		return nil, nil
	}

	inView := map[string]bool{} // by transcript
	last := map[string]codingPart{}

	for _, place := range gene.tiles(transcriptTile, sequenceLength) {
		var parts []codingPart
		if err := f.read(ctx, "/overlap/region/"+place+"?"+transcriptParts, &parts); err != nil {
			return nil, err
		}

		for _, part := range parts {
			if part.Type != "cds" {
				continue
			}
			last[part.Parent] = part

			crossesOrigin := part.Start > part.End
			if crossesOrigin || (part.End >= start && part.Start <= end) {
				inView[part.Parent] = true
			}
		}
	}

	var targets []string
	for _, id := range slices.Sorted(maps.Keys(inView)) {
		call := "/sequence/id/" + url.PathEscape(id) + "?object_type=transcript&species=" + url.QueryEscape(gene.Species)
		tail := fmt.Sprintf("/sequence/region/%s:%d", gene.intervalPath(last[id].tail()), last[id].Strand)
		targets = append(targets, call+"&type=protein", call+"&type=cds", tail)
	}

	return targets, nil
}

// tileTargets asks for the tiles of the first view of the tracks.
func (gene feature) tileTargets(sequenceLength int, databases []string) []string {
	start, end := gene.firstView(sequenceLength)
	view := end - start + 1

	var targets []string
	addTiles := func(endpoint, query string, size int) {
		for _, place := range gene.tiles(size, sequenceLength) {
			targets = append(targets, endpoint+place+query)
		}
	}

	if view <= mostBases {
		addTiles("/sequence/region/", "", basesTile)
	}

	for _, layer := range layers {
		size := layer.sizes[len(layer.sizes)-1]
		isLoaded := layer.database == "" || slices.Contains(databases, layer.database)
		if !isLoaded || view > size*layer.mostTiles {
			continue
		}

		fitting := slices.IndexFunc(layer.sizes, func(size int) bool { return view <= 4*size })
		if fitting >= 0 {
			size = layer.sizes[fitting]
		}
		addTiles("/overlap/region/", "?"+layer.query, size)
	}

	return targets
}
