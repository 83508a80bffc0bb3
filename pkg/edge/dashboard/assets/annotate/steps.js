// Decides what the page Annotate does next. This module uses neither the page nor the network, and changes no argument.
import {assembliesIn, otherAssemblyIn, titleOfInput} from './assembly.js';
import {parts} from './verdict.js';

/**
 * @import {Layout, Row} from '../files/rows.js'
 * @import {Input} from './input.js'
 * @import {Preview} from './preview.js'
 * @import {Doubt, Fit} from './question.js'
 * @import {Batch, Header, Service, Variant} from './service.js'
 * @import {Verdict} from './verdict.js'
 *
 * @typedef {{name: string, display_name: string, assembly: string}} Species
 * @typedef {{name?: string, read: Function}} Sheet
 * @typedef {{laterRows?: boolean, names?: boolean}} Consent tells what the visitor sends, as far as they have said
 * @typedef {{header: Header, verdict: Verdict, batch?: Batch}} Judgement
 */

/**
 * @typedef {object} Answers
 * @property {Blob & {name?: string}} [file]
 * @property {Species} [species]
 * @property {Sheet} [sheet] unless it is the first
 * @property {boolean} [isSheetConfirmed]
 * @property {boolean} [readsHidden] the sheet's hidden rows are read too
 * @property {Blob} [decoded] the file with the encoding that the visitor has named
 * @property {Partial<Layout>} [layout]
 * @property {string[]} [roles] those of a table's columns
 * @property {Consent} [consent]
 * @property {{stated?: string, proposed?: string, liftFrom?: string}} [assembly] chosen in the menu, or accepted
 * @property {string} [upstream] the other server that may get the variants
 * @property {Fit} [fit]
 */

/**
 * A Reading has what the page has read of the file.
 * @typedef {object} Reading
 * @property {Sheet[]} [sheets]
 * @property {any} [text] the content of the chosen sheet
 * @property {Preview} [preview]
 * @property {Input} [input]
 * @property {Uint8Array} [undecoded] some bytes that are not UTF-8
 * @property {Row} [doubtfulRow] its quotes may be stray ones
 */

/**
 * @typedef {object} Replies
 * @property {Service} [service]
 * @property {string} [ownAssembly]
 * @property {Judgement} [judgement] whether the variants fit the genome
 */

/** @typedef {{reading: Reading, answers: Answers, replies: Replies}} State */

/**
 * A Step has one of need, ask and fail, or else only send. No variant leaves the browser unless it is in send.
 * @typedef {object} Step
 * @property {'sheets' | 'text' | 'preview' | 'species' | 'input' | 'service' | 'ownAssembly' | 'judgement'} [need]
 * @property {'encoding' | 'quotes' | 'columns' | 'sheet' | 'consent' | 'assembly' | 'upstream' | 'fit'} [ask]
 * @property {'unordered' | 'tooMany'} [fail]
 * @property {Variant[]} [send] all variants of the input, of which the withheld ones stay
 * @property {Variant[]} [variants] the same, while they may not be sent
 * @property {keyof Consent} [subject] of the question about consent
 * @property {Variant[]} [doubtful] those that this question concerns
 * @property {{text: string, assembly: string}} [title] it names another assembly
 * @property {Doubt[]} [doubts] those of the verdict that are open
 */

// restsOn tells which answers and findings each one depends on. Each name stands below those that it rests on.
const restsOn = {
  sheets: ['file'],
  sheet: ['file'],
  isSheetConfirmed: ['sheet'],
  readsHidden: ['sheet'],
  decoded: ['sheet'],
  text: ['readsHidden', 'decoded'],
  undecoded: ['text'],
  layout: ['text'],
  preview: ['layout'],
  roles: ['layout'],
  input: ['roles'],
  doubtfulRow: ['roles'],
  consent: ['roles'],
  assembly: ['file', 'species'],
  ownAssembly: ['species'],
  service: ['consent', 'assembly'],
  upstream: ['service'],
  fit: ['upstream'],
  judgement: ['fit'],
};

/**
 * revised returns a state with some new answers, and without all that rested on the former ones.
 * @type {(state: State, change: Answers) => State}
 */
export function revised({reading, answers, replies}, change) {
  const outdated = new Set(Object.keys(change));
  for (const [name, grounds] of Object.entries(restsOn)) {
    if (grounds.some((ground) => outdated.has(ground))) outdated.add(name);
  }

  /** @param {object} part */
  const rest = (part) => Object.fromEntries(Object.entries(part).filter(([name]) => !outdated.has(name)));
  return {reading: rest(reading), answers: {...rest(answers), ...change}, replies: rest(replies)};
}

