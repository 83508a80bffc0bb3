-- Made-up variants between the genes of chromosome 7, whose seq_region_id is 1. No sequence has the ID 9999.
INSERT INTO {variation.source} (source_id, name, version, description) VALUES
  (21, 'Archive dbSNP', 20261, 'Former names'), (22, 'HGMD', NULL, 'Mutations'), (23, 'dbVar', 1, 'Large variants');
INSERT INTO {variation.attrib} (attrib_id, attrib_type_id, value) VALUES (901, 3, 'invented_class');
UPDATE {variation.meta_coord} SET max_length = 5000;

CREATE TEMP TABLE v (id, name, source, start, end, strand, alleles, display);
INSERT INTO v VALUES
  (9001, 'rs1', 1, 12001, 12001, 1, 'A/G', 1),
  (9002, 'rs2', 1, 12002, 12002, -1, 'C/T', 1),
  (9003, 'rs3', 1, 12011, 12010, 1, '-/CA', 1),
  (9004, 'rs4', 1, 12021, 12022, 1, 'AC/-', 1),
  (9005, 'rs5', 1, 12031, 12031, 1, 'A/G', 1),
  (9006, 'rs6', 1, NULL, NULL, 1, '', 1),
  (9007, 'rs7', 1, 1, 1, 1, 'A/G', 1),
  (9008, 'CM8', 22, 12051, 12051, 1, 'HGMD_MUTATION', 1),
  (9009, 'rs9', 1, 12061, 12061, 1, 'A/C', 0),
  (9010, 'ss10', 1, 12071, 12071, 1, 'A/G/T', 1),
  (9011, 'COSV11', 2, 12081, 12081, 1, 'A/G', 1),
  (9012, 'rs12', 1, 41979, 41979, 1, 'A/G', 1), -- BRAF starts at the next base
  (9013, 'rs13', 1, 41980, 41980, 1, 'A/G', 1),
  (9014, 'rs14', 1, 56897, 56897, 1, 'A/G', 1), -- BRAF ends here
  (9015, 'rs15', 1, 56898, 56898, 1, 'A/G', 1);
INSERT INTO {variation.variation} (variation_id, source_id, name, class_attrib_id, somatic, display)
  SELECT id, source, name, 5, 0, display FROM v;
INSERT INTO v VALUES (9005, 'rs5', 1, 12041, 12041, 1, 'A/G', 1);
INSERT INTO {variation.variation_feature} (variation_feature_id, variation_id, variation_name, source_id, seq_region_id,
  seq_region_start, seq_region_end, seq_region_strand, allele_string, display, map_weight, somatic, consequence_types,
  variation_set_id)
  SELECT 9000 + rowid, id, name, source, IIF(name = 'rs7', 9999, 1), start, end, strand, alleles, display, 1, 0,
    'intergenic_variant', '' FROM v WHERE start IS NOT NULL;
UPDATE {variation.variation_feature} SET clinical_significance = 'benign,pathogenic', ancestral_allele = 'G'
  WHERE variation_name IN ('rs1', 'rs699');

INSERT INTO {variation.variation_synonym} (variation_synonym_id, variation_id, source_id, name) VALUES
  (901, 9001, 21, 'rs101'), (902, 9001, 22, 'CM1'), (903, 9001, 1, NULL), (904, 9002, 21, 'rs102');
INSERT INTO {variation.failed_description} VALUES (2, 'Another reason');
INSERT INTO {variation.failed_variation} VALUES (901, 9009, 2), (902, 9009, 1);
INSERT INTO {variation.variation_set_variation} VALUES (9011, 1);
INSERT INTO {variation.publication} (publication_id, pmid) VALUES (7, 7);
INSERT INTO {variation.variation_citation} (variation_id, publication_id) VALUES (9007, 7);

-- Samples 1 and 2 are in population 2. The genotypes 1 to 3 are AA, GA and GGAA, of which a triploid has three.
INSERT INTO {variation.meta} VALUES (99, 1, 'ploidy', '3');
INSERT INTO {variation.population} (population_id, name, freqs_from_gts, display) VALUES
  (3, 'Counted', 1, 'UNDISPLAYABLE'), (4, 'Stored', 0, 'LD'), (5, 'Merged:ALL', 0, 'LD');
INSERT INTO {variation.sample} VALUES (3, 1, 'SAMPLE:3');
INSERT INTO {variation.sample_population} VALUES (3, 3), (1, 3), (1, 4);
INSERT INTO {variation.genotype_code} (genotype_code_id, allele_code_id, haplotype_id)
  SELECT column1, allele_code_id, column2 FROM (VALUES (1, 1, 'A'), (1, 2, 'A'), (2, 2, 'A'), (2, 1, 'G'), (3, 1, 'G'),
    (3, 2, 'G'), (3, 3, 'A'), (3, 4, 'A')) JOIN {variation.allele_code} ON allele = column3;
