schemas:
  SearchResponse:
    go: search.searchResponse
    description: The results of a search.
    properties:
      species: Production name of the species. With exact_only, the name as it was requested.
      query: The text that was searched for, without surrounding spaces and quotes.
      unambiguous: True if the first result is an exact match, and no other result is as good.
      exact_only: True if the results come from the lookups of an upstream server, which finds only whole names.
      notes: Sentences for the user, such as why the text has no result.
      results: The matches, best first.
      suggestions: Up to five genes with a similar name, if the text matches no name. They are never exact.
  SearchResult:
    go: search.searchResult
    description: One match of a search.
    properties:
      type:
        description: Kind of the match.
        enum: [gene, transcript, translation, exon, variant, interval]
      id: Stable ID without a version, a variant's name or notation, or an interval as name:start-end.
      name: Symbol or display name. Without one, the ID.
      description: Description of the gene, the class and alleles of a known variant, or the kind of a notation.
      biotype: Biotype of a gene or transcript.
      location: Position on the genome as name:start-end, counted from 1. Translations and notations have none.
      alternative: True if the gene is on a patch, an alternative haplotype or an LRG.
      gene_id: Stable ID of the gene of a transcript, translation or exon.
      gene_name: Symbol of that gene.
      transcript_id: Stable ID of the transcript itself, of a translation's transcript, or of one that has the exon.
      matched:
        description: What the text is to this result. xref is an ID of another database, or a transcript's name.
        enum: [id, symbol, synonym, xref, notation, location, description]
      matched_text: The whole name that matched, such as the synonym, or the description.
      exact: True if the text is the whole name, apart from case. False for its beginning, and for a description.
