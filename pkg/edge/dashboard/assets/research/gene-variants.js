// The known variants of a gene, and their table.
import {has, pageLink, request} from '../shared/api.js';
import {el} from '../shared/base.js';
import {rankOf} from '../shared/consequence-terms.js';
import {allelesText, classes, frequencyText, readListing, significanceText} from './gene-variants-data.js';
import {capital, count, groupBy, grouped, words} from '../shared/values.js';
import {table} from './result-table.js';
import {listVariants} from './result-variants.js';
import {hasVariants, intervalLink, notLoaded, notice} from './result.js';
import {parseInSlices, pause} from './slices.js';

// The groups of samples that the field frequency_in names, in the API's order of preference. Named sources follow.
const projects = {
  af: 'the 1000 Genomes Project',
  gnomade: 'gnomAD’s exomes',
  gnomadg: 'gnomAD’s genomes',
  cohort: 'the loaded VCF file',
};

export const listingCall = (species, geneID, transcriptID) => ({
  endpoint: 'variation_gene',
  params: {species: species.name, gene: geneID, transcript: transcriptID},
  read: (response) => parseInSlices(response, 'variants'),
});

export const hasListing = (gene) => has('variation_gene') && !gene.crossesOrigin;
export const variantLink = (gene, v) => pageLink({variant: v.whole.id, species: gene.species.name});

/** fetchListing resolves to the variants of a gene, as readListing returns them. */
export async function fetchListing(gene, call) {
  if (!(await hasVariants(gene.species))) throw notLoaded('Known variants', gene.species);
  return readListing(await request(call), gene);
}

/** showVariants resolves to the content of the tab Variants. listing() resolves to the result of fetchListing. */
export async function showVariants(p, gene, interval, listing) {
  if (!hasListing(gene)) return listInParts(p, gene, interval);

  try {
    const [listed] = await Promise.all([listing(), pause()]); // the click on the tab has a task of its own
    return contentOf(listed, interval);
  } catch (error) {
    // The server may refuse a table that is too long. A mirror may have stored only the plain list.
    const isRefused = error.status === 400 && !error.notLoaded;
    if (!isRefused && !error.notStored) throw error;

    return [isRefused && notice(error.message), ...(await listInParts(p, gene, interval))];
  }
}

function contentOf(listing, interval) {
  const {gene} = listing;
  const intronic = intronicNote(listing, interval);
  const notes = listing.notes.map((note) => notice(note));

  if (listing.variants.length === 0) {
    return [...notes, notice(`No known variant lies in ${listedPart(listing)}. `, ...intronic)];
  }

  const linkOf = (v) => variantLink(gene, v);
  const options = {filter: classFilter(listing.variants), saved: savedColumns(listing)};

  const list = table('variant', listing.variants, columnsOf(listing, linkOf), options);
  list.classList.add('gene-variants');

  return [
    listing.inAnyGene && anyGeneWarning(gene),
    ...notes,
    list,
    el('p', {class: 'about'}, `The table lists the variants in ${listedPart(listing)}. `, ...intronic),
    el('p', {class: 'about'}, columnNotes(listing).join(' ')),
  ];
}

// listInParts stands in if the server has no table of the gene.
async function listInParts(p, gene, interval) {
  const list = await listVariants(p, gene.species, gene.sequence, interval);
  return [gene.crossesOrigin && notice('The list has only the part of the gene after the origin.'), list].flat();
}

const listedPart = ({gene, flank}) => `the exons of ${gene.name} or within ${count(flank, 'base')} of them`;

function intronicNote({gene, intronic}, interval) {
  if (intronic === 0) return [];

  const link = intervalLink(gene.species, gene.sequence, interval);
  if (Number.isNaN(intronic)) return ['For those deeper in introns, see ', link, '.'];

  return [`${count(intronic, 'variant')} ${intronic === 1 ? 'lies' : 'lie'} deeper in introns: see `, link, '.'];
}

function anyGeneWarning(gene) {
  return el(
    'p',
    {class: 'warning'},
    `Each consequence here is the most severe in any gene, so it may belong to a neighbour of ${gene.name}. `,
    'A variant’s page names the gene.',
  );
}

