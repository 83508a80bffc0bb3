# Default columns and response fields for the tables that VEP has plugins for.
# The settings file only needs to name the table.
CADD:
  species: homo_sapiens
  ref: Ref
  alt: Alt
  values:
    cadd_phred: {column: PHRED, csq: CADD_PHRED}
    cadd_raw: {column: RawScore, csq: CADD_RAW}
SpliceAI:
  species: homo_sapiens
  ref: REF
  alt: ALT
  allele: {column: INFO, key: SpliceAI, part: 1}
  gene: {column: INFO, key: SpliceAI, part: 2}
  object: spliceai
  values:
    SYMBOL: {column: INFO, key: SpliceAI, part: 2, type: text, csq: SpliceAI_pred_SYMBOL}
    DS_AG: {column: INFO, key: SpliceAI, part: 3, csq: SpliceAI_pred_DS_AG}
    DS_AL: {column: INFO, key: SpliceAI, part: 4, csq: SpliceAI_pred_DS_AL}
    DS_DG: {column: INFO, key: SpliceAI, part: 5, csq: SpliceAI_pred_DS_DG}
    DS_DL: {column: INFO, key: SpliceAI, part: 6, csq: SpliceAI_pred_DS_DL}
    DP_AG: {column: INFO, key: SpliceAI, part: 7, csq: SpliceAI_pred_DP_AG}
    DP_AL: {column: INFO, key: SpliceAI, part: 8, csq: SpliceAI_pred_DP_AL}
    DP_DG: {column: INFO, key: SpliceAI, part: 9, csq: SpliceAI_pred_DP_DG}
    DP_DL: {column: INFO, key: SpliceAI, part: 10, csq: SpliceAI_pred_DP_DL}
AlphaMissense:
  species: homo_sapiens
  ref: REF
  alt: ALT
  aaref: protein_variant
  aaalt: protein_variant
  consequences: missense_variant
  object: alphamissense
  values:
    am_pathogenicity: am_pathogenicity
    am_class: am_class
REVEL:
  species: homo_sapiens
  ref: ref
  alt: alt
  aaalt: aaalt
  transcript: Ensembl_transcriptid
  consequences: missense_variant
  values:
    revel: {column: REVEL, csq: REVEL}
dbNSFP:
  species: homo_sapiens
  ref: ref
  alt: alt
  aaref: aaref
  aaalt: aaalt
  transcript: Ensembl_transcriptid
  consequences: [missense_variant, stop_lost, stop_gained, start_lost]
  values: any
ClinPred:
  species: homo_sapiens
  ref: 3
  alt: 4
  consequences: [missense_variant, stop_lost, stop_gained, start_lost]
  values:
    clinpred: {column: 5, csq: ClinPred}
dbscSNV:
  species: homo_sapiens
  ref: ref
  alt: alt
  features: transcripts
  values:
    ada_score: ada_score
    rf_score: rf_score
EVE:
  species: homo_sapiens
  ref: REF
  alt: ALT
  consequences: missense_variant
  values:
    eve_score: {column: INFO, key: EVE, csq: EVE_SCORE}
    eve_class: {column: INFO, key: Class75, csq: EVE_CLASS}
Enformer:
  species: homo_sapiens
  ref: REF
  alt: ALT
  values:
    enformer_sad: {column: INFO, key: SAD, csq: Enformer_SAD}
    enformer_sar: {column: INFO, key: SAR, csq: Enformer_SAR}
