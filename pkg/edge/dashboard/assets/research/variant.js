// The page of a variant.
import {ApiError, isMirror, refuses, releaseIn, request, withMANE} from '../shared/api.js';
import {$} from '../shared/base.js';
import {rolesOf} from '../shared/consequence-terms.js';
import {ownConsequences} from '../shared/consequences.js';
import {loggedButton} from '../shared/own-text.js';
import {panel} from '../shared/panel.js';
import {readPlace} from '../shared/place.js';
import {number, objects, sentence, strings, text} from '../shared/values.js';
import {addPanels, dataFact, hasVariants, notLoaded, omits, setHeading, showFacts, startPage} from './result.js';
import {allelesOf} from './variant-alleles.js';
import {evidenceReader} from './variant-evidence.js';
import {knownPanels, notationsPanel} from './variant-known.js';
import {isOwn, ownPrediction, question, subject} from './variant-subject.js';
import {featureLink, headOf, intervalOf, mainFirst, nameOf, summary} from './variant-summary.js';

const options = {canonical: 1, hgvs: 1, variant_class: 1, vcf_string: 1};

const ownNote =
  'This page shows no tracks, because loading them would put your variant’s position in the server’s log.';

// The empty columns of a line of VCF say nothing.
const title = subject.replace(/\s+\.(?=\s|$)/g, '') || 'Variant';

const tracks = !isOwn && import('./tracks.js'); // the URL of a tile tells the position
const species = await startPage();
setHeading(title, species);
addPanels(panel({id: 'summary', title: 'Summary', bare: true, load}));

if (isOwn && subject) {
  const button = loggedButton('Open with tracks (logged)', {variant: subject, species: species.name});
  $('actions').prepend(button);
}

// A fault of the variant itself would come again, so the panel must not offer another try.
function refusal(message) {
  return new ApiError(message, {status: 400});
}

async function load(p) {
  if (subject === '') throw new Error('The address names no variant. Enter an ID or an HGVS name in the search box.');

  const asked = await question(p, species);
  if (asked) return asked;

  const prediction = await predict(p);
  const {results} = prediction;
  if (results.length === 0) {
    throw refusal(prediction.reason || `“${subject}” has no position on the genome of ${species.display_name}.`);
  }
  if (results.every(changesNothing)) throw refusal(`Both alleles of “${title}” are the same, so it is no variant.`);

  const residue = residueOf(subject);
  const alleles = mainFirst(allelesOf(results), residue);

  const {lead, facts, links} = headOf({species, subject: title, residue, alleles});
  setHeading(title, species, lead);
  showFacts([...facts, dataFact(species, prediction.release)], links);
  if (isOwn) p.note(ownNote, isMirror ? ' A call that you copy and run may reach the upstream server.' : '');

  addPanels(
    consequencesPanel(prediction.call, alleles),
    ...knownPanels(species, prediction, alleles),
    ...(tracks ? [tracksAround(alleles[0].result, await tracks)] : []),
    notationsPanel(species, namesToRecode(alleles)),
  );

  return summary({species, residue, alleles, evidenceOf: evidenceReader(p, species, prediction)});
}

// namesToRecode names exactly the alleles that the page shows. The recoder would try a gene's name on each transcript,
// and guess anew how a name with colons counts.
function namesToRecode(alleles) {
  const isID = callOf(subject).endpoint === 'vep_id_get';
  const haveBases = alleles.every(({bases}) => bases && /^[ACGT]+$/.test(bases.ref + bases.alt));
  return isID || !haveBases ? [subject] : alleles.map(genomicName);
}

function genomicName({result, bases: {ref, alt}}) {
  const [start, end] = [result.start, result.end].map(number);
  const on = `${text(result.seq_region_name)}:g.`;
  if (ref === '') return `${on}${end}_${start}ins${alt}`;
  if (ref.length === 1 && alt.length === 1) return `${on}${start}${ref}>${alt}`;

  const place = start === end ? start : `${start}_${end}`;
  return alt === '' ? `${on}${place}del` : `${on}${place}delins${alt}`;
}

function changesNothing(result) {
  const [ref, ...alts] = sentence(result.allele_string).split('/');
  return alts.length > 0 && alts.every((alt) => alt === ref);
}

function tracksAround(result, {flanked, openSequence, tracksPanel}) {
  return tracksPanel({
    species,
    open: () => openSequence(species, text(result.seq_region_name)),
    interval: flanked(intervalOf(result)),
    highlight: {...intervalOf(result), label: 'the variant'},
  });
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

// residueOf returns the position that a protein change names, or NaN for other notations.
function residueOf(notation) {
  const [, position] = /(?:p\.\(?|\s)[A-Za-z*]{1,3}(\d+)/.exec(notation) ?? [];
  return isProtein(notation) ? Number(position) : NaN;
}

// asVCF returns the call for a notation such as 7-43810-C-A as a line of VCF, or null for other notations.
function asVCF(notation) {
  const {sequence, start, ref, alt} = readPlace(notation) ?? {};
  if (!alt) return null;

  const variants = [`${sequence} ${start} . ${ref} ${alt} . . .`];
  return {endpoint: 'vep_region_post', params: {...options, species: species.name}, body: {variants}};
}

// predict resolves to {call, results, reason, omitsKnown, uncovered, omitsLocal, release}. reason is the server's for
// a variant without results.
async function predict(p) {
  const call = callOf(subject);
  if (/^rs\d+$/i.test(subject) && refuses(call, 'variant-ids')) throw lacksIDs();
  if (isOwn) return run(p, ownPrediction({...options, species: species.name, ambiguous_hgvs: isProtein(subject)}));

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

async function run(p, plainCall, call = withMANE(plainCall)) {
  let received;

  p.showCalls(call);
  const response = await request(call, {signal: p.signal, onResponse: (r) => (received = r)});
  if (call !== plainCall && omits(received, 'mane')) return run(p, plainCall, plainCall); // without its warning

  const results = objects(response).filter((result) => text(result.seq_region_name));
  const reason = objects(response).map(failureOf).find(Boolean);
  const hasKnown = results.some((result) => objects(result.colocated_variants).length > 0);
  const lacksAll = omits(received, 'variation');

  // The server's files may leave out just this chromosome. Then only the result tells.
  const uncovered = lacksAll ? '' : text(results.find((result) => result.colocated_variants === null)?.seq_region_name);
  const omitsKnown = (lacksAll || uncovered !== '') && !hasKnown;
  const omitsLocal = omits(received, 'local-variants');
  return {call, results, reason, omitsKnown, uncovered, omitsLocal, release: releaseIn(received)};
}

// failureOf returns the warning that tells why a variant was not annotated.
const failureOf = (result) => strings(result.warnings)[strings(result.warning_codes).indexOf('not_annotated')];

function lacksIDs() {
  const error = notLoaded('Known variants', species);
  error.message += ` So “${subject}” cannot be looked up. Write it as SEQUENCE-POSITION-REF-ALT or as an HGVS name.`;
  return error;
}

function consequencesPanel(call, alleles) {
  const main = alleles.flatMap(({genes}) => genes.map((gene) => gene.main));

  async function showTable(p) {
    p.showCalls(call);
    return ownConsequences({
      names: new Map(alleles.map((allele) => [allele.result, nameOf(allele)])),
      leading: new Set(main.filter((c) => rolesOf(c).length > 0)),
      linkOf: (c, transcript) => featureLink(species, c, transcript),
    });
  }
  return panel({id: 'consequences', title: 'Consequences', load: showTable});
}