// columnNotes says what the consequences refer to, and why a column is absent.
function columnNotes({gene, variants, loaded, inAnyGene}) {
  const notes = inAnyGene ? [] : [`Each consequence is the most severe in any transcript of ${gene.name}.`];
  const absent = inAnyGene ? ['protein changes'] : [];

  const used = new Set(variants.map((v) => v.frequencyIn));
  const named = [...used].filter((id) => id && !Object.hasOwn(projects, id)).sort();
  const sources = Object.entries(projects).flatMap(([id, name]) => (used.has(id) ? [name] : []));
  sources.push(...named.map((name) => `the source ${name}`));
  if (sources.length > 0) notes.push(`Frequencies are those of ${sources.join(', or else of ')}.`);

  for (const [field, plural, singular, textOf] of [
    ['frequency', 'frequencies', 'a frequency', frequencyText],
    ['clinical_significance', 'clinical significances', 'a clinical significance', significanceText],
  ]) {
    if (!loaded.includes(field)) absent.push(plural);
    else if (!variants.some(textOf)) notes.push(`The data on this server gives none of these variants ${singular}.`);
  }

  const list = new Intl.ListFormat('en-GB').format(absent);
  return list ? [...notes, `${capital(list)} are not loaded on this server.`] : notes;
}

// classFilter returns a checkbox for each class that has variants.
function classFilter(variants) {
  const byClass = groupBy(variants, (v) => v.class);
  const boxes = new Map();
  const element = el('div', {class: 'choices', role: 'group', 'aria-label': 'Consequences to show'});

  for (const c of classes.filter((c) => byClass.has(c))) {
    boxes.set(c, el('input', {type: 'checkbox', checked: true, value: c.id}));
    element.append(el('label', {}, boxes.get(c), `${c.name} (${grouped(byClass.get(c).length)})`));
  }
  return {element, keeps: (v) => boxes.get(v.class).checked};
}

function columnsOf({inAnyGene, strand}, linkOf) {
  const changeParts = (v) => [v.hgvsp, v.hgvsc, v.otherTranscript && `in ${v.otherTranscript}`].filter(Boolean);

  function changeCell(v) {
    const [first, ...others] = changeParts(v);
    return [first, ...others.flatMap((part) => [' ', el('span', {class: 'soft'}, part)])];
  }

  // Protein changes come first, by residue. The other names follow in the direction of the gene.
  function changeRank(v) {
    const residue = /\d+/.exec(v.hgvsp);
    if (residue) return Number(residue[0]);
    return v.hgvsc ? 1e12 + v.start * (strand < 0 ? -1 : 1) : NaN;
  }

  return [
    {name: 'Variant', text: (v) => v.id, href: linkOf},
    {name: 'Position', numeric: true, text: (v) => grouped(v.start), rank: (v) => v.start},
    {name: 'Change', text: (v) => changeParts(v).join(' '), cell: changeCell, rank: changeRank},
    {
      name: inAnyGene ? 'Most severe consequence in any gene' : 'Consequence',
      text: (v) => words(v.consequence),
      rank: (v) => rankOf(v.consequence),
    },
    {name: 'Frequency', numeric: true, text: frequencyText, rank: (v) => v.frequency},
    {name: 'Clinical significance', text: significanceText},
    {name: 'Alleles', text: allelesText},
    {name: 'Other IDs', text: (v) => v.otherIDs.join(', ')},
  ];
}

// savedColumns are those of the API's TSV, which omits what is not loaded.
function savedColumns({gene, loaded, inAnyGene}) {
  const numberText = (n) => (Number.isNaN(n) ? '' : String(n));

  const fields = {
    id: (v) => v.whole.id,
    other_ids: (v) => v.otherIDs.join('|'),
    seq_region_name: () => gene.sequence,
    start: (v) => numberText(v.start),
    end: (v) => numberText(v.end),
    ref: (v) => v.ref,
    alt: (v) => v.alt,
    consequence: (v) => v.consequence,
    consequence_in: () => (inAnyGene ? 'any_gene' : 'gene'),
    transcript_id: (v) => v.transcriptID,
    hgvsc: (v) => v.whole.hgvsc,
    hgvsp: (v) => v.whole.hgvsp,
    ...(loaded.includes('frequency') && {
      frequency: (v) => numberText(v.frequency),
      frequency_in: (v) => v.frequencyIn,
    }),
    ...(loaded.includes('clinical_significance') && {clinical_significance: (v) => v.significance.join('|')}),
  };
  return Object.entries(fields).map(([name, text]) => ({name, text}));
}
