-- The tables of phenotypes in an Ensembl variation database, schema version 115.
-- Names and types follow Ensembl's schema (Apache License 2.0).

CREATE TABLE phenotype (
  phenotype_id int unsigned NOT NULL AUTO_INCREMENT, stable_id varchar(255), name varchar(50), description varchar(255),
  class_attrib_id int,
  PRIMARY KEY (phenotype_id), KEY name_idx (name), UNIQUE KEY desc_idx (description)
);

CREATE TABLE phenotype_feature (
  phenotype_feature_id int unsigned NOT NULL AUTO_INCREMENT, phenotype_id int unsigned, source_id int unsigned, study_id int unsigned,
  type enum('Gene','Variation','StructuralVariation','SupportingStructuralVariation','QTL','RegulatoryFeature'), object_id varchar(255),
  is_significant tinyint unsigned DEFAULT '1', seq_region_id int unsigned, seq_region_start int unsigned, seq_region_end int unsigned,
  seq_region_strand tinyint,
  PRIMARY KEY (phenotype_feature_id), KEY phenotype_idx (phenotype_id), KEY object_idx (object_id,type),
  KEY pos_idx (seq_region_id,seq_region_start,seq_region_end)
);

CREATE TABLE phenotype_feature_attrib (
  phenotype_feature_id int unsigned NOT NULL, attrib_type_id int, value varchar(255),
  KEY phenotype_feature_idx (phenotype_feature_id), KEY type_value_idx (attrib_type_id,value)
);

CREATE TABLE phenotype_ontology_accession (
  phenotype_id int unsigned NOT NULL, accession varchar(255) NOT NULL, mapped_by_attrib set('437'), mapping_type enum('is','involves'),
  PRIMARY KEY (phenotype_id,accession), KEY accession_idx (accession)
);

CREATE TABLE submitter (
  submitter_id int unsigned NOT NULL AUTO_INCREMENT, description varchar(255),
  PRIMARY KEY (submitter_id)
);
