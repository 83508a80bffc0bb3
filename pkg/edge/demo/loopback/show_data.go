package loopback

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"mirrornet/pkg/util/shellquote"
)

// showGene describes the gene in the response to a lookup. It prints nothing for other responses.
func (d *demo) showGene(lookup *http.Response) {
	var gene struct {
		ID, Species, Biotype string
		Symbol               string `json:"display_name"`
		Sequence             string `json:"seq_region_name"`
		Start, End           int
	}
	if json.NewDecoder(lookup.Body).Decode(&gene) != nil || gene.ID == "" {
		return
	}

	name := gene.ID
	if gene.Symbol != "" {
		name = fmt.Sprintf("%s (%s)", gene.Symbol, gene.ID)
	}
	fmt.Fprintf(d.Out, "  %s, %s, at %s:%d-%d  (a gene of %s)\n",
		name, gene.Biotype, gene.Sequence, gene.Start, gene.End, gene.Species)
}

// showVariant prints the consequence of the variant in the origin's example, if the data has one.
func (d *demo) showVariant(ctx context.Context, p place) error {
	target, err := d.example(ctx, "/vep/{species}/region/{region}/{allele}")
	if err != nil || target == "" {
		return err
	}
	target = asJSON(target)

	response, err := d.ask(ctx, p, target)
	if err != nil {
		return err
	}

	var results []struct {
		Consequence string                   `json:"most_severe_consequence"`
		Transcripts []struct{ HGVSp string } `json:"transcript_consequences"`
	}
	if json.NewDecoder(response.Body).Decode(&results) != nil || len(results) == 0 {
		return fmt.Errorf("%s%s returned no consequence (%s); the origin's log is %s",
			p.url(), target, response.Status, d.log("origin"))
	}

	summary := results[0].Consequence
	for _, transcript := range results[0].Transcripts {
		change, err := url.PathUnescape(transcript.HGVSp)
		if err == nil && change != "" {
			summary += ", " + change
			break
		}
	}
	fmt.Fprintf(d.Out, "$ curl -s %s\n  %s  (the consequence of a variant)\n",
		shellquote.Word(p.url()+target), summary)
	return nil
}

// asJSON makes a target return JSON to any client.
func asJSON(target string) string {
	if strings.Contains(target, "?") {
		return target + ";content-type=application/json"
	}
	return target + "?content-type=application/json"
}
