// The page of a variant.
import {pageLink, request} from './api.js';
import {el} from './base.js';
import {consequences} from './consequences.js';
import {panel} from './panel.js';
import {count, number, objects, text, words} from './picture-data.js';
import {
  addPanels,
  factList,
  hasVariants,
  intervalLink,
  notLoaded,
  notice,
  omits,
  setHeading,
  startPage,
  strings,
  subjectOf,
} from './result.js';
import {flanked, openSequence, tracksPanel} from './tracks.js';
import {knownPanels, notationsPanel} from './variant-known.js';

const options = {canonical: 1, hgvs: 1, mane: 1, variant_class: 1, vcf_string: 1};

const subject = subjectOf('variant');
const species = await startPage();
setHeading(subject, species);
addPanels(panel({id: 'summary', title: 'Summary', species, load}));

async function load(p) {
  if (subject === '') throw new Error('The address names no variant. Enter an ID or an HGVS name in the search box.');

  const prediction = await predict(p);
  const {results} = prediction;
  if (results.length === 0) throw new Error(`“${subject}” has no position on the genome of ${species.display_name}.`);

  const [first] = results;
  const tracks = tracksPanel({
    species,
    open: () => openSequence(species, text(first.seq_region_name)),
    interval: flanked(intervalOf(first)),
    highlight: {...intervalOf(first), label: 'the variant'},
  });
  addPanels(
    consequencesPanel(prediction),
    ...knownPanels(species, prediction),
    tracks,
    notationsPanel(species, subject),
  );

  const warnings = [...new Set(results.flatMap((result) => strings(result.warnings)))];
  const several = `“${subject}” stands for ${count(results.length, 'variant')}. The tracks show the first.`;
  return [
    ...warnings.map((warning) => el('p', {class: 'warning'}, el('strong', {}, 'Warning: '), warning)),
    ...(results.length > 1 ? [notice(several)] : []),
    ...results.map(summaryOf),
  ];
}

// callOf chooses the endpoint for a notation. An origin reads any notation on each, but the Perl server does not.
function callOf(notation) {
  const params = {...options, species: species.name};

  const isPositional = /[-_]\d+[-_][ACGTN]+[-_]/i.test(notation);
  if (/^[\w.-]+$/.test(notation) && !isPositional) return {endpoint: 'vep_id_get', params: {...params, id: notation}};

  const [, region, allele] = /^(\S+:\d+-\d+(?::-?1)?)\/([A-Z-]+)$/.exec(notation) ?? [];
  if (region) return {endpoint: 'vep_region_get', params: {...params, region, allele}};

  return {endpoint: 'vep_hgvs_get', params: {...params, hgvs_notation: notation, ambiguous_hgvs: isProtein(notation)}};
}

// isProtein reports whether a notation names a change of amino acids, which several changes of bases can cause.
function isProtein(notation) {
  return /p\.|\s[A-Z][a-z]{0,2}\d+[A-Z*]/.test(notation) && !/[cgmn]\.[-*\d]/.test(notation);
}

// asVCF returns the call for a notation such as 7-43810-C-A as a line of VCF, or null for other notations.
function asVCF(notation) {
  const [, name, position, ref, alt] = /^([\w.]+)[-_: ](\d+)[-_: ]([ACGTN]+)[-_:>/ ]([ACGTN]+)$/i.exec(notation) ?? [];
  if (!name) return null;

  const variants = [`${name} ${position} . ${ref.toUpperCase()} ${alt.toUpperCase()} . . .`];
  return {endpoint: 'vep_region_post', params: {...options, species: species.name}, body: {variants}};
}

// predict resolves to {call, results, omitsKnown}.
async function predict(p) {
  const call = callOf(subject);
  try {
    return await run(p, call);
  } catch (error) {
    if (error.status !== 400 && !error.notLoaded) throw error;
    if (call.params.id && !(await hasVariants(species))) throw lacksIDs();

    // The Perl server reads a position with alleles only as VCF.
    const second = asVCF(subject) && (await run(p, asVCF(subject)).catch(() => null));
    if (second?.results.length > 0) return second;
    throw error;
  }
}

async function run(p, call) {
  let omitsKnown = false;
  const onResponse = (response) => {
    omitsKnown = omits(response, 'variation');
  };

  p.showCalls(call);
  const response = await request(call, {signal: p.signal, onResponse});
  const results = objects(response).filter((result) => text(result.seq_region_name));
  return {call, results, omitsKnown};
}

function lacksIDs() {
  const error = notLoaded('Known variants', species);
  error.message += ` So “${subject}” cannot be looked up. Write it as SEQUENCE-POSITION-REF-ALT or as an HGVS name.`;
  return error;
}

// intervalOf returns a variant's bases, or the two bases around an insertion.
function intervalOf(result) {
  const positions = [number(result.start), number(result.end)];
  return {start: Math.max(1, Math.min(...positions)), end: Math.max(...positions)};
}

function summaryOf(result) {
  const isInsertion = number(result.start) > number(result.end);
  const [reference, ...alternatives] = strings(result.allele_string).join('').split('/');
  const hasReference = alternatives.length > 0; // a structural variant has only a type
  const strand = number(result.strand) < 0 && ' (on the reverse strand)';
  const allele = (bases) => (bases === '-' ? 'none' : text(bases) + (bases.length > 200 ? '…' : ''));

  return factList([
    ['Location', isInsertion && 'between ', intervalLink(species, text(result.seq_region_name), intervalOf(result))],
    ['Reference allele', hasReference && allele(reference), hasReference && strand],
    [alternatives.length > 1 ? 'Alternative alleles' : 'Alternative allele', alternatives.map(allele).join(', ')],
    ['Class', words(result.variant_class) || (!hasReference && words(reference))],
    ['As in VCF', strings(result.vcf_string).map(text).join(', ')],
    ['Most severe consequence', words(result.most_severe_consequence)],
    ['Genes', ...geneLinks(result)],
  ]);
}

function geneLinks(result) {
  const genes = objects(result.transcript_consequences).filter((c) => text(c.gene_id));
  const names = new Map(genes.map((c) => [text(c.gene_id), text(c.gene_symbol) || text(c.gene_id)]));

  const links = Array.from(names, ([gene, name]) => el('a', {href: pageLink({gene, species: species.name})}, name));
  return links.flatMap((link, i) => (i > 0 ? [', ', link] : [link]));
}

function consequencesPanel({call, results}) {
  async function showTable(p) {
    p.showCalls(call);
    return consequences(results, (id) => (id === subject ? '' : pageLink({variant: id, species: species.name})));
  }
  return panel({id: 'consequences', title: 'Consequences', species, load: showTable});
}
