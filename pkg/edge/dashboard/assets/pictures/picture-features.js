// Converts overlap and lookup responses to the features of a track picture.
import {groupBy, number, objects, text, words} from '../shared/values.js';

function featureOf(v) {
  const [start, end] = [number(v.start), number(v.end)];
  const id = text(v.id) || text(v.stable_id);
  const type = words(v.feature_type ?? v.object_type).toLowerCase() || 'feature';

  return {
    key: `${type} ${id} ${start} ${end}`, // the same in every tile
    type,
    id,
    name: text(v.external_name) || text(v.display_name) || id || text(v.description) || text(v.name),
    kind: words(v.biotype ?? v.consequence_type ?? (id && v.description)),
    canonical: number(v.is_canonical) === 1,
    parent: text(v.Parent),
    region: text(v.seq_region_name),
    start: Math.min(start, end), // an insertion ends before it starts
    end: Math.max(start, end),
    strand: number(v.strand),
  };
}

// partOf is a lighter featureOf for exons and coding parts, of which a gene may have tens of thousands.
function partOf(v) {
  const [start, end] = [number(v.start), number(v.end)];
  return {start: Math.min(start, end), end: Math.max(start, end), strand: number(v.strand), phase: number(v.phase)};
}

const isPlaced = (f) => Number.isInteger(f.start) && Number.isInteger(f.end);
const featuresOf = (v) => objects(v).map(featureOf).filter(isPlaced);
const partsOf = (v) => objects(v).map(partOf).filter(isPlaced);

/** extent returns the interval that covers all features. */
export const extent = (features) => ({
  start: features.reduce((n, f) => Math.min(n, f.start), Infinity),
  end: features.reduce((n, f) => Math.max(n, f.end), -Infinity),
});

/** fromLookup returns an expanded gene and its transcripts, or one expanded transcript. */
export function fromLookup(v) {
  const transcripts = objects(v.Exon ? v : v.Transcript).map((t) => {
    const exons = partsOf(t.Exon);
    const {start, end} = extent(partsOf(t.Translation));
    const coding = exons.map((e) => ({start: Math.max(e.start, start), end: Math.min(e.end, end)}));
    return {...featureOf(t), exons, coding: coding.filter((c) => c.start <= c.end)};
  });
  return [...(v.Transcript ? featuresOf(v) : []), ...transcripts.filter(isPlaced)];
}

/** fromOverlap returns the features of a list, with exons and coding parts joined into their transcripts. */
export function fromOverlap(list) {
  const items = objects(list);
  const isPart = (v) => (v.feature_type === 'exon' || v.feature_type === 'cds') && Boolean(v.Parent);
  const parts = new Map();
  for (const [parent, own] of groupBy(items.filter(isPart), (v) => v.Parent)) parts.set(text(parent), own);

  const features = featuresOf(items.filter((v) => !isPart(v)));
  const listed = new Set(features.map((f) => f.id));
  for (const [id, own] of parts) {
    if (listed.has(id)) continue;

    const span = extent(partsOf(own));
    features.push({...featureOf(own[0]), ...span, key: id, type: 'transcript', id, name: id, inferred: true});
  }

  const [hasExons, hasCoding] = ['exon', 'cds'].map((type) => items.some((v) => v.feature_type === type));
  for (const f of features.filter((f) => f.type === 'transcript')) {
    const own = parts.get(f.id) ?? [];
    if (hasExons) f.exons = partsOf(own.filter((v) => v.feature_type === 'exon'));
    if (hasCoding) f.coding = partsOf(own.filter((v) => v.feature_type === 'cds'));
  }
  return features.filter(isPlaced);
}
