# The catalogue always lists these endpoints. The document omits them if the server lacks this kind of database.
needs:
  info_compara_methods: compara
  info_compara_species_sets: compara
  taxonomy_classification: compara
  taxonomy_id: compara
  taxonomy_name: compara
  ontology_ancestors: ontology
  ontology_ancestors_chart: ontology
  ontology_descendants: ontology
  ontology_id: ontology
  ontology_name: ontology
  info_variation: variation
  info_variation_population_name: variation
  info_variation_populations: variation
