# More tables that VEP has plugins for. Unlike those of known.yaml, these defaults apply only if the settings list no
# values. Settings with values describe a table of the operator's own under the same name.
AncestralAllele:
  species: homo_sapiens
  match: fasta
  values:
    aa: {column: 1, type: text, csq: AA}
Conservation: # bedGraph
  species: homo_sapiens
  match: overlap
  rows: mean
  values:
    conservation: {column: 4, csq: Conservation}
DosageSensitivity:
  species: homo_sapiens
  match: name
  gene: 1
  values:
    phaplo: {column: 2, csq: pHaplo}
    ptriplo: {column: 3, csq: pTriplo}
LOEUF: # gnomAD 2 or 4
  species: homo_sapiens
  match: name
  gene: gene_id
  rows: min
  except: [upstream_gene_variant, downstream_gene_variant]
  values:
    loeuf: {column: [oe_lof_upper, lof.oe_ci.upper], csq: LOEUF}
Geno2MP:
  species: homo_sapiens
  ref: REF
  alt: ALT
  values:
    geno2mp_hpo_count: {column: INFO, key: HPO_CT, csq: Geno2MP_HPO_count}
GO: # the GFF file that the plugin writes
  species: homo_sapiens
  match: transcript
  transcript: {column: 9, key: ID}
  rows: all
  object: go
  values:
    go_term: {column: 9, pattern: '[=,](GO:\d+):', csq: GO}
    description: {column: 9, pattern: '[=,]GO:\d+:([^,:;]*)', csq: '-'}
MaveDB:
  species: homo_sapiens
  ref: 4
  alt: 5
  hgvsp: hgvs
  refseq: refseq
  rows: all
  object: mavedb
  values:
    MaveDB_urn: urn
    MaveDB_score: score
    MaveDB_nt: nt
    MaveDB_pro: pro
    MaveDB_doi: {column: doi, optional: true}
OpenTargets: # Open Targets Genetics, or the Open Targets Platform
  species: homo_sapiens
  ref: 3
  alt: 4
  only: {isLead: '^true$'}
  rows: all
  object: opentargets
  values:
    OpenTargets_l2g: {column: l2g, optional: true}
    OpenTargets_geneId: {column: geneId, optional: true}
    OpenTargets_gwasLocusToGeneScore: {column: gwasLocusToGeneScore, optional: true}
    OpenTargets_gwasGeneId: {column: gwasGeneId, optional: true}
    OpenTargets_gwasDiseases: {column: gwasDiseases, optional: true}
    OpenTargets_qtlGeneId: {column: qtlGeneId, optional: true}
    OpenTargets_qtlBiosampleName: {column: qtlBiosampleName, optional: true}
Paralogues: # the file of matches with ClinVar
  species: homo_sapiens
  match: overlap
  transcript: feature
  only: {CLNSIG: pathogenic}
  rows: all
  object: paralogue_variants
  values:
    identifier: {column: var_id, csq: PARALOGUE_VARIANTS}
    alleles: {column: var_ref, with: var_alt, csq: '-'}
    clinical_significance: {column: CLNSIG, csq: '-'}
Phenotypes: # the GVF file that the plugin writes
  species: homo_sapiens
  match: overlap
  skip: {2: '^(HGMD-PUBLIC|COSMIC)$', 3: 'StructuralVariation$'}
  rows: all
  object: phenotypes
  attributes: 9
  values:
    seq_region_name: {column: 1, type: text, csq: '-'}
    source: {column: 2, csq: '-'}
    type: {column: 3, csq: '-'}
    start: {column: 4, csq: '-'}
    end: {column: 5, csq: '-'}
    strand: {column: 7, pattern: '^([-+])$', csq: '-'}
    phenotype: {column: 9, pattern: '(?:^|; *)phenotype="([^"]*)"', csq: PHENOTYPES}
popEVE:
  option: EVE
  species: homo_sapiens
  ref: REF
  alt: ALT
  consequences: missense_variant
  values:
    popeve_score: {column: INFO, key: popEVE, csq: popEVE_SCORE}
    popeve_eve: {column: INFO, key: EVE, csq: popEVE_EVE}
    popeve_esm1v: {column: INFO, key: ESM1v, csq: popEVE_ESM1v}
    popeve_pop_adjusted_eve: {column: INFO, pattern: 'pop[-_]adjusted_EVE=([^;]+)', csq: popEVE_pop_adjusted_EVE}
    popeve_pop_adjusted_esm1v: {column: INFO, pattern: 'pop[-_]adjusted_ESM1v=([^;]+)', csq: popEVE_pop_adjusted_ESM1v}
    popeve_gap_frequency: {column: INFO, key: gap_frequency, csq: popEVE_gap_frequency}
    popeve_gene: {column: INFO, key: gene, csq: popEVE_gene}
    popeve_protein: {column: INFO, key: protein, csq: popEVE_protein}
    popeve_mutant: {column: INFO, key: mutant, csq: popEVE_mutant}
gnomAD_SV:
  species: homo_sapiens
  match: structural
  values:
    name: {column: ID, csq: gnomAD_SV}
    SVTYPE: {column: INFO, key: SVTYPE, csq: gnomAD_SV_SVTYPE}
    AF: {column: INFO, key: AF, csq: gnomAD_SV_AF}
ClinVar_SV: # dbVar's study nstd102
  species: homo_sapiens
  match: structural
  values:
    name: {column: ID, csq: ClinVar_SV}
    SVTYPE: {column: INFO, key: SVTYPE, csq: ClinVar_SV_SVTYPE}
    CLNSIG: {column: INFO, key: CLNSIG, csq: ClinVar_SV_CLNSIG}
    CLNACC: {column: INFO, key: CLNACC, csq: ClinVar_SV_CLNACC}