INSERT INTO {variation.compressed_genotype_var} VALUES
  (9001, 11, x'030301010202'), (9001, 12, x'01020102020f'), (9006, NULL, x'0102');
INSERT INTO {variation.allele} (allele_id, variation_id, subsnp_id, allele_code_id, population_id, frequency, count)
  SELECT column1, column2, column3, allele_code_id, column5, column6, column7 FROM (VALUES
    (9001, 9001, NULL, 'A', 4, 0.25, 1), (9002, 9001, NULL, 'G', 4, 0.75, 3), (9003, 9001, 13, 'G', 4, 0.4, NULL),
    (9004, 9001, 13, 'A', 4, 0.6, NULL), (9005, 9001, NULL, 'A', 1, 1, 2), (9006, 9001, NULL, 'G', 1, 0, 0),
    (9007, 9006, NULL, 'C', NULL, NULL, NULL), (9008, 9010, NULL, 'A', 4, 1, 8), (9009, 9010, NULL, 'A', 3, 1, 6),
    (9010, 9010, NULL, 'A', 2, 1, 4)
  ) JOIN {variation.allele_code} ON allele = column4;
INSERT INTO {variation.population_genotype} VALUES (9001, 9001, 13, 2, 0.5, 4, NULL), (9002, 9001, NULL, 1, NULL, 4, 3);

-- Only rs699 and rs1 keep effects. rs699 gets two more alleles.
DELETE FROM {variation.transcript_variation} WHERE feature_stable_id <> 'ENST00000288602' OR variation_feature_id NOT IN
  (SELECT variation_feature_id FROM {variation.variation_feature} WHERE variation_name = 'rs699');
INSERT INTO {variation.transcript_variation} (transcript_variation_id, variation_feature_id, feature_stable_id,
  allele_string, consequence_types, codon_allele_string, pep_allele_string, cds_start, cds_end, cdna_start, cdna_end,
  translation_start, translation_end, somatic, display, sift_prediction, sift_score, polyphen_prediction,
  polyphen_score)
  SELECT column1, variation_feature_id, feature_stable_id, column2, column3, column4, column5, cds_start, cds_end,
    cdna_start, cdna_end, translation_start, translation_end, 0, 1, column6, 0.01, column7, 0.2
  FROM {variation.transcript_variation}, (VALUES
    (90001, 'G/A', 'stop_gained,splice_region_variant', 'TGG/TGA', 'W/*', NULL, NULL),
    (90002, 'G/C', 'missense_variant', 'TGG/TGC', 'W/C', 'deleterious', 'benign'));
INSERT INTO {variation.transcript_variation} (transcript_variation_id, variation_feature_id, feature_stable_id,
  allele_string, consequence_types, cdna_start, cdna_end, hgvs_genomic, hgvs_transcript, hgvs_protein, somatic, display)
  VALUES (90003, 9001, 'ENST00000288602', 'T/C', NULL, NULL, NULL, '7:g.1', 't:c.2', 'p:p.3', 0, 1),
    (90004, 9001, 'ENST0', 'T', '5_prime_UTR_variant', 5, 6, 'NULL', '', '', 0, 1),
    (90005, 9008, 'ENST0', 'T/C', '5_prime_UTR_variant', 5, 5, NULL, NULL, NULL, 0, 1),
    (90006, 9011, 'ENST0', 'T/C', '5_prime_UTR_variant', 5, 5, NULL, NULL, NULL, 0, 1);

-- The classes 6, 8 and 9 are deletion, copy_number_variation and probe.
CREATE TEMP TABLE s (id, name, class, sequence, start, end, evidence);
INSERT INTO s VALUES
  (901, 'nsv1', 6, 1, 12101, 12200, 0), (902, 'nssv2', 8, 1, 12111, 12190, 1), (903, 'nsv3', 901, 1, 12301, 12400, 0),
  (904, 'nsv4', 9, 1, 12151, 12160, 0), (905, 'nsv5', 8, 1, 12121, 12130, 0), (906, 'nsv6', 8, 1, 12501, 12600, 0),
  (907, 'nssv7', 8, 9999, 1, 9, 1);
INSERT INTO {variation.structural_variation} (structural_variation_id, variation_name, source_id, class_attrib_id,
  is_evidence, somatic) SELECT id, name, 23, class, evidence, 0 FROM s;
INSERT INTO {variation.structural_variation_feature} (structural_variation_feature_id, structural_variation_id,
  variation_name, source_id, class_attrib_id, is_evidence, somatic, seq_region_id, seq_region_start, seq_region_end,
  seq_region_strand) SELECT id, id, name, 23, class, evidence, 0, sequence, start, end, 1 FROM s;
