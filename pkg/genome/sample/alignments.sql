-- The tables of a compara database that hold genome alignments.

CREATE TABLE genomic_align (
  genomic_align_id bigint unsigned NOT NULL AUTO_INCREMENT, genomic_align_block_id bigint unsigned NOT NULL,
  method_link_species_set_id int unsigned NOT NULL, dnafrag_id bigint unsigned NOT NULL,
  dnafrag_start int unsigned NOT NULL, dnafrag_end int unsigned NOT NULL, dnafrag_strand tinyint NOT NULL,
  cigar_line mediumtext NOT NULL, visible tinyint unsigned NOT NULL DEFAULT '1', node_id bigint unsigned,
  PRIMARY KEY (genomic_align_id), KEY genomic_align_block_id (genomic_align_block_id), KEY node_id (node_id),
  KEY dnafrag (dnafrag_id,method_link_species_set_id,dnafrag_start,dnafrag_end)
);

CREATE TABLE genomic_align_block (
  genomic_align_block_id bigint unsigned NOT NULL AUTO_INCREMENT, length int unsigned NOT NULL,
  PRIMARY KEY (genomic_align_block_id)
);

CREATE TABLE genomic_align_tree (
  node_id bigint unsigned NOT NULL AUTO_INCREMENT, parent_id bigint unsigned, root_id bigint unsigned NOT NULL,
  distance_to_parent double NOT NULL,
  PRIMARY KEY (node_id), KEY root_id (root_id)
);

CREATE TABLE method_link_species_set_tag (
  method_link_species_set_id int unsigned NOT NULL, tag varchar(50) NOT NULL, value mediumtext NOT NULL,
  PRIMARY KEY (method_link_species_set_id,tag)
);
