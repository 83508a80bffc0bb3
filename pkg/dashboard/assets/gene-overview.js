// The tabs Overview and Variants of a gene's page.
import {has, isMirror} from './api.js';
import {variantsPanel} from './gene-variants.js';
import {panel} from './panel.js';
import {fromLookup} from './picture-features.js';
import {lacks} from './species.js';
import {flanked, openSequence, tracksPanel} from './tracks.js';

/** firstCalls returns the calls that the picture needs besides the gene's lookup. */
export function firstCalls(species, gene, transcript) {
  const isWanted = has('variation_gene') && !isMirror && species.groups?.includes('variation');
  return isWanted ? [{endpoint: 'variation_gene', params: {species: species.name, gene, transcript}}] : [];
}

/** genePanels returns the panels Overview and Variants. The second is null if the species has no variants. */
export function genePanels(gene, chosen) {
  const overview = panel({id: 'overview', title: 'Overview', lazy: true, load: async () => tracksOf(gene).element});
  return [overview, lacks(gene.species, 'variation') ? null : variantsPanel(gene, intervalOf(gene), chosen)];
}

// Of a gene that crosses the origin of a circular sequence, the page first shows the part after the origin.
function intervalOf(gene) {
  return {start: gene.crossesOrigin ? 1 : gene.start, end: gene.end};
}

function tracksOf(gene) {
  const {species} = gene;
  return tracksPanel({
    species,
    open: () => openSequence(species, gene.sequence),
    interval: flanked(intervalOf(gene)),
    gene,
    ownTranscripts: gene.crossesOrigin ? [] : ownTranscripts(gene),
  });
}

function ownTranscripts(gene) {
  return fromLookup(gene.response).filter((feature) => feature.type === 'transcript');
}
