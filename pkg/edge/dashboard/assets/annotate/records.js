// Describes a saved table whose rows are records of VCF. records.go of pkg/origin/ensembl/vep/input has the same rules
// and their reasons, and both pass its testdata/records.json.

export const refColumn = 3;
export const altColumn = 4;
const formatColumn = 8;
const firstSample = 9;

const mostDetailedSamples = 10;
const vcfTitles = /^#?CHROM POS ID REF ALT \S+ \S+ INFO(?: |$)/i;

/** @param {string} alt */
export const isPlaceholder = (alt) => /^<(?:NON_REF|\*|X)>$/.test(alt);

/**
 * numbersOfAlts returns the numbers, from 1, of the alleles that state a change.
 * @type {(ref: string, alts: string[]) => number[]}
 */
export function numbersOfAlts(ref, alts) {
  /** @param {string} alt */
  const isChange = (alt) =>
    alt !== '.' && !alt.includes('*') && !isPlaceholder(alt) && alt.toUpperCase() !== ref.toUpperCase();
  return alts.flatMap((alt, i) => (isChange(alt) ? i + 1 : []));
}

/**
 * genotypeOf returns a genotype with 1 for the counted alleles, sorted and without its phase. Another text stays.
 * @type {(text: string, counted: number[]) => string}
 */
function genotypeOf(text, counted) {
  const alleles = text.replace(/^[/|]/, '').split(/[/|]/);
  if (!alleles.every((allele) => /^(?:\.|\d+)$/.test(allele))) return text;

  const marks = alleles.map((allele) => (allele === '.' ? '.' : String(Number(counted.includes(Number(allele))))));
  return marks.sort().join('/');
}

/**
 * samplesAmong returns the titles after FORMAT, unless they have their columns of genotypes already.
 * @param {string[]} titles
 */
function samplesAmong(titles) {
  if (titles[formatColumn]?.toUpperCase() !== 'FORMAT') return [];

  const samples = titles.slice(firstSample, titles.findLastIndex(Boolean) + 1);
  return samples.includes(`${samples[0]}_GT`) ? [] : samples;
}

/** @param {string[]} titles */
export const areOfVCF = (titles) => vcfTitles.test(titles.join(' '));

export class Records {
  /**
   * @param {string[]} titles
   * @param {string[]} comments the header
   * @param {number} mostSamples the later columns are the user's own
   */
  constructor(titles, comments, mostSamples) {
    const results = titles.findIndex((title) => /^vep\d*_LINE$/.test(title));
    this.wasAnnotated = results >= 0;
    this.numberColumn = titles.findLastIndex((title) => /^vep\d*_ALLELE_NUM$/.test(title));
    this.samples = samplesAmong(this.wasAnnotated ? titles.slice(0, results) : titles).slice(0, mostSamples);

    /** @param {string} key */
    const isDeclared = (key) => comments.some((comment) => RegExp(`^"?##FORMAT=<ID=${key}[,>]`).test(comment));
    const details = this.samples.length <= mostDetailedSamples ? ['DP', 'GQ'].filter(isDeclared) : [];
    this.keys = ['GT', ...details];
  }

  /** titles are those of the samples' further columns. */
  get titles() {
    return this.samples.flatMap((sample) => this.keys.map((key) => `${sample}_${key}`));
  }

  /**
   * callsOf returns the further cells of each sample. counted has the numbers of the alleles that become 1.
   * @type {(cells: string[], counted: number[]) => string[]}
   */
  callsOf(cells, counted) {
    const format = (cells[formatColumn] ?? '').trim().split(':');
    const indexes = this.keys.map((key) => format.indexOf(key));

    return this.samples.flatMap((_, sample) => {
      const items = (cells[firstSample + sample] ?? '').split(':');
      const [genotype, ...details] = indexes.map((index) => items[index]?.trim() ?? '');
      return [genotypeOf(genotype, counted), ...details.map((item) => (item === '.' ? '' : item))];
    });
  }
}
