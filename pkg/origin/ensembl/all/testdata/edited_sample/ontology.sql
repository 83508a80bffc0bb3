-- T:3 is below T:1, directly and through the obsolete T:2. T:1 is also below a term of the first ontology.
INSERT INTO {ontology.ontology} (ontology_id, name, namespace) VALUES (90, 'T', 'test');
INSERT INTO {ontology.term} (term_id, ontology_id, accession, name, subsets, is_root, is_obsolete) VALUES
  (9001, 90, 'T:1', 'top', '0', 1, 0), (9002, 90, 'T:2', 'old', '', 0, 1), (9003, 90, 'T:3', 'low', 'a,b,', 0, 0),
  (9004, 1, 'SO:9', 'former', '', 0, 1);
INSERT INTO {ontology.relation} VALUES (9001, 9003, 9001, 1, 0, 90), (9002, 9003, 9002, 1, 0, 90),
  (9003, 9002, 9001, 1, 0, 90), (9004, 9001, 1, 1, 0, 1);
INSERT INTO {ontology.closure} VALUES (9001, 9003, 9001, 9003, 1, 90, 1), (9002, 9003, 9002, 9003, 1, 90, 1),
  (9003, 9003, 9001, 9002, 2, 90, 1);
