# The handlers check these inputs themselves, to answer as the Perl server does.
inputs:
  overlap_id:
    feature: {required: true}
  overlap_region:
    feature: {required: true}
  info_biotypes_name:
    name: {required: true}
  assembly_map:
    asm_two: {required: false}

  beacon_query_get: &beacon
    assemblyId: {required: true}
    referenceName: {required: true}
    referenceBases: {required: true}
    start: {required: true}
  beacon_query_post: *beacon

  # A client sends back the nextPageToken that it received, which may be a number or null.
  gadataset: &paged
    pageToken: {type: [string, integer, "null"]}
  gavariantset: *paged
  gacallSet: *paged
  gavariants: *paged
  gavariantannotations: *paged
  VariantAnnotationSet: *paged
  gafeatureset: *paged
  features_post: *paged
  referenceSets: *paged
  references: *paged
