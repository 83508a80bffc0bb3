-- The tables of an Ensembl variation database that say what is known of a variant:
-- names, alleles, genotypes and publications.

CREATE TABLE allele (
  allele_id int NOT NULL AUTO_INCREMENT, variation_id int unsigned NOT NULL, subsnp_id int unsigned, allele_code_id int unsigned NOT NULL,
  population_id int unsigned, frequency float unsigned, count int unsigned, frequency_submitter_handle int,
  PRIMARY KEY (allele_id), KEY variation_idx (variation_id), KEY subsnp_idx (subsnp_id)
);

CREATE TABLE allele_code (
  allele_code_id int NOT NULL AUTO_INCREMENT, allele varchar(60000),
  PRIMARY KEY (allele_code_id)
);

CREATE TABLE allele_synonym (
  allele_synonym_id int unsigned NOT NULL AUTO_INCREMENT, variation_id int unsigned NOT NULL, hgvs_genomic varchar(600) NOT NULL, name varchar(255) NOT NULL,
  PRIMARY KEY (allele_synonym_id), UNIQUE KEY variation_name_idx (variation_id,name), KEY name_idx (name)
);

CREATE TABLE compressed_genotype_var (
  variation_id int unsigned NOT NULL, subsnp_id int unsigned, genotypes blob,
  KEY variation_idx (variation_id)
);

CREATE TABLE failed_description (
  failed_description_id int unsigned NOT NULL AUTO_INCREMENT, description text NOT NULL,
  PRIMARY KEY (failed_description_id)
);

CREATE TABLE failed_variation (
  failed_variation_id int NOT NULL AUTO_INCREMENT, variation_id int unsigned NOT NULL, failed_description_id int unsigned NOT NULL,
  PRIMARY KEY (failed_variation_id), UNIQUE KEY variation_idx (variation_id,failed_description_id)
);

CREATE TABLE genotype_code (
  genotype_code_id int unsigned NOT NULL, allele_code_id int unsigned NOT NULL, haplotype_id tinyint unsigned NOT NULL, phased tinyint unsigned,
  KEY genotype_code_id (genotype_code_id)
);

CREATE TABLE population_genotype (
  population_genotype_id int unsigned NOT NULL AUTO_INCREMENT, variation_id int unsigned NOT NULL, subsnp_id int unsigned, genotype_code_id int,
  frequency float, population_id int unsigned, count int unsigned,
  PRIMARY KEY (population_genotype_id), KEY variation_idx (variation_id)
);

CREATE TABLE publication (
  publication_id int unsigned NOT NULL AUTO_INCREMENT, title varchar(400), authors varchar(255), pmid int, pmcid varchar(255), year int unsigned,
  doi varchar(50), ucsc_id varchar(50),
  PRIMARY KEY (publication_id), KEY pmid_idx (pmid)
);

CREATE TABLE structural_variation_association (
  structural_variation_id int unsigned NOT NULL, supporting_structural_variation_id int unsigned NOT NULL,
  PRIMARY KEY (structural_variation_id,supporting_structural_variation_id)
);

CREATE TABLE variation_citation (
  variation_id int unsigned NOT NULL, publication_id int unsigned NOT NULL, data_source_attrib varchar(255),
  PRIMARY KEY (variation_id,publication_id)
);

CREATE TABLE variation_set_variation (
  variation_id int unsigned NOT NULL, variation_set_id int unsigned NOT NULL,
  PRIMARY KEY (variation_id,variation_set_id)
);

CREATE TABLE variation_synonym (
  variation_synonym_id int unsigned NOT NULL AUTO_INCREMENT, variation_id int unsigned NOT NULL, subsnp_id int unsigned, source_id int unsigned NOT NULL,
  name varchar(255),
  PRIMARY KEY (variation_synonym_id), UNIQUE KEY name_idx (name,source_id,variation_id), KEY variation_idx (variation_id)
);
