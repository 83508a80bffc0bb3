// The summary of a variant: for each allele its gene, names, consequence, frequency and clinical significance.
import {pageLink} from '../shared/api.js';
import {el} from '../shared/base.js';
import {impactOf, rolesOf} from '../shared/consequence-terms.js';
import {anchor, variantLinks} from './links.js';
import {capital, count, grouped, number, objects, sentence, strings, text, words} from '../shared/values.js';
import {abridged, factList, intervalLink, placeName} from './result.js';
import {severityOf, termsOf} from './variant-alleles.js';
import {soft} from './variant-evidence.js';
import {isOwn, subject as asked, variantLink} from './variant-subject.js';

const mostAlleles = 12; // summaries on one page
const mostGenes = 5; // in one row; a structural variant may have hundreds

const line = (...parts) => el('div', {}, ...separated(parts, ' '));
const separated = (parts, separator) => parts.filter(Boolean).flatMap((part, i) => (i > 0 ? [separator, part] : part));
const shorten = (s, most) => (s.length > most ? `${text(s.slice(0, most))}…` : text(s));

/** intervalOf returns a variant's bases, or the two bases around an insertion. */
export function intervalOf(result) {
  const positions = [number(result.start), number(result.end)];
  return {start: Math.max(1, Math.min(...positions)), end: Math.max(...positions)};
}

/** nameOf returns the name that tells an allele from the others of its page. */
export function nameOf({result}) {
  const place = `${text(result.seq_region_name)}:${text(result.start)}`;
  return shorten(strings(result.vcf_string)[0] ?? `${place} ${text(result.allele_string)}`, 60);
}

/** featureLink returns the URL of the page of a consequence's gene, with the transcript selected if one is given. */
export const featureLink = (species, c, transcript) =>
  text(c.gene_id) && pageLink({gene: text(c.gene_id), transcript, species: species.name});

// change returns an HGVS name without its reference. The Perl server writes "=" as in a URL.
const change = (name) => shorten(sentence(name).replace(/^.*:/, '').replaceAll('%3D', '='), 60);

// fittingTranscript returns a consequence at the residue that a protein change names. A main transcript wins.
function fittingTranscript({result, genes}, residue) {
  const fits = (c) => number(c.protein_start) <= residue && residue <= number(c.protein_end);
  return [...genes.map(({main}) => main), ...objects(result.transcript_consequences)].find(fits);
}

/** mainFirst puts those alleles of a protein change first that have its residue in a gene's main transcript. */
export function mainFirst(alleles, residue) {
  const fitsMain = (allele) => allele.genes.some(({main}) => main === fittingTranscript(allele, residue));
  return [...alleles.filter(fitsMain), ...alleles.filter((allele) => !fitsMain(allele))];
}

function limited(lines) {
  const left = lines.length - mostGenes;
  return [...lines.slice(0, mostGenes), left > 0 && soft(`and ${grouped(left)} more under Consequences`)];
}

function termsView(terms) {
  return terms.length > 0 && el('span', {class: `impact ${impactOf(terms[0])}`}, terms.map(words).join(', '));
}

// effectRows returns the rows about an allele's genes, and those of less interest.
function effectRows(species, allele, residue) {
  const {result, genes, neighbours} = allele;
  const [leading, ...others] = genes;

  const gene = (c) => el('a', {href: featureLink(species, c)}, text(c.gene_symbol) || text(c.gene_id));
  const transcript = (c) => el('a', {href: featureLink(species, c, text(c.transcript_id))}, text(c.transcript_id));
  const role = (c) => rolesOf(c).length > 0 && el('span', {class: 'flag'}, rolesOf(c)[0]);
  const brief = (c) => [
    termsView(termsOf(c)),
    el('span', {class: 'type'}, ...separated([change(c.hgvsc), change(c.hgvsp), 'in', transcript(c)], ' ')),
  ];

  const beside = (c) => {
    const side = termsOf(c)[0]?.startsWith('up') ? 'upstream' : 'downstream';
    const distance = number(c.distance) >= 0 ? `${count(number(c.distance), 'base')} ` : '';
    return line(soft(`${distance}${side} of`), gene(c));
  };
  const nearby = ['Nearby genes', ...limited(neighbours.map(beside))];

  if (!leading) {
    const consequence = ['Consequence', termsView(strings(result.most_severe_consequence))];
    return {first: [['Gene', 'In no gene'], consequence], then: [nearby], last: []};
  }

  const {main} = leading;
  const worse = genes.filter((g) => severityOf(g.worst) < severityOf(g.main)).map((g) => g.worst);
  const fitting = fittingTranscript(allele, residue);
  const isElsewhere = fitting && genes.every((g) => g.main !== fitting);

  return {
    first: [
      ['Gene', el('b', {}, gene(main))],
      ['Transcript', line(transcript(main), role(main), soft(text(main.mane_select)))],
      ['Change', ...separated([change(main.hgvsc), change(main.hgvsp)].map(nameView), ' ')],
      ['Consequence', termsView(termsOf(main))],
    ],
    then: [
      ['Your name fits', isElsewhere && line(change(fitting.hgvsp), soft('in'), transcript(fitting))],
      ['Also in', ...limited(others.map((g) => line(el('b', {}, gene(g.main)), ...brief(g.main))))],
      ['More severe', ...limited(worse.map((c) => line(others.length > 0 && gene(c), ...brief(c))))],
    ],
    last: [nearby],
  };
}

