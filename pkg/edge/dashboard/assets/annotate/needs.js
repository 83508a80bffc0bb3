// Gets what a step needs of the file or of the server. It shows nothing.
import {NotUnicode} from '../files/file.js';
import {StrayQuotes} from '../files/rows.js';
import {sheetsOf} from '../files/sheets.js';
import {assembliesOfRows} from './assembly.js';
import {Choice} from './choice.js';
import {findCounting} from './colons.js';
import {readInput} from './input.js';
import {findService} from './service.js';
import {judgeList} from './verdict.js';

/**
 * @import {Answers, Judgement, Reading, Replies, State, Step} from './steps.js'
 * @import {Service, Variant} from './service.js'
 */

// The form need not wait for this, which loads while the visitor chooses a file.
const previewer = import('./preview.js');

/** sheetOf returns the sheet that is read. @param {State} state */
export const sheetOf = ({reading, answers}) => answers.sheet ?? reading.sheets?.[0];

/** assemblyOf names the assembly that the variants should fit. @param {Answers} answers */
export const assemblyOf = ({assembly, species}) => assembly?.liftFrom || species.assembly || 'this genome';

/**
 * supplied resolves to a state that has what a step needs, or else the reason why the visitor must be asked.
 * @param {State} state
 * @param {Step} step
 * @param {(service: Service) => Promise<string>} findOwnAssembly
 * @param {AbortSignal} signal
 * @returns {Promise<State>}
 */
export async function supplied(state, step, findOwnAssembly, signal) {
  const {reading, answers, replies} = state;

  /** @param {Reading} part */
  const read = (part) => ({...state, reading: {...reading, ...part}});
  /** @param {Replies} part */
  const replied = (part) => ({...state, replies: {...replies, ...part}});

  try {
    switch (step.need) {
      case 'sheets':
        return read({sheets: await sheetsOf(answers.file, signal)});
      case 'text':
        return read({text: answers.decoded ?? (await sheetOf(state).read(signal, answers.readsHidden))});
      case 'preview':
        return read({preview: await (await previewer).previewOf(reading.text, signal, answers.layout)});
      case 'input':
        return read({input: await readInput(reading.text, reading.preview, choiceOf(state), signal)});
      case 'service':
        return replied({service: await findService(answers.species.name, signal, step.variants, answers.assembly)});
      case 'ownAssembly':
        return replied({ownAssembly: await findOwnAssembly(replies.service)});
      default:
        return replied({judgement: await judge(state, step.send, signal)});
    }
  } catch (error) {
    if (error instanceof NotUnicode) return read({undecoded: error.sample});
    if (error instanceof StrayQuotes) return read({doubtfulRow: error.row});
    throw error;
  }
}

/**
 * rolesOf returns a role for each column. An answer about quotes may have changed their number.
 * @param {State} state
 */
export const rolesOf = ({reading, answers}) =>
  reading.preview.table.titles.map((_, column) => answers.roles[column] ?? '');

/** @param {State} state */
function choiceOf(state) {
  const {table} = state.reading.preview;
  return table && new Choice(table, rolesOf(state));
}

/**
 * judge settles how the names with colons count, and gets the server's verdict on the list.
 * @type {(state: State, variants: Variant[], signal: AbortSignal) => Promise<Judgement>}
 */
async function judge({reading, answers, replies: {service}}, variants, signal) {
  const {isEitherOrder, omitted} = answers.fit ?? {};
  const known = {...answers.fit, isLifted: Boolean(answers.assembly?.liftFrom)};

  const stated = {...reading.input.header, isEitherOrder, omitted, ...assembliesOfRows(variants, assemblyOf(answers))};
  const header = {...stated, counting: await findCounting(service, {variants, header: stated}, known, signal)};
  return {header, ...(await judgeList(service, {variants, header}, signal))};
}
