package main

import (
	"strings"
	"testing"
)

// Known variants are never downloaded, so a script that fails on their null needs another way out.
func TestDownloadWithoutKnownVariants(t *testing.T) {
	const askVariant = "GET " + rest115 + missense
	skipCostly(t)

	root := t.TempDir()
	writeSite(t, root)
	d := newDownloadRig(t, root)

	j := d.start("--no-known-variants")
	answer := j.send(t.Context(), askVariant)
	j.end(0)
	if !strings.Contains(answer, "missense_variant") || strings.Contains(answer+j.said, "colocated_variants") {
		t.Errorf("got %.500s and the summary\n%swant consequences, and no word of colocated_variants", answer, j.said)
	}

	j = d.start()
	j.ask(askVariant, "missense_variant", `"colocated_variants":null`)
	j.end(0, "--no-known-variants", "--variants", "--upstream")
}
