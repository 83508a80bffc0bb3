// Puts the question of a step to the visitor, and hands the answer to the job. columns.js asks for a table's columns.
import {$, button, count} from '../shared/base.js';
import {ask, show, showForm, showMenu} from './frame.js';
import {adviseWithoutLift, titleNote} from './lift.js';
import {assemblyOf} from './needs.js';
import {mayReorder, questionAbout} from './question.js';
import {isIn, sendable} from './verdict.js';

/**
 * @import {Job} from './job.js'
 *
 * @typedef {object} Question
 * @property {() => void} show
 * @property {string} [heading]
 * @property {string} [doubt] why the variants may not be those of the genome
 *
 * @typedef {(job: Job) => Promise<Question>} Asker
 */

/** @type {Asker} questionOf loads what the question of the job's step needs. It shows nothing yet. */
export const questionOf = (job) => askers[job.step.ask](job);

/** @param {Job} job */
const unsentNote = ({hasSent}) => (hasSent ? '' : 'Nothing is sent yet. ');

/** @type {Asker} */
async function aboutEncoding(job) {
  const {reading, answers} = job.state;
  const {askForEncoding} = await import('../files/encodings.js');

  return {
    heading: 'Which encoding does this file have?',
    show() {
      show('asking', '');
      askForEncoding(answers.file, reading.undecoded, (decoded) => job.restart({decoded}));
    },
  };
}

/** @type {Asker} The answer keeps the titles and the roles of a table's columns. */
async function aboutQuotes(job) {
  const {reading, answers} = job.state;
  const {quoteQuestion} = await import('../files/layout-control.js');

  const {table, layout = table.layout} = reading.preview;
  const {separator, titleRow, hasRowNames} = layout;
  const kept = table ? {separator, titleRow, hasRowNames} : {};
  const answer = (part) => job.restart({layout: {...kept, ...part}, roles: answers.roles});

  return {
    heading: 'Do these quotes enclose one cell?',
    show() {
      job.describeGenome();
      show('asking', '');
      showForm(false);
      $('results').replaceChildren(quoteQuestion(reading.doubtfulRow, layout, answer));
    },
  };
}

/** @type {Asker} */
async function aboutSheet(job) {
  const text = `This sheet has ${count(job.state.reading.input.variants.length, 'variant')}.`;
  return {show: () => show('asking', text, 'Annotate this sheet', () => job.restart({isSheetConfirmed: true}))};
}

/** @type {Asker} */
async function aboutConsent(job) {
  const {reading, answers} = job.state;
  const {subject, doubtful, variants} = job.step;
  const {heading, text} = (await import('./consent.js')).questions[subject];

  const hasOthers = variants.filter(({isWithheld}) => !isWithheld).length > doubtful.length;
  const them = doubtful.length === 1 ? 'it' : 'them';
  const [send, keep] = [true, false].map(
    (sends) => () => job.restart({consent: {...answers.consent, [subject]: sends}}),
  );

  // Only the visitor can tell that spaces divide the lines into columns: SNP A1 A2 Z N
  const isList = !reading.input.choice && !reading.input.header.columns;
  const mayBeTable = isList && subject === 'names' && doubtful.some(({sent}) => sent.includes(' '));
  const chooseColumns = () => job.restart({layout: {separator: ' '}});

  return {
    heading,
    show() {
      const message = `${unsentNote(job)}${text(doubtful, reading.input)}`;
      show('asking', message, `Send ${hasOthers ? `${them} too` : them}`, send);
      Object.assign($('keep-lines'), {hidden: !hasOthers, textContent: `Annotate without ${them}`, onclick: keep});
      if (mayBeTable) $('job-answers').append(button('Choose columns', chooseColumns, {id: 'choose-columns'}));
    },
  };
}

/** @type {Asker} */
async function aboutAssembly(job) {
  const {menu} = job.form;
  const {service, ownAssembly} = job.state.replies;
  const {title, variants} = job.step;

  const proposed = menu.mayLift(variants) && menu.optionFor(title.assembly);
  const advice = proposed ? [] : await adviseWithoutLift(menu, service, variants);

  return {
    heading: 'Which assembly are your positions of?',
    doubt: `${titleNote(title.text, title.assembly)}, but this server has ${ownAssembly}.`,
    show() {
      job.describeGenome();
      showForm(false);

      if (proposed) {
        menu.show({proposed});
        showMenu();
      }
      job.offerAssembly();
      $('job-message').append(' ', ...advice);
    },
  };
}

/** @type {Asker} */
async function aboutUpstream(job) {
  const {reading, replies} = job.state;
  const {upstream} = replies.service;

  const variants = count(reading.input.variants.length, 'variant');
  const text = `${unsentNote(job)}The positions and alleles of ${variants} would go to ${upstream}.`;
  return {show: () => show('asking', text, `Send to ${upstream}`, () => job.goOn({upstream}))};
}

/** @type {Asker} */
async function aboutFit(job) {
  const {state, step, form} = job;
  const {answers, reading, replies} = state;
  const {service, judgement} = replies;
  const {doubts} = step;

  const variants = sendable(step.variants, judgement.header);
  const doubted = doubts.map(({part}) => part);
  const {heading, text, choices} = questionAbout(doubts, judgement.header.counting.unclear, {
    assembly: assemblyOf(answers),
    mayReorder: mayReorder(state),
    hasOthers: !answers.fit?.omitted && variants.some((variant) => !isIn(variant, doubted)),
    isUpstream: Boolean(service.upstream),
  });

  // No lift moves the mitochondrion.
  const needsLift = doubts.some(({part, other_assembly}) => part === 'chromosomes' && other_assembly);
  if (needsLift) await form.menu.load(service);
  const mayLift = needsLift && form.menu.mayLift(variants);
  const advice = needsLift && !mayLift ? await adviseWithoutLift(form.menu, service, variants) : [];

  // The first misfit often shows a slip at a glance.
  const results = judgement.batch?.answers ?? [];
  const at = results.findIndex(([result]) => result?.codes.startsWith('ref_mismatch'));
  const [misfit] = results[at]?.[0].warnings.split(' | ') ?? [];
  const example = misfit ? ` ${reading.input.unit} ${variants[at].line}: ${misfit}.` : '';

  return {
    heading,
    doubt: text,
    show() {
      showForm(false);
      ask(
        text,
        choices.map(([label, fit]) => [label, () => job.answerFit({...answers.fit, ...fit})]),
      );
      $('job-message').append(' ', ...advice, example);
      $('to-assembly').hidden = !mayLift;
    },
  };
}

/** @type {Record<string, Asker>} */
const askers = {
  encoding: aboutEncoding,
  quotes: aboutQuotes,
  sheet: aboutSheet,
  consent: aboutConsent,
  assembly: aboutAssembly,
  upstream: aboutUpstream,
  fit: aboutFit,
};
