// Finds out what this network can do for variants of another assembly.
import {errorCode} from './annotate-results.js';
import {request, resolve} from './api.js';
import {count, el} from './base.js';

const patience = 5000; // milliseconds; a dataset may be down, and the warning waits for this advice

// datasetAdvice returns a sentence if a link in the menu of datasets leads to another assembly of the species.
async function datasetAdvice(link, call, ownAssembly) {
  const name = link.firstChild.data.trim();
  const options = {headers: {Accept: 'application/json'}, signal: AbortSignal.timeout(patience)};
  const response = await fetch(`/datasets/${name}${resolve(call).target}`, options);

  const {default_coord_system_version: assembly} = await response.json();
  if (!assembly || assembly === ownAssembly) return [];

  const href = new URL(`?page=annotate&species=${call.params.species}`, link.href);
  return [`For variants of ${assembly}, use `, el('a', {href}, `the dataset ${name}`), '. '];
}

const misfitCodes = [errorCode, 'ref_mismatch', 'outside_sequence'];
const isMisfit = ({problems}) => problems.some((code) => misfitCodes.includes(code));

/** findRemedy resolves to {from, advice} or null for some results. from is set if the server can lift from it. */
export async function findRemedy(results, {lacksGenome}, signal) {
  const {species, entries, problems, liftedFrom} = results;
  if (liftedFrom) return null;

  // The server's warning needs several wrong reference alleles. Without it, two variants could not be lifted, and
  // neither could those that lie beyond a chromosome's end or are written with colons.
  const isWarned = problems.has('other_assembly');
  const misfits = entries.filter(isMisfit).length;
  if (!isWarned && misfits === 0) return null;

  const call = {endpoint: 'info_assembly', params: {species: species.name}};
  const info = await request(call, {signal}).catch(() => null);
  if (!info) return isWarned ? {advice: ['Choose the species or dataset of their assembly.']} : null;

  // Ensembl's human data also maps assemblies that are older than GRCh37.
  const own = info.default_coord_system_version;
  const others = info.coord_system_versions.filter((name) => name && name !== own);
  const from = others.length === 1 ? others[0] : others.find((name) => /^(?:GRCh37|hg19)$/i.test(name));
  if (from && !lacksGenome) {
    const share = `${misfits.toLocaleString('en')} of ${count(entries.length, 'variant')}`;
    const doubt = isWarned ? '' : `${share} failed or did not fit ${own}. `;
    return {from, advice: [doubt, `If your positions are of ${from}, all results are wrong until you lift them.`]};
  }
  if (!isWarned) return null;

  const links = [...document.querySelectorAll('.datasets a:not([aria-current])')];
  const datasets = await Promise.all(links.map((link) => datasetAdvice(link, call, own).catch(() => [])));
  if (datasets.flat().length > 0) return {advice: datasets.flat()};

  const command = (sentence, words) => ({advice: [sentence, el('code', {}, words), '.']});
  if (lacksGenome) return command('To lift them, this server’s operator must load the species with ', 'origin load');
  if (others.length > 0) {
    return command(`To lift them from one of ${others.join(', ')}, use `, 'origin annotate --input-assembly');
  }
  return command('To lift them, this server’s operator must load a mapping with ', 'origin load --chain');
}
