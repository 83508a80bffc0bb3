// Package chainschema describes the database that holds a species' chain files.
//
// Its tables are those in which Ensembl maps assemblies, so package assembly reads them. They are apart from the core
// database, which therefore stays unchanged when a chain is added, and never lists another assembly's sequences. They
// know the core database's sequences by name and length, so they outlast a new gene set.
package chainschema

// Kind is the kind of the database.
const Kind = "chain"

// Format is the version of the tables. It is the value of the meta key FormatKey.
const Format, FormatKey = "1", "chain.format"

// The names of the coordinate systems. The version of each is the name of its assembly.
const (
	Loaded = "loaded"     // the species' own assembly, on the asm side of the table assembly
	Other  = "chromosome" // one for each chain file, on the cmp side
)

// SQL is the CREATE TABLE statements, in MySQL's dialect.
const SQL = `
CREATE TABLE meta (
  meta_id int NOT NULL AUTO_INCREMENT, meta_key text NOT NULL, meta_value text NOT NULL,
  PRIMARY KEY (meta_id)
);

CREATE TABLE coord_system (
  coord_system_id int NOT NULL, name text NOT NULL, version text NOT NULL, rank int NOT NULL, attrib text,
  PRIMARY KEY (coord_system_id)
);

CREATE TABLE seq_region (
  seq_region_id int NOT NULL, name varchar(255) NOT NULL, coord_system_id int NOT NULL, length bigint NOT NULL,
  PRIMARY KEY (seq_region_id), KEY name_idx (name)
);

CREATE TABLE assembly (
  asm_seq_region_id int NOT NULL, cmp_seq_region_id int NOT NULL, asm_start bigint NOT NULL, asm_end bigint NOT NULL,
  cmp_start bigint NOT NULL, cmp_end bigint NOT NULL, ori tinyint NOT NULL,
  KEY asm_idx (asm_seq_region_id,asm_start), KEY cmp_idx (cmp_seq_region_id,cmp_start)
);
`