INSERT INTO {variation.study} (study_id, source_id, name, description, url, external_reference) VALUES
  (2, 23, 'nstd2', 'A study', 'https://example.org/2', 'PMID:2'), (3, 23, 'nstd3', NULL, NULL, '0'),
  (4, 23, 'nstd4', NULL, NULL, 'NULL');
INSERT INTO {variation.associate_study} VALUES (2, 3);
UPDATE {variation.structural_variation} SET study_id = 2, alias = 'first', validation_status = 'high quality',
  copy_number = 3, clinical_significance = 'benign' WHERE variation_name = 'nsv1';
INSERT INTO {variation.structural_variation_association} VALUES (901, 903), (901, 902), (901, 999), (906, 907);
INSERT INTO {variation.failed_structural_variation} VALUES (1, 905, 2), (2, 905, 1);

-- The phenotypes 1 and 2 have accessions, and 5 has none.
INSERT INTO {variation.phenotype} (phenotype_id, description, class_attrib_id)
  SELECT 6, NULL, class_attrib_id FROM {variation.phenotype} WHERE phenotype_id = 1;
INSERT INTO {variation.phenotype_ontology_accession} (phenotype_id, accession, mapping_type) VALUES
  (6, 'HP:6', 'is'), (2, 'HP:6', 'involves');
INSERT INTO {variation.phenotype_feature} (phenotype_feature_id, phenotype_id, source_id, study_id, type, object_id,
  is_significant, seq_region_id, seq_region_start, seq_region_end) VALUES
  (9001, 1, 1, 2, 'Variation', 'rs1', 1, 1, 12001, 12001),
  (9002, 5, 1, NULL, 'Variation', 'rs1', 1, 1, 12001, 12001),
  (9003, 5, 1, NULL, 'Variation', 'rs1', 1, 1, 12001, 12001),
  (9004, 2, 1, NULL, 'Variation', 'rs1', 0, 1, 12001, 12001),
  (9005, 6, 1, NULL, 'Variation', 'rs1', 1, 1, 12001, 12001),
  (9006, 6, 1, 3, 'QTL', 'q1', 1, 1, 12101, 12300),
  (9007, 6, 1, NULL, 'RegulatoryFeature', 'r1', 1, 1, 12101, 12200),
  (9008, 6, 23, NULL, 'SupportingStructuralVariation', 'nssv2', 1, 1, 12111, 12190),
  (9009, 6, 99, NULL, 'QTL', 'unknown source', 1, 1, 12101, 12101),
  (9010, 6, NULL, NULL, 'QTL', 'no source', 1, 1, 12101, 12101),
  (9011, 6, 1, NULL, 'QTL', 'unknown sequence', 1, 9999, 1, 1),
  (9012, 6, 1, NULL, 'QTL', 'no place', 1, NULL, NULL, NULL),
  (9013, 1, 1, 4, 'Variation', 'rs4', 1, 1, 12021, 12022),
  (9014, 2, 1, NULL, 'Variation', 'rs4', 1, 1, 12021, 12022);
ALTER TABLE {variation.phenotype_feature} ADD COLUMN DNA_type;
UPDATE {variation.phenotype_feature} SET DNA_type = IIF(phenotype_id = 1, 'Germline', 'Somatic')
  WHERE object_id = 'rs4';
INSERT INTO {variation.attrib_type} (attrib_type_id, code, name) VALUES (99, 'variation_names', '');
INSERT INTO {variation.phenotype_feature_attrib} SELECT 9001, attrib_type_id, column2 FROM (VALUES
  ('variation_names', 'rs1,rs2'), ('odds_ratio', '1.5'), ('p_value', NULL), ('pubmed_id', '1,2'))
  JOIN {variation.attrib_type} ON code = column1;

-- The deletion nsv1 has a phenotype of its own.
INSERT INTO {variation.phenotype_feature} (phenotype_feature_id, phenotype_id, source_id, type, object_id,
  is_significant, seq_region_id, seq_region_start, seq_region_end)
  VALUES (9901, 5, 23, 'StructuralVariation', 'nsv1', 1, 1, 12161, 12190);

-- rs6 is on two more chips.
INSERT INTO {variation.variation_set} (variation_set_id, name) VALUES (91, 'Chip B'), (92, 'Chip A');
INSERT INTO {variation.variation_set_structure} (variation_set_super, variation_set_sub)
  SELECT variation_set_id, column1 FROM {variation.variation_set}, (VALUES (91), (92))
  WHERE name = 'Genotyping chip variants';
INSERT INTO {variation.variation_set_variation} VALUES (9006, 91), (9006, 92);
