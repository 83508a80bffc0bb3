// Takes the visitor through the layout and the columns of a job's table. Only a table loads this module.
import {layoutControl, quoteQuestion} from '../files/layout-control.js';
import {$} from '../shared/base.js';
import {Choice} from './choice.js';
import {showChooser} from './chooser.js';
import {previewOf} from './preview.js';
import {proposeRoles} from './roles.js';

/** @import {Layout, Row} from '../files/rows.js' */

/**
 * @typedef {object} Job the parts of annotate.js's Job that concern a table
 * @property {object} text the opened file or sheet
 * @property {import('./preview.js').Preview & {wasSent?: boolean}} preview
 * @property {Partial<Layout>} [layout] what the visitor has set of it
 * @property {Choice} [choice]
 * @property {{results: {annotated: number}}} [run]
 * @property {boolean} isLatest the visitor has given no other input since
 * @property {Promise<{knowsIDs: boolean} | undefined>} destination the service for the species, if there is one
 * @property {(roles: string[]) => void} offerColumns
 * @property {(changes: object) => void} restart
 */

/**
 * proposedRoles waits for the server only if the proposal depends on its rsIDs.
 * @param {Job} job
 */
export async function proposedRoles({preview, destination}) {
  const [withIDs, withoutIDs] = [true, false].map((knowsIDs) => proposeRoles(preview.table, knowsIDs));
  if (withIDs.join() === withoutIDs.join()) return withIDs;

  const service = await destination;
  return service && !service.knowsIDs ? withoutIDs : withIDs;
}

/** @type {(job: Job, part: Partial<Layout>) => Promise<void>} */
async function previewWith(job, part) {
  const {table, wasSent} = job.preview;
  job.layout = {separator: table.layout.separator, ...job.layout, ...part};
  job.preview = {...(await previewOf(job.text, undefined, job.layout)), wasSent};
}

/** @type {(job: Job, part: Partial<Layout>) => Promise<void>} */
async function changeLayout(job, part) {
  await previewWith(job, part);
  const roles = await proposedRoles(job);
  if (!job.isLatest || !$('chooser')) return;

  Object.assign(job, {choice: undefined, run: null});
  job.offerColumns(roles);
}

/**
 * offer shows the chooser, and returns a function that updates it. Errors stay above it if there is nothing else.
 * @type {(job: Job, roles: string[], menu: import('./lift.js').AssemblyMenu) => () => void}
 */
export function offer(job, roles, menu) {
  const layout = layoutControl(job.preview.table, (part) => changeLayout(job, part));
  $('results').replaceChildren(job.run?.results.annotated === 0 ? $('warnings') : '');

  // The button does what it says, even if the menu is changed for another input meanwhile.
  let offered;

  return showChooser(job.preview, roles, {
    layout,
    accept: (choice) => job.restart({choice, awaitsSheet: false, consent: {}, ...offered}),
    liftOf(choice, variants) {
      const mayLift = menu.proposeFor(choice, variants);
      if (mayLift) $('genome-fields').hidden = false;

      offered = {stated: menu.stated, proposed: menu.proposed};
      return menu.liftFrom;
    },
  });
}

/**
 * askAboutQuotes goes on with the same columns once the visitor has answered.
 * @type {(job: Job, row: Row) => void}
 */
export function askAboutQuotes(job, row) {
  const {table, roles} = job.choice;
  const {titleRow, hasRowNames} = table.layout;

  async function answer(part) {
    await previewWith(job, {...part, titleRow, hasRowNames});
    if (!job.isLatest) return;

    const sameRoles = job.preview.table.titles.map((_, column) => roles[column] ?? '');
    job.restart({choice: new Choice(job.preview.table, sameRoles)});
  }
  $('results').replaceChildren(quoteQuestion(row, table.layout, answer));
}
