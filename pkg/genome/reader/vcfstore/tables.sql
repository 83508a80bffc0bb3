-- The tables that locate the records of VCF files.

-- A file has the chunks after those of the row before it, up to last_chunk.
-- Released versions wrote only the first five columns.
CREATE TABLE vcf_file (
  format int NOT NULL, name text NOT NULL, in_place tinyint NOT NULL, bytes bigint NOT NULL, digest text NOT NULL,
  last_chunk int NOT NULL, project text NOT NULL
);

-- Paths differ between servers, so the data fingerprint omits this table.
-- It has a row for each file that is read in place.
CREATE TABLE vcf_path (
  relative_path text NOT NULL, absolute_path text NOT NULL
);

-- deflated is NULL if the file is read in place.
CREATE TABLE vcf_chunk (
  chunk_id int NOT NULL, seq_region_id int NOT NULL, width bigint NOT NULL, first_base bigint NOT NULL,
  last_base bigint NOT NULL, file_offset bigint NOT NULL, bytes int NOT NULL, crc bigint NOT NULL, deflated longblob,
  PRIMARY KEY (chunk_id), KEY place_idx (seq_region_id,width,first_base,last_base)
);

CREATE TABLE vcf_name (
  name_key bigint NOT NULL,
  PRIMARY KEY (name_key)
);
