// Converts a JSON result of /vep to the rows that its TSV has. An upstream server sends no TSV.

const featureTypes = {
  transcript_consequences: 'Transcript',
  regulatory_feature_consequences: 'RegulatoryFeature',
  motif_feature_consequences: 'MotifFeature',
  intergenic_consequences: '',
};

// As in VEP, whole projects do not count as populations.
const projects = ['af', 'gnomade', 'gnomadg'];

function range(start, end) {
  if (start === end) return start;
  if (!start || !end) return `${start ?? '?'}-${end ?? '?'}`;
  return `${Math.min(start, end)}-${Math.max(start, end)}`;
}

function prediction(verdict, score) {
  return verdict && score !== undefined ? `${verdict}(${score})` : verdict;
}

function highestFrequency(known, allele) {
  const frequencies = known
    .flatMap((variant) => Object.entries(variant.frequencies?.[allele] ?? {}))
    .filter(([population]) => !projects.includes(population))
    .map(([, frequency]) => Number(frequency));

  return frequencies.length > 0 ? Math.max(...frequencies) : '';
}

// Each cell is a function of a consequence and the known variants at its position.
const cells = {
  Allele: (c) => c.variant_allele,
  Consequence: (c) => c.consequence_terms,
  IMPACT: (c) => c.impact,
  SYMBOL: (c) => c.gene_symbol,
  Gene: (c) => c.gene_id,
  Feature_type: (c) => c.type,
  Feature: (c) => c.transcript_id ?? c.regulatory_feature_id ?? c.motif_feature_id,
  BIOTYPE: (c) => c.biotype,
  EXON: (c) => c.exon?.replace('/', ' of '),
  INTRON: (c) => c.intron?.replace('/', ' of '),
  HGVSc: (c) => c.hgvsc,
  HGVSp: (c) => c.hgvsp,
  cDNA_position: (c) => range(c.cdna_start, c.cdna_end),
  CDS_position: (c) => range(c.cds_start, c.cds_end),
  Protein_position: (c) => range(c.protein_start, c.protein_end),
  Amino_acids: (c) => c.amino_acids,
  Codons: (c) => c.codons,
  Existing_variation: (c, known) => known.map(({id}) => id),
  DISTANCE: (c) => c.distance,
  STRAND: (c) => c.strand,
  FLAGS: (c) => c.flags,
  CANONICAL: (c) => (c.canonical ? 'YES' : ''),
  MANE: (c) => c.mane,
  MANE_SELECT: (c) => c.mane_select,
  MANE_PLUS_CLINICAL: (c) => c.mane_plus_clinical,
  SIFT: (c) => prediction(c.sift_prediction, c.sift_score),
  PolyPhen: (c) => prediction(c.polyphen_prediction, c.polyphen_score),
  MAX_AF: (c, known) => highestFrequency(known, c.variant_allele),
};

export const fields = Object.keys(cells);

const rowOf = (consequence, known) =>
  Object.values(cells)
    .map((cell) => String(cell(consequence, known) ?? '').replace(/[\0-\x1f]/g, ' '))
    .join('\t');

// siteOf returns the columns CHROM to ALT.
function siteOf(variant) {
  const alleles = [variant.vcf_string ?? []].flat().map((text) => /^(.+)-(\d+)-([A-Z]+)-(.+)$/.exec(text));
  if (!alleles[0]) return [variant.seq_region_name, variant.start, variant.id, variant.start && 'N', ''];

  // Alleles that were left-aligned separately share no VCF site, so they are shown as the result has them.
  const [, sequence, start, ref] = alleles[0];
  if (alleles.some((allele) => allele && (allele[2] !== start || allele[3] !== ref))) {
    const [stated, ...alts] = variant.allele_string.split('/');
    return [sequence, variant.start, variant.id, stated, alts.join(',')];
  }
  return [sequence, start, variant.id, ref, alleles.map((allele) => allele?.[4]).join(',')];
}

/** resultOf converts an element of the response, or an object with only an error. */
export function resultOf(variant) {
  const known = variant.colocated_variants ?? [];
  const rows = Object.entries(featureTypes).flatMap(([list, type]) =>
    (variant[list] ?? []).map((consequence) => rowOf({...consequence, type}, known)),
  );

  const isAnnotated = rows.length > 0;
  const warnings = variant.warnings?.join(' | ') ?? '';
  return {
    site: siteOf(variant).join('\t'),
    rows: isAnnotated ? rows : [rowOf({}, [])],
    codes: isAnnotated ? (variant.warning_codes?.join(',') ?? '') : '',
    warnings: isAnnotated ? warnings : '',
    error: isAnnotated ? '' : variant.error || warnings || 'The server returned no consequences',
  };
}