const nameView = (name) => name && el('b', {class: 'hgvs'}, name);

function siteRows(species, {result, bases, known}, isAlone) {
  const isInsertion = number(result.start) > number(result.end);
  const allele = (letters) => shorten(letters, 60) || 'none';
  const link = (id) => el('a', {href: variantLink(species, id)}, abridged(id));
  const ids = [...new Set(known.map(({id}) => id))].filter(Boolean);
  const place = [text(result.seq_region_name), intervalOf(result)];

  return [
    ['Location', isInsertion && 'between ', isOwn ? placeName(...place) : intervalLink(species, ...place)],
    ['Alleles', isAlone && bases && `${allele(bases.ref)} → ${allele(bases.alt)}`],
    ['Class', isAlone && capital(words(result.variant_class || (bases ? '' : result.allele_string)))],
    ['Known as', ...separated(ids.map(link), ', ')],
  ];
}

const warningView = (warning) => el('p', {class: 'warning'}, el('strong', {}, 'Warning: '), warning);

// linksOf returns the links to other sites of a known ID that all alleles have. The ID that was asked for wins.
function linksOf(species, alleles) {
  const isShared = (id) => alleles.every(({known}) => known.some((other) => other.id === id));
  const ids = alleles[0].known.map(({id}) => id).filter(isShared);

  const own = ids.includes(asked) ? variantLinks(species, asked) : [];
  const [most = []] = ids.map((id) => variantLinks(species, id)).sort((a, b) => b.length - a.length);
  return own.length > 0 ? own : most;
}

// introduction says why a page has several alleles.
function introduction(subject, alleles, residue) {
  const places = new Set(alleles.map(({result}) => `${text(result.seq_region_name)}:${text(result.start)}`));
  const where = places.size > 1 ? ` at ${count(places.size, 'position')}` : '';

  return [
    residue
      ? `${grouped(alleles.length)} different changes of the DNA fit “${subject}”.`
      : `“${subject}” has ${count(alleles.length, 'alternative allele')}${where}.`,
    alleles.length > mostAlleles ? ` The first ${mostAlleles} follow. Consequences lists all.` : '',
    places.size > 1 && !isOwn ? ' The tracks show the first.' : '',
  ].join('');
}

/** headOf returns what stands below the heading: {lead, facts, links}. */
export function headOf({species, subject, residue, alleles}) {
  const links = linksOf(species, alleles);
  if (alleles.length > 1) return {lead: introduction(subject, alleles, residue), facts: [], links};

  const [{result, genes}] = alleles;
  const main = genes[0]?.main;
  const term = capital(words(main ? termsOf(main)[0] : result.most_severe_consequence));
  const lead = main && term ? `${term} in ${text(main.gene_symbol) || text(main.gene_id)}` : term;
  return {lead, facts: siteRows(species, alleles[0], true), links};
}

/**
 * summary resolves to the content of the panel. residue is the position in a protein change, if the subject is one.
 * evidenceOf comes from evidenceReader.
 */
export async function summary({species, residue, alleles, evidenceOf}) {
  const common = alleles[0].warnings.filter((warning) => alleles.every(({warnings}) => warnings.includes(warning)));
  const sharesLinks = linksOf(species, alleles).length > 0;

  async function view(allele) {
    const {first, then, last} = effectRows(species, allele, residue);
    const evidence = [...(await evidenceOf(allele)), ...then];
    const inVCF = strings(allele.result.vcf_string);

    if (alleles.length === 1) {
      const rest = [...evidence, ['As in VCF', inVCF.map(abridged).join(', ')], ...last];
      return el('div', {class: 'card allele alone'}, factList(first), factList(rest));
    }

    const variant = allele.bases && inVCF[0];
    const title = variant ? el('a', {href: variantLink(species, variant)}, nameOf(allele)) : nameOf(allele);
    const own = allele.warnings.filter((warning) => !common.includes(warning));

    const links = sharesLinks ? [] : linksOf(species, [allele]).map((link) => anchor(link));
    const rows = [...first, ...evidence, ...siteRows(species, allele, false), ['Open in', ...separated(links, ', ')]];
    return el('div', {class: 'card allele'}, el('h3', {}, title), ...own.map(warningView), factList(rows));
  }

  const views = await Promise.all(alleles.slice(0, mostAlleles).map(view));
  return [...common.map(warningView), el('div', {class: 'alleles'}, ...views)];
}
