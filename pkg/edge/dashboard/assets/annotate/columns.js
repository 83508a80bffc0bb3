// Takes the visitor through the layout and the columns of a job's table. Only a table loads this module.
import {layoutControl} from '../files/layout-control.js';
import {$} from '../shared/base.js';
import {showChooser} from './chooser.js';
import {proposeRoles} from './roles.js';

/**
 * proposedRoles waits for the server only if the proposal depends on its rsIDs.
 * @param {import('./preview.js').Preview} preview
 * @param {Promise<{knowsIDs?: boolean} | undefined>} destination
 */
export async function proposedRoles({table}, destination) {
  const [withIDs, withoutIDs] = [true, false].map((knowsIDs) => proposeRoles(table, knowsIDs));
  if (withIDs.join() === withoutIDs.join()) return withIDs;

  const service = await destination;
  return service && !service.knowsIDs ? withoutIDs : withIDs;
}

/**
 * offer shows the chooser below some errors, and returns a function that updates it.
 * @type {(job: import('./job.js').Job, roles: string[], errors?: Element) => () => void}
 */
export function offer(job, roles, errors) {
  const {preview} = job.state.reading;
  const {layout} = job.state.answers;
  const {menu} = job.form;

  const {separator} = preview.table.layout;
  const change = (part) => job.goOn({layout: {separator, ...job.state.answers.layout, ...part}});
  const control = layoutControl(preview.table, change);
  $('results').replaceChildren(errors ?? '');

  // The button does what it says, even if the menu or the layout is changed meanwhile.
  let assembly;
  const shownLayout = () => (layout === job.state.answers.layout ? {} : {layout});

  return showChooser(preview, roles, {
    layout: control,
    accept: ({roles}) => job.restart({...shownLayout(), roles, assembly, isSheetConfirmed: true}),
    liftOf(choice, variants) {
      const mayLift = menu.proposeFor(choice, variants);
      if (mayLift) $('genome-fields').hidden = false;

      assembly = menu.answer;
      return menu.liftFrom;
    },
  });
}
