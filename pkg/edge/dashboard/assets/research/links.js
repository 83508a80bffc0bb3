// Says which other sites have a page for a gene, a variant or a cross-reference. A link is {name, href}.
//
// A link holds only a public ID of a known form, and never a position. The sample's data is made up, so it has none.

const ncbi = 'https://www.ncbi.nlm.nih.gov';
const hgncReport = 'https://www.genenames.org/data/gene-symbol-report/#!';
const uniProt = 'https://www.uniprot.org/uniprotkb';

const humanAssemblies = [
  {names: /^(GRCh38|hg38)\b/i, host: 'www', gnomAD: 'gnomad_r4'},
  {names: /^(GRCh37|hg19|b37|hs37d5)\b/i, host: 'grch37', gnomAD: 'gnomad_r2_1'},
];

export const isSample = () => document.querySelector('#sample .sample') !== null;
const isHuman = (species) => species.name === 'homo_sapiens' || String(species.taxon_id) === '9606';
const humanAssembly = (species) => isHuman(species) && humanAssemblies.find(({names}) => names.test(species.assembly));

// part returns the first group of a pattern in an untrusted value, encoded for a URL, or ''.
const part = (pattern, value) => encodeURIComponent((typeof value === 'string' && pattern.exec(value)?.[1]) || '');

const linksOf = (sites) =>
  Object.entries(isSample() ? {} : sites).flatMap(([name, href]) => (href ? [{name, href}] : []));

// ensemblOf returns the URL of the Ensembl site that has a species. A genome from a file has no division.
function ensemblOf(species, hasEnsemblID) {
  const division = part(/^Ensembl(Vertebrates|Plants|Fungi|Metazoa|Protists|Bacteria)$/, species.division);

  let host = division.toLowerCase();
  if (isHuman(species)) host = humanAssembly(species)?.host;
  else if (division === 'Vertebrates' || (!division && hasEnsemblID)) host = 'www';

  return host && `https://${host}.ensembl.org`;
}

function gnomADPage(species, kind, id) {
  const dataset = humanAssembly(species)?.gnomAD;
  return id && dataset && `https://gnomad.broadinstitute.org/${kind}/${id}?dataset=${dataset}`;
}

function hgncPage(id) {
  const number = part(/^(?:HGNC:)?(\d+)$/, id);
  return number && `${hgncReport}/hgnc_id/HGNC:${number}`;
}

function uniProtPage(id) {
  const accession = part(/^([OPQ]\d[A-Z\d]{3}\d|[A-NR-Z]\d(?:[A-Z][A-Z\d]{2}\d){1,2})(?:[-.]\d+)?$/, id);
  return accession && `${uniProt}/${accession}/entry`;
}

/** geneLinks returns the links of a response of /lookup. It needs no further call. */
export function geneLinks(species, {id, display_name: name, description, biotype}) {
  const stable = part(/^(ENS[A-Z]*G\d{11})(?:[._]\w+)?$/, id);
  const ofHuman = isHuman(species) && part(/^(ENSG\d{11})$/, stable);
  const ofYeast = /^(R64|sacCer3)\b/i.test(species.assembly) && part(/^(Y[A-P][LR]\d{3}[CW](?:-[A-Z])?|Q0\d{3})$/, id);
  const site = ensemblOf(species, stable || ofYeast);
  const inEnsembl = stable || (!isHuman(species) && site && part(/^([\w.:-]+)$/, id));

  // The name of a clone, such as AC000036.1, is no symbol. Nor is that of an RNA family, such as Y_RNA.
  const symbol = ofHuman && part(/^(?!ENSG\d)([A-Z][A-Z\d-]*(?:orf\d+[A-Z\d-]*)?)$/, name);
  const hgnc = isHuman(species) && hgncPage(part(/\[Source:HGNC Symbol;Acc:(?:HGNC:)?(\d+)\]/, description));

  return linksOf({
    Ensembl: site && inEnsembl && `${site}/id/${inEnsembl}`,
    gnomAD: gnomADPage(species, 'gene', ofHuman),
    ClinVar: symbol && `${ncbi}/clinvar/?term=${symbol}%5Bgene%5D`,
    HGNC: hgnc || (symbol && `${hgncReport}/symbol/${symbol}`),
    SGD: ofYeast && `https://www.yeastgenome.org/locus/${ofYeast}`,
    UniProt: biotype === 'protein_coding' && inEnsembl && `${uniProt}?query=${inEnsembl}`,
  });
}

/** variantLinks returns the links of a variant. id must be one that the server knows, and not the user's own. */
export function variantLinks(species, id) {
  const site = ensemblOf(species);
  const inEnsembl = part(/^((?:rs|COS[MV]|C[DIMRSX]|ENSV[A-Z]*)\d+)$/, id);
  const name = isHuman(species) ? 'homo_sapiens' : part(/^([a-z]\w+)$/, species.name);
  const folder = name.replace(/^./, (letter) => letter.toUpperCase());

  const rsID = isHuman(species) && part(/^(rs\d+)$/, id);
  const inClinVar = rsID || (isHuman(species) && part(/^([RV]CV\d{9})(?:\.\d+)?$/, id));

  return linksOf({
    Ensembl: site && folder && inEnsembl && `${site}/${folder}/Variation/Explore?v=${inEnsembl}`,
    gnomAD: gnomADPage(species, 'variant', rsID),
    ClinVar: inClinVar && `${ncbi}/clinvar/?term=${inClinVar}`,
  });
}

/** referenceLink returns the link of an element of /xrefs, or undefined. */
export function referenceLink({dbname, primary_id: id}) {
  return linksOf({
    HGNC: dbname === 'HGNC' && hgncPage(id),
    UniProt: /^Uniprot(\/SWISSPROT|\/SPTREMBL|_gn|_isoform)$/.test(dbname) && uniProtPage(id),
  })[0];
}

/** anchor returns the element of a link. The other site does not learn which page led to it. */
export const anchor = ({name, href}, label = name) =>
  Object.assign(document.createElement('a'), {href, rel: 'noreferrer', textContent: label});
