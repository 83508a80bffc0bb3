responses:
  ontology_ancestors_chart:
    type: object
    description: The term and its ancestors, by accession.
    additionalProperties: {$ref: OntologyChartNode}

schemas:
  OntologyTerm:
    go: ontology.entry
    description: A term of an ontology, such as the Gene Ontology or the Sequence Ontology.
    properties:
      accession: Accession of the term, such as SO:0000704.
      name: Name of the term.
      ontology: Short name of the ontology, such as GO or SO.
      namespace: Part of the ontology, such as biological_process.
      definition: Definition of the term.
      synonyms: Other names of the term.
      subsets: Subsets of the ontology that contain the term, such as goslim_generic.
      parents: The terms directly above this one. Absent with simple=1, and in related terms.
      children: The terms directly below this one. Absent with simple=1, and in related terms.

  OntologyChartNode:
    type: object
    description: A term and its parents. Each relation to parents is a key, such as is_a or part_of.
    required: [term]
    properties:
      term: {$ref: OntologyTerm, description: The term itself.}
    additionalProperties: {type: array, items: {$ref: OntologyTerm}}
