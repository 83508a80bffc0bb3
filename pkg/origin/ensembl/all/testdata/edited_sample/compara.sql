-- The members 1 to 5 are the BRCA2 of human, chimpanzee, mouse and twice rat. The clades 1 to 7 are the mammals, the
-- primates with human and chimpanzee, and the rodents with mouse and rat.
INSERT INTO {compara.ncbi_taxa_name} VALUES
  (9443, '74.5', 'ensembl timetree mya'), (9989, '0', 'ensembl timetree mya');
UPDATE {compara.species_tree_node} SET node_name = 'Mus musculus strain A' WHERE node_id = 6;

UPDATE {compara.homology} SET n = 300, s = 100, dn = 0.1, ds = 0.3, lnl = -12.5, goc_score = 75, wga_coverage = 99.5,
  is_high_confidence = 1;
UPDATE {compara.homology} SET ds = 0.31, species_tree_node_id = NULL WHERE homology_id IN
  (SELECT homology_id FROM {compara.homology_member} WHERE seq_member_id = 4);
UPDATE {compara.homology} SET ds = 0 WHERE homology_id IN
  (SELECT homology_id FROM {compara.homology_member} WHERE seq_member_id = 5);
CREATE TABLE {compara.method_link_species_set_attr} AS
  SELECT method_link_species_set_id, 0.3 AS threshold_on_ds FROM {compara.method_link_species_set};

-- Short sequences. The chimpanzee's gene does not code.
UPDATE {compara.sequence} SET sequence = IIF(sequence_id = 2, 'ACG', 'MKV');
UPDATE {compara.other_member_sequence} SET sequence = 'ATGAAAGTT';
UPDATE {compara.seq_member} SET source_name = 'ENSEMBLTRANS', display_label = NULL WHERE seq_member_id = 2;
UPDATE {compara.homology_member} SET cigar_line = IIF(seq_member_id = 3, NULL, 'MD2M');
UPDATE {compara.gene_align_member} SET cigar_line = IIF(seq_member_id = 2, '2MDMD', 'MD2MD');

UPDATE {compara.gene_tree_node_attr} SET node_type = 'dubious', duplication_confidence_score = 0, bootstrap = NULL
  WHERE node_type = 'duplication' AND node_id < 10;
UPDATE {compara.gene_tree_root} SET species_tree_root_id = NULL WHERE root_id = 1;

-- An alternative tree of two primates, with a node of no clade. It comes before its final tree.
INSERT INTO {compara.gene_tree_root} VALUES (-3, 'other', 0, 1, NULL, 1, NULL);
INSERT INTO {compara.gene_tree_node} VALUES
  (-3, NULL, -3, 1, 0, NULL), (-2, -3, -3, 2, 0.5, 1), (-1, -3, -3, 3, 0.25, 2);

-- The primates lose a gene, and the rodents gain one.
UPDATE {compara.CAFE_species_gene} SET n_members = column2, pvalue = column3 FROM (VALUES
  (1, 2, NULL), (2, 1, 0.001), (3, 1, 0.009), (4, 1, 0.01), (5, 3, 0.5), (6, 3, 0.001), (7, 1, 0.5))
  WHERE cafe_gene_family_id = 1 AND node_id = column1;

-- A lineage with a subgenus, one without a root, and one with a cycle.
INSERT INTO {compara.ncbi_taxa_node} (taxon_id, parent_id, rank, genbank_hidden_flag, left_index, right_index, root_id)
  VALUES (800001, 1, 'genus', 0, 0, 0, 1), (800002, 800001, 'subgenus', 0, 0, 0, 1),
  (800003, 800002, 'species', 0, 0, 0, 1),
  (800004, 800009, 'species', 0, 0, 0, 1), (800005, 800005, 'species', 0, 0, 0, 1);
INSERT INTO {compara.ncbi_taxa_name} VALUES
  (800001, 'Genus', 'scientific name'), (800003, 'Genus one', 'scientific name');

-- Two damaged trees: one without its species tree, and one without nodes.
INSERT INTO {compara.gene_tree_root} VALUES
  (901, 'other', 0, 999, NULL, 1, 'NO_SPECIES'), (902, 'other', 0, 1, NULL, 1, 'NO_NODES');
INSERT INTO {compara.gene_tree_node} VALUES (901, NULL, 901, 1, 0, 5);

-- IRAK1, which is member 10, gets 20 homologies. That is ten for each of two target species, which sorts them by pair.
CREATE TEMP TABLE copies AS SELECT 900 + ROW_NUMBER() OVER () AS id, a.homology_id AS original
  FROM {compara.homology_member} a JOIN {compara.homology_member} b USING (homology_id), {compara.homology_member} n
  WHERE a.seq_member_id = 10 AND b.seq_member_id = 13 LIMIT 16;
INSERT INTO {compara.homology} (homology_id, method_link_species_set_id, description, is_tree_compliant)
  SELECT id, method_link_species_set_id, description, 1 FROM copies JOIN {compara.homology} ON homology_id = original;
INSERT INTO {compara.homology_member} (homology_id, gene_member_id, seq_member_id)
  SELECT id, gene_member_id, seq_member_id FROM copies JOIN {compara.homology_member} ON homology_id = original;
