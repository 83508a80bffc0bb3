-- The factors of matrix 11 agree on a term, and those of matrix 12 do not.
INSERT INTO {funcgen.feature_type} (feature_type_id, name, so_term) VALUES
  (11, 'a', 'CTCF_binding_site'), (12, 'b', 'x');
INSERT INTO {funcgen.transcription_factor} (transcription_factor_id, name, feature_type_id) VALUES
  (11, 'A', 11), (12, 'B', 12);
INSERT INTO {funcgen.transcription_factor_complex} VALUES (11, 'A', 'A'), (12, 'B', 'B');
INSERT INTO {funcgen.transcription_factor_complex_composition} VALUES (11, 11, 11), (12, 12, 12);
INSERT INTO {funcgen.binding_matrix} VALUES (11, 'one', NULL, 'made up', 'M11'), (12, 'two', NULL, 'made up', 'M12');
INSERT INTO {funcgen.binding_matrix_transcription_factor_complex} VALUES (11, 11, 11), (12, 12, 12), (13, 12, 11);
INSERT INTO {funcgen.motif_feature} VALUES
  (9001, 11, 1, 12001, 12010, 1, 1.5, 'F1'), (9002, 12, 1, 12021, 12030, -1, 2.5, 'F2'),
  (9003, 11, 1, 12101, 12110, 1, NULL, 'F3'), (9004, 99, 1, 12201, 12210, 1, 1, 'F4');
