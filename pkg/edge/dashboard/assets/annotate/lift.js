// Holds the menu of assemblies, and finds out what this network can do for variants of another assembly.
import {assembliesIn, isLiftable, otherAssemblyIn, positionTitle} from './assembly.js';
import {fetchCurrent, request, resolve} from '../shared/api.js';
import {$, el} from '../shared/base.js';

const patience = 5000; // milliseconds; a dataset may be down, and the warning waits for this advice

const assemblyCall = (species) => ({endpoint: 'info_assembly', params: {species: species.name}});

export const titleNote = (title, assembly) => `The title “${title.trim().slice(0, 60)}” names ${assembly}`;

/** AssemblyMenu shows what the visitor has stated, or else what a title proposes, or else the server's assembly. */
export class AssemblyMenu {
  own = '';
  others = []; // the server can lift from these
  stated = '';
  proposed = '';

  // The visitor has chosen in the open form, and has not yet given the input.
  isForNextInput = false;

  get value() {
    return this.stated || this.proposed || this.own;
  }

  get liftFrom() {
    return this.value === this.own ? '' : this.value;
  }

  /** answer is the menu's part of the visitor's answers. */
  get answer() {
    return {stated: this.stated, proposed: this.proposed, liftFrom: this.liftFrom};
  }

  /** show sets the menu. note says why an assembly is proposed. */
  show({stated = '', proposed = ''} = {}, note = '') {
    Object.assign(this, {stated, proposed, isForNextInput: false});
    $('assembly').value = this.value;
    $('assembly-note').textContent = note;
  }

  /** startInput returns to the server's assembly, so that no input is lifted because an earlier one was. */
  startInput() {
    if (!this.isForNextInput) this.show();
  }

  setSpecies(species) {
    Object.assign(this, {species, own: species.assembly ?? '', others: [], loading: null, isLoaded: false});
    $('assembly-field').hidden = true;
    this.show();
  }

  /** load asks a service's server for its mappings. After a failure, the next call asks again. */
  async load({hasGenome = false}) {
    if (!hasGenome || this.isLoaded) return;

    const {species} = this;
    this.loading ??= request(assemblyCall(species)).catch(() => null);
    const info = await this.loading;
    if (species !== this.species || this.isLoaded) return;

    this.loading = null;
    if (!info) return;

    this.isLoaded = true;
    this.own = info.default_coord_system_version;
    this.others = info.coord_system_versions.filter((name) => name && name !== this.own);

    $('assembly').replaceChildren(...[this.own, ...this.others].map((name) => el('option', {}, name)));
    $('assembly-field').hidden = this.others.length === 0;
  }

  mayLift(variants) {
    return this.others.length > 0 && variants.some(isLiftable);
  }

  /** proposeFor sets the menu by the titles of a table's chosen columns, and reports whether the menu matters. */
  proposeFor(choice, variants) {
    if (this.stated) return true;

    const mayLift = this.mayLift(variants);
    const title = positionTitle(choice);
    const named = otherAssemblyIn(title, this.own);

    const proposed = mayLift && this.optionFor(named);
    if (proposed) this.show({proposed}, `${titleNote(title, named)}.`);
    else this.show();
    return mayLift;
  }

  /** optionFor returns the menu's name for a common assembly, if it has one. A chain may be named hg19. */
  optionFor(assembly) {
    return this.others.find((name) => assembliesIn(name).includes(assembly));
  }
}

// datasetAdvice returns a sentence if a link in the menu of datasets leads to another assembly of the species.
async function datasetAdvice(link, {species, own}) {
  const name = link.firstChild.data.trim();
  const options = {headers: {Accept: 'application/json'}, signal: AbortSignal.timeout(patience)};
  const response = await fetchCurrent(`/datasets/${name}${resolve(assemblyCall(species)).target}`, options);

  const {default_coord_system_version: assembly} = await response.json();
  if (!assembly || assembly === own) return [];

  const href = new URL(`?page=annotate&species=${species.name}`, link.href);
  return [`For variants of ${assembly}, use `, el('a', {href}, `the dataset ${name}`), '. '];
}

/** adviseWithoutLift resolves to the nodes of some advice, for variants that the menu cannot help. */
export async function adviseWithoutLift(menu, {hasGenome = false}, variants) {
  const links = [...document.querySelectorAll('.datasets a:not([aria-current])')];
  const datasets = await Promise.all(links.map((link) => datasetAdvice(link, menu).catch(() => [])));
  if (datasets.flat().length > 0) return datasets.flat();

  if (!variants.some(isLiftable)) {
    return ['In this form they cannot be lifted. Write them as chromosome-position-REF-ALT, or give their IDs.'];
  }

  const mustDo = (...task) => ['To lift them, this server’s operator must ', ...task, '.'];
  if (!hasGenome) return mustDo('load the species with ', el('code', {}, 'origin load'));
  if (!menu.isLoaded) return ['Choose the species or dataset of their assembly.'];
  return mustDo('get a chain file from Ensembl or UCSC, and add it with ', el('code', {}, 'origin load --chain'));
}
