shared:
  measures: &measures
    population_name: Population whose genotypes were used.
    r2: Squared correlation of the two variants' alleles, from 0 to 1. It is a string with six decimals.
    d_prime: Normalised coefficient of linkage disequilibrium, from 0 to 1. It is a string with six decimals.

schemas:
  LinkageDisequilibrium:
    go: ld.linkedPair
    description: The linkage disequilibrium of two variants in a population.
    properties:
      <<: *measures
      variation1: Name of the first variant.
      variation2: Name of the second variant.

  LinkedVariant:
    go: ld.linkedVariant
    description: A variant in linkage disequilibrium with the requested one. attribs=1 selects this form.
    properties:
      <<: *measures
      variation: Name of the linked variant.
      chr: Chromosome on which it lies.
      start: Its first position, counted from 1.
      end: Its last position, inclusive.
      strand: 1 for the forward strand, -1 for the reverse strand.
      consequence_type: Its most severe consequence, as a Sequence Ontology term.
      clinical_significance: Its clinical classifications, such as pathogenic or benign.
