// The page of a gene.
import {pageLink, query} from './api.js';
import {el, shellWord} from './base.js';
import {findGene, lookupCall, similarGenes} from './gene-lookup.js';
import {listHomologues, listPhenotypes, listReferences, showTree} from './gene-related.js';
import {proteinLink, sequencesPanel, transcriptsOf, transcriptsPanel} from './gene-transcripts.js';
import {variantsPanel} from './gene-variants.js';
import {adviseStoring, panel, sampleAdvice} from './panel.js';
import {facts, number, strandName, text, words} from './picture-data.js';
import {fromLookup} from './picture-features.js';
import {addPanels, factList, intervalLink, notice, setHeading, startPage, subjectOf, withoutSource} from './result.js';
import {flanked, openSequence, tracksPanel} from './tracks.js';

const species = await startPage();
const isDefault = species.name === 'homo_sapiens';
const storePage = isDefault ? ['--pages'] : ['--pages', '--species', shellWord(species.name)];

addPanels(panel({id: 'summary', title: 'Summary', species, load}));

async function load(p) {
  const subject = subjectOf('gene');
  const found = await findGene(p, species, subject).catch((error) => {
    adviseStoring(subject, storePage);
    throw error;
  });
  const notes = found.notes.map((note) => notice(note));

  if (found.otherSpecies) {
    location.replace(pageLink({...Object.fromEntries(query), gene: found.id ?? subject, species: found.otherSpecies}));
    return notice(`${subject} is a gene of ${words(found.otherSpecies)}.`);
  }
  if (found.candidates) return [...notes, ...candidateList(subject, found.candidates)];
  if (!found.gene) {
    return [...notes, notFound(subject), ...(await similarGenes(species, subject, p.signal)), ...sampleAdvice()];
  }

  const gene = geneOf(found.gene);
  setHeading(gene.name, species);

  if (found.summaryOnly) {
    adviseStoring(gene.id, storePage);
    addPanels(tracksOf(gene), variantsPanel(gene, intervalOf(gene)), absentTranscripts(gene), ...relatedTo(gene));
    return summaryOf(gene);
  }

  const wanted = query.get('transcript')?.trim() || found.transcript;
  const chosen = wanted && gene.transcripts.find((t) => t.isNamed(wanted));
  if (wanted && !chosen) notes.push(notice(`${gene.name} has no transcript ${wanted}.`));

  const selected = chosen || gene.transcripts[0];
  addPanels(tracksOf(gene), variantsPanel(gene, intervalOf(gene), chosen));
  addPanels(transcriptsPanel(gene, chosen || null), sequencesPanel(gene, selected), ...relatedTo(gene));
  return [...notes, ...summaryOf(gene, selected)];
}

function geneOf(response) {
  const id = text(response.id);
  return {
    response,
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

function summaryOf(gene, selected) {
  const {response} = gene;
  const location = intervalLink(species, gene.sequence, {start: gene.start, end: gene.end});

  const list = factList([
    ['Description', withoutSource(response.description)],
    ['Stable ID', gene.id, text(response.version) && `, version ${text(response.version)}`],
    ['Biotype', words(response.biotype)],
    [
      'Location',
      gene.crossesOrigin ? `${location.textContent}, across the origin` : location,
      `, ${strandName(number(response.strand))}`,
    ],
  ]);

  if (!selected?.protein) return [list];
  const source = el('span', {class: 'soft'}, `of ${selected.name}`);
  return [list, el('p', {class: 'tools'}, proteinLink(gene, selected), source)];
}

// Of a gene that crosses the origin of a circular sequence, the page first shows the part after the origin.
function intervalOf(gene) {
  return {start: gene.crossesOrigin ? 1 : gene.start, end: gene.end};
}

function tracksOf(gene) {
  return tracksPanel({
    species,
    open: () => openSequence(species, gene.sequence),
    interval: flanked(intervalOf(gene)),
    gene,
    ownTranscripts: gene.crossesOrigin ? [] : ownTranscripts(gene),
  });
}

// absentTranscripts returns the panel of a gene whose transcripts a mirror lacks. When they arrive, the page reloads.
function absentTranscripts(gene) {
  async function load(p) {
    await p.request(lookupCall(gene.id, species.name));
    location.reload();
  }
  return panel({id: 'transcripts', title: 'Transcripts', species, load});
}

function relatedTo(gene) {
  const lazy = (id, title, load) => panel({id, title, species, lazy: true, load: (p) => load(p, gene)});

  return [
    lazy('references', 'Cross-references', listReferences),
    lazy('homologues', 'Orthologues and paralogues', listHomologues),
    lazy('tree', 'Gene tree', showTree),
    lazy('phenotypes', 'Phenotypes', listPhenotypes),
  ];
}

function ownTranscripts(gene) {
  return fromLookup(gene.response).filter((feature) => feature.type === 'transcript');
}
