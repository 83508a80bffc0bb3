// The page of a gene.
import {pageLink, query} from '../shared/api.js';
import {el, shellWord} from '../shared/base.js';
import {findGene, preloadSearch, similarGenes} from './gene-lookup.js';
import {genePanels} from './gene-overview.js';
import {relatedPanels} from './gene-related.js';
import {lookupCall, transcriptPanels, transcriptsOf} from './gene-transcripts.js';
import {geneLinks} from './links.js';
import {adviseStoring, panel, sampleAdvice} from '../shared/panel.js';
import {capital, facts, number, strandName, text, words} from '../shared/values.js';
import {
  addPanels,
  addTabs,
  dataFact,
  intervalLink,
  notice,
  setHeading,
  showFacts,
  startPage,
  subjectOf,
  withoutSource,
} from './result.js';

const subject = subjectOf('gene');
preloadSearch(subject);

const species = await startPage();
const isDefault = species.name === 'homo_sapiens';
const storePage = isDefault ? ['--pages'] : ['--pages', '--species', shellWord(species.name)];

addPanels(panel({id: 'summary', title: 'Summary', bare: true, load}));

async function load(p) {
  const found = await findGene(p, species, subject).catch((error) => {
    adviseStoring(subject, storePage);
    throw error;
  });
  const notes = found.notes.map((note) => notice(note));

  if (found.otherSpecies) {
    const params = {...Object.fromEntries(query), gene: found.id ?? subject, species: found.otherSpecies};
    location.replace(pageLink(params) + location.hash);
    return notice(`${subject} is a gene of ${words(found.otherSpecies)}.`);
  }
  if (found.candidates) return [...notes, ...candidateList(subject, found.candidates)];
  if (!found.gene) {
    return [...notes, notFound(subject), ...(await similarGenes(species, subject, p.signal)), ...sampleAdvice()];
  }

  const gene = geneOf(found.gene, found.summaryOnly);
  if (gene.summaryOnly) adviseStoring(gene.id, storePage);

  const wanted = !gene.summaryOnly && (query.get('transcript')?.trim() || found.transcript);
  const chosen = wanted ? transcriptNamed(gene, wanted) : undefined;
  if (wanted && !chosen) notes.push(notice(`${gene.name} has no transcript ${wanted}.`));

  setHeading(gene.name, species, withoutSource(gene.response.description));
  showFacts([...factsOf(gene), dataFact(species, p.release())], geneLinks(species, gene.response));
  showTabs(gene, chosen);

  p.showCalls(); // each tab has its own
  return notes;
}

// The worm's transcript F07C3.7.1 is no version of F07C3.7, so the whole ID wins.
const transcriptNamed = ({transcripts}, name) =>
  transcripts.find((t) => t.id === name) ?? transcripts.find((t) => t.isNamed(name));

function showTabs(gene, chosen) {
  const {overview, variants, follow} = genePanels(gene, chosen, (id) => transcripts.pick(id));
  const transcripts = gene.summaryOnly ? {panels: [absentTranscripts(gene)]} : transcriptPanels(gene, chosen, follow);

  const panels = [overview, variants, ...transcripts.panels, ...relatedPanels(gene)];
  addTabs(panels.filter(Boolean), variants ? [] : ['variants']);
}

function geneOf(response, summaryOnly) {
  const id = text(response.id);
  return {
    response,
    summaryOnly,
    species,
    id,
    name: text(response.display_name) || id,
    sequence: text(response.seq_region_name),
    start: number(response.start),
    end: number(response.end),
    crossesOrigin: number(response.start) > number(response.end),
    transcripts: transcriptsOf(response),
  };
}

function notFound(subject) {
  const similar = el('a', {href: pageLink({find: subject, species: species.name})}, 'Search for similar names');
  return el('p', {class: 'warning'}, `This server has no gene “${subject}” in ${species.display_name}. `, similar, '.');
}

function candidateList(subject, candidates) {
  const item = (result) => {
    const href = pageLink({gene: text(result.gene_id ?? result.id), species: species.name});
    const about = facts(text(result.id), text(result.location), withoutSource(result.description));
    return el('li', {}, el('a', {href}, text(result.name)), ` ${about}`);
  };
  return [el('p', {}, `“${subject}” names several genes. Choose one:`), el('ul', {}, ...candidates.map(item))];
}

function factsOf(gene) {
  const {version, biotype, strand} = gene.response;
  const place = intervalLink(species, gene.sequence, gene);

  // Names such as lncRNA keep their case.
  const type = /[A-Z]/.test(text(biotype)) ? words(biotype) : capital(words(biotype));

  return [
    ['Gene ID', gene.id, text(version) && `.${text(version)}`],
    ['Type', type],
    [`Location, ${strandName(number(strand))}`, gene.crossesOrigin ? `${place.textContent}, across the origin` : place],
  ];
}

// absentTranscripts returns the panel of a gene whose transcripts a mirror lacks. When they arrive, the page reloads.
function absentTranscripts(gene) {
  async function load(p) {
    await p.request(lookupCall(gene.id, species.name));
    location.reload();
  }

  const transcripts = panel({id: 'transcripts', title: 'Transcripts', lazy: true, load});
  transcripts.run();
  return transcripts;
}
