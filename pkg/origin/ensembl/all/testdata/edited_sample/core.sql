-- GA4GH shows the attributes of a gene, except private ones and those with the name of another field.
INSERT INTO {core.attrib_type} (attrib_type_id, code, name) VALUES
  (901, 'a', 'Author email address'), (902, 'b', 'Hidden Remark'), (903, 'c', 'Biotype'), (904, 'd', 'Remark');
INSERT INTO {core.gene_attrib} (gene_id, attrib_type_id, value)
  SELECT gene_id, attrib_type_id, code FROM {core.gene}, {core.attrib_type}
  WHERE stable_id = 'ENSG00000157764' AND attrib_type_id > 900;

-- BRAF has the symbol of another gene as a synonym.
INSERT INTO {core.external_synonym} SELECT display_xref_id, 'BRCA2' FROM {core.gene}
  WHERE stable_id = 'ENSG00000157764';

-- Chromosome 13 exceeds the limits of intervals.
UPDATE {core.seq_region} SET length = 20000000 WHERE name = '13';

-- Only top-level sequences are aligned.
UPDATE {core.seq_region} SET name = 'first_contig' WHERE seq_region_id = 2;

-- A gene lies millions of bases after the others of chromosome 13, and was changed after it was created.
CREATE TEMP TABLE far AS SELECT * FROM {core.gene} WHERE stable_id = 'ENSG00000139618';
UPDATE far SET gene_id = 9901, stable_id = 'ENSG9901', display_xref_id = NULL, seq_region_start = 19000001,
  seq_region_end = 19000100, created_date = '2001-01-01 00:00:00', modified_date = '2002-01-01 00:00:00';
INSERT INTO {core.gene} SELECT * FROM far;
