// Gives random answers to the steps of the page Annotate, in any order, and checks each step.
import assert from 'node:assert/strict';
import {Choice} from '../../assets/annotate/choice.js';
import {readInput} from '../../assets/annotate/input.js';
import {previewOf} from '../../assets/annotate/preview.js';
import {proposeRoles} from '../../assets/annotate/roles.js';
import {nextStep, revised} from '../../assets/annotate/steps.js';

const texts = [
  '7-1-A-C\nMiller_Ann\n7-2-A-C (Miller)\n',
  'Chr,Pos (hg19),Ref,Alt\n7,1,A,C\nSurname,Born,Group,Rhesus\nMiller,1984,A,-\n',
  'CHR,BP,A1,A2\n7,1,A,C\n',
  '#CHROM\tPOS\tID\tREF\tALT\n7\t1\t.\tA\tC\n',
];
const allSpecies = [{name: 'human'}, {name: 'mouse'}];

// frozen makes each change of a state throw.
function frozen(value) {
  if (typeof value !== 'object' || !value || Object.isFrozen(value) || ArrayBuffer.isView(value)) return value;
  if (!(value instanceof Blob)) Object.values(Object.freeze(value)).forEach(frozen);
  return value;
}

async function supplied(state, need, pick) {
  const {reading, answers, replies} = state;
  const read = (part) => ({...state, reading: {...reading, ...part}});
  const replied = (part) => ({...state, replies: {...replies, ...part}});

  if (need === 'sheets') return read({sheets: pick([{}], [{}, {}])});
  if (need === 'text') return read({text: answers.file});
  if (need === 'preview') return read({preview: await previewOf(reading.text)});
  if (need === 'ownAssembly') return replied({ownAssembly: 'GRCh38'});

  if (need === 'input') {
    const {table} = reading.preview;
    return read({input: await readInput(reading.text, reading.preview, table && new Choice(table, answers.roles))});
  }
  if (need === 'service') {
    return replied({service: {upstream: pick('', 'a', 'b'), ordersAlleles: pick(true, false), mostVariants: 9}});
  }
  return replied({judgement: {header: {counting: {}}, verdict: pick({}, {chromosomes: {doubt: 'strong'}})}});
}

function answerTo({ask, subject}, {reading, answers, replies}, pick) {
  if (ask === 'columns') return {roles: proposeRoles(reading.preview.table)};
  if (ask === 'sheet') return {isSheetConfirmed: true};
  if (ask === 'consent') return {consent: {...answers.consent, [subject]: pick(true, false)}};
  if (ask === 'assembly') return {assembly: {stated: 'GRCh38'}};
  if (ask === 'upstream') return {upstream: replies.service.upstream};
  return {fit: {isAccepted: true}};
}

// given has the questions that were answered for this file, and for this species where that matters.
function checkSending({send, need}, {reading, answers, replies}, given) {
  assert(!reading.preview.table || given.has('columns'), 'the columns are not confirmed');
  assert(reading.sheets.length === 1 || given.has('sheet'), 'the sheet is not confirmed');
  assert(!replies.service.upstream || given.has(replies.service.upstream), 'the upstream server is not accepted');
  assert(!reading.preview.table?.titles.includes('Pos (hg19)') || given.has('assembly'), 'the title is in doubt');
  assert(need || !replies.judgement.verdict.chromosomes || given.has('fit'), 'the verdict is in doubt');

  for (const {sent, isWithheld, laterTitles} of send) {
    const subject = laterTitles ? 'laterRows' : 'names';
    if (sent.includes('Miller')) assert(isWithheld || (given.has(subject) && answers.consent[subject]), sent);
  }
}

/** walk resolves to the number of steps that have sent variants. It throws at a fault. */
export async function walk(seed) {
  const random = () => (seed = (seed * 48271) % 2147483647) / 2147483647;
  const pick = (...all) => all[Math.floor(random() * all.length)];

  let state = {reading: {}, answers: {file: new Blob([pick(...texts)]), species: allSpecies[0]}, replies: {}};
  const given = new Set();
  let sendings = 0;

  for (let round = 0; round < 200; round++) {
    const step = nextStep(frozen(state));
    assert.deepEqual(nextStep(state), step);

    if (step.send) {
      assert(!step.ask && !step.fail, 'a question is open');
      checkSending(step, state, given);
      sendings++;
    }

    const isInterrupted = random() < 0.05 || !(step.need || step.ask);
    if (isInterrupted && pick(true, false)) {
      state = revised(state, {file: new Blob([pick(...texts)])});
      given.clear();
    } else if (isInterrupted) {
      state = revised(state, {species: pick(...allSpecies)});
      for (const name of ['assembly', 'a', 'b', 'fit']) given.delete(name);
    } else if (step.need) {
      state = await supplied(state, step.need, pick);
    } else {
      const answer = answerTo(step, state, pick);
      state = revised(state, answer);
      given.add(answer.upstream ?? step.subject ?? step.ask);
    }
  }
  return sendings;
}