/** awaitsSheet tells that the visitor has not confirmed one of several sheets. @param {State} state */
export const awaitsSheet = ({reading, answers}) => reading.sheets?.length > 1 && !answers.isSheetConfirmed;

/** isOwnAssembly tells that the visitor has chosen the server's assembly in the menu. @param {Answers} answers */
export const isOwnAssembly = ({assembly}) => Boolean(assembly?.stated) && !assembly.liftFrom;

/** findingsOf returns what a verdict says of each part of the genome. @type {(verdict: Verdict) => Doubt[]} */
export const findingsOf = (verdict) => parts.filter((part) => verdict[part]).map((part) => ({...verdict[part], part}));

/** @type {(state: State) => Step} */
export function nextStep(state) {
  const {reading, answers, replies} = state;
  const open = stepOfReading(state);
  if (open) return open;

  const consented = withConsent(reading.input, answers.consent ?? {});
  if (consented.ask) return consented;

  // Where the variants would go depends on whether IDs are among them.
  const {variants} = consented;
  const {service, judgement} = replies;
  if (!service) return {need: 'service', variants};

  if (reading.input.choice?.isUnordered && !service.ordersAlleles) return {fail: 'unordered'};
  if (variants.length > service.mostVariants) return {fail: 'tooMany'};

  const ofTitle = stepOfTitle(state);
  if (ofTitle) return {...ofTitle, variants};

  // Another server may store the variants, and even the verdict needs their positions.
  if (service.upstream && answers.upstream !== service.upstream) return {ask: 'upstream'};
  if (!judgement) return {need: 'judgement', send: variants};

  // The consequences of a list that does not fit the genome would be false.
  const isOverruled = (doubt) => answers.fit?.isAccepted || (isOwnAssembly(answers) && doubt.other_assembly);
  const doubts = findingsOf(judgement.verdict).filter((finding) => finding.doubt && !isOverruled(finding));
  if (doubts.length > 0 || judgement.header.counting.unclear) return {ask: 'fit', doubts, variants};
  return {send: variants};
}

/** @type {(state: State) => Step | undefined} stepOfReading returns nothing once the variants are known. */
function stepOfReading(state) {
  const {reading, answers} = state;
  if (reading.undecoded) return {ask: 'encoding'};
  if (reading.doubtfulRow) return {ask: 'quotes'};

  if (!reading.sheets) return {need: 'sheets'};
  if (!reading.text) return {need: 'text'};
  if (!reading.preview) return {need: 'preview'};
  if (!answers.species) return {need: 'species'};

  // Any column of a table may name patients.
  if (reading.preview.table && !answers.roles) return {ask: 'columns'};
  if (!reading.input) return {need: 'input'};

  // A list starts at once, but the visitor may only be passing through this sheet.
  return awaitsSheet(state) ? {ask: 'sheet'} : undefined;
}

/**
 * A second table may be one of patients, and a word beside or in place of a variant may be a patient's name.
 * @type {[keyof Consent, (variant: Variant) => unknown][]}
 */
const subjects = [
  ['laterRows', ({laterTitles}) => laterTitles],
  ['names', ({needsConsent}) => needsConsent],
];

/**
 * withConsent returns the next question about consent. If there is none, it withholds what the visitor keeps.
 * @type {(input: Input, consent: Consent) => Step}
 */
function withConsent({variants, unit}, consent) {
  const fault = `You chose not to send this ${unit.toLowerCase()}`;

  for (const [subject, concerns] of subjects) {
    const isDoubtful = (variant) => concerns(variant) && !variant.isWithheld;
    if (consent[subject] || !variants.some(isDoubtful)) continue;
    if (!(subject in consent)) return {ask: 'consent', subject, doubtful: variants.filter(isDoubtful), variants};

    variants = variants.map((variant) => (isDoubtful(variant) ? {...variant, isWithheld: true, fault} : variant));
  }
  return {variants};
}

/** @type {(state: State) => Step | undefined} stepOfTitle asks if the title of the positions names another assembly. */
function stepOfTitle({reading, answers, replies}) {
  if (answers.assembly?.stated || answers.assembly?.proposed) return undefined;

  const text = titleOfInput(reading.input);
  if (assembliesIn(text).length === 0) return undefined;
  if (replies.ownAssembly === undefined) return {need: 'ownAssembly'};

  const assembly = otherAssemblyIn(text, replies.ownAssembly);
  return assembly ? {ask: 'assembly', title: {text, assembly: String(assembly)}} : undefined;
}
