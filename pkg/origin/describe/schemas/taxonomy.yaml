schemas:
  Taxon:
    go: taxonomy.entry
    description: A species or another node of the NCBI taxonomy.
    properties:
      id: NCBI taxon ID, as a string.
      scientific_name: Scientific name, such as Homo sapiens.
      name: The same as scientific_name.
      leaf: 1 if the taxon has no children, otherwise 0.
      tags: All names of the taxon, by their class, such as common_name or synonym.
      parent: The taxon directly above this one. Absent with simple=1, and in related taxa.
      children: The taxa directly below this one. An ancestor in a classification has only the child in that lineage.
