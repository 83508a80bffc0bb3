-- The tables of a comparative genomics database that hold gene trees and homologies. See compara.sql.

CREATE TABLE CAFE_gene_family (
  cafe_gene_family_id int unsigned NOT NULL AUTO_INCREMENT, gene_tree_root_id int unsigned NOT NULL,
  pvalue_avg double, lambdas varchar(100),
  PRIMARY KEY (cafe_gene_family_id), KEY gene_tree_root_id (gene_tree_root_id)
);

CREATE TABLE CAFE_species_gene (
  cafe_gene_family_id int unsigned NOT NULL, node_id bigint unsigned NOT NULL, n_members int unsigned NOT NULL,
  pvalue double,
  PRIMARY KEY (cafe_gene_family_id,node_id)
);

CREATE TABLE gene_align_member (
  gene_align_id int unsigned NOT NULL, seq_member_id int unsigned NOT NULL, cigar_line mediumtext,
  PRIMARY KEY (gene_align_id,seq_member_id)
);

CREATE TABLE gene_member (
  gene_member_id int unsigned NOT NULL AUTO_INCREMENT, stable_id varchar(128) NOT NULL, version int unsigned,
  genome_db_id int unsigned, canonical_member_id int unsigned, dnafrag_id bigint unsigned, dnafrag_start int,
  dnafrag_end int, display_label varchar(128),
  PRIMARY KEY (gene_member_id), UNIQUE KEY genome_db_stable_id (genome_db_id,stable_id)
);

CREATE TABLE gene_tree_node (
  node_id int unsigned NOT NULL AUTO_INCREMENT, parent_id int unsigned, root_id int unsigned,
  left_index int NOT NULL DEFAULT '0', distance_to_parent double NOT NULL, seq_member_id int unsigned,
  PRIMARY KEY (node_id), KEY seq_member_id (seq_member_id), KEY root_id_left_index (root_id,left_index)
);

CREATE TABLE gene_tree_node_attr (
  node_id int unsigned NOT NULL, node_type varchar(20), species_tree_node_id bigint unsigned,
  bootstrap tinyint unsigned, duplication_confidence_score double,
  PRIMARY KEY (node_id)
);

CREATE TABLE gene_tree_root (
  root_id int unsigned NOT NULL, clusterset_id varchar(50) NOT NULL DEFAULT 'default',
  method_link_species_set_id int unsigned NOT NULL, species_tree_root_id bigint unsigned, gene_align_id int unsigned,
  ref_root_id int unsigned, stable_id varchar(40),
  PRIMARY KEY (root_id), UNIQUE KEY stable_id (stable_id)
);

CREATE TABLE homology (
  homology_id bigint unsigned NOT NULL AUTO_INCREMENT, method_link_species_set_id int unsigned NOT NULL,
  description varchar(40) NOT NULL, is_tree_compliant tinyint NOT NULL DEFAULT '0', dn float, ds float, n float,
  s float, lnl float, species_tree_node_id bigint unsigned, goc_score tinyint unsigned, wga_coverage decimal(5,2),
  is_high_confidence tinyint,
  PRIMARY KEY (homology_id)
);

CREATE TABLE homology_member (
  homology_id bigint unsigned NOT NULL, gene_member_id int unsigned NOT NULL, seq_member_id int unsigned,
  cigar_line mediumtext, perc_id float, perc_pos float,
  PRIMARY KEY (homology_id,gene_member_id), KEY seq_member_id (seq_member_id)
);

CREATE TABLE other_member_sequence (
  seq_member_id int unsigned NOT NULL, seq_type varchar(40) NOT NULL, sequence mediumtext NOT NULL,
  PRIMARY KEY (seq_member_id,seq_type)
);

CREATE TABLE seq_member (
  seq_member_id int unsigned NOT NULL AUTO_INCREMENT, stable_id varchar(128) NOT NULL, version int unsigned,
  source_name varchar(20) NOT NULL, taxon_id int unsigned NOT NULL, genome_db_id int unsigned,
  sequence_id int unsigned, gene_member_id int unsigned, display_label varchar(128),
  PRIMARY KEY (seq_member_id), UNIQUE KEY genome_db_stable_id (genome_db_id,stable_id)
);

CREATE TABLE sequence (
  sequence_id int unsigned NOT NULL AUTO_INCREMENT, sequence longtext NOT NULL,
  PRIMARY KEY (sequence_id)
);
