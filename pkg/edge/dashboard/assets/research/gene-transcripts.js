// The transcripts of a gene, and their sequences.
import {query, withMANE} from '../shared/api.js';
import {$, el} from '../shared/base.js';
import {panel} from '../shared/panel.js';
import {choice} from '../pictures/picture-controls.js';
import {count, grouped, number, objects, text, words} from '../shared/values.js';
import {table} from './result-table.js';
import {fastaLink, notice, sequenceView, setParameter} from './result.js';

// The kinds of a transcript's sequence, by the value of the parameter type.
const kinds = {protein: 'Protein', cds: 'CDS', cdna: 'cDNA', genomic: 'Genomic'};

/** lookupCall returns the call for a gene with its transcripts. */
export const lookupCall = (id, species) => withMANE({endpoint: 'lookup_id', params: {id, species, expand: 1}});

const byName = new Intl.Collator('en', {numeric: true}).compare;

/** transcriptsOf returns the transcripts in a lookup of a gene: canonical, MANE, coding, and then the rest. */
export function transcriptsOf(response) {
  const firstIf = (a, b) => Number(Boolean(b)) - Number(Boolean(a));
  const order = (a, b) =>
    firstIf(a.canonical, b.canonical) ||
    firstIf(a.mane, b.mane) ||
    firstIf(a.protein, b.protein) ||
    byName(a.name, b.name);
  return objects(response.Transcript).map(transcriptOf).sort(order);
}

function transcriptOf(v) {
  const id = text(v.id);
  const name = text(v.display_name) || id;
  const exons = objects(v.Exon);
  const [mane] = objects(v.MANE);
  const [protein] = objects(v.Translation);

  const names = [id, name].map((own) => own.toLowerCase());
  const isNamed = (wanted) => [wanted, wanted.replace(/\.\d+$/, '')].some((w) => names.includes(w.toLowerCase()));

  return {
    id,
    name,
    isNamed,
    biotype: words(v.biotype),
    canonical: number(v.is_canonical) === 1,
    mane: words(mane?.type),
    refSeq: text(mane?.refseq_match),
    exons: exons.length,
    length: number(v.length) || exons.reduce((sum, exon) => sum + number(exon.end) - number(exon.start) + 1, 0),
    protein: protein && {id: text(protein.id), length: number(protein.length)},
  };
}

const kindsOf = (transcript) => (transcript.protein ? Object.keys(kinds) : ['cdna', 'genomic']);

// A protein is requested by its transcript, because in yeast a gene and its protein have the same ID.
function sequenceCall(gene, transcript, type) {
  const objectType = transcript.id === gene.id ? 'transcript' : undefined;
  const params = {id: transcript.id, species: gene.species.name, type, object_type: objectType};
  return {endpoint: 'sequence_id', params};
}

function saveLink(gene, transcript, type, label, attributes) {
  return fastaLink(sequenceCall(gene, transcript, type), `${transcript.name}.${type}`, label, attributes);
}

// offerProtein puts the button for a transcript's protein beside the heading. It names one that the reader chose.
function offerProtein(gene, transcript, isChosen) {
  $('save-protein')?.remove();
  if (!transcript?.protein) return;

  const label = `Save protein as FASTA${isChosen ? ` (${transcript.name})` : ''}`;
  const attributes = {class: 'button main', id: 'save-protein', title: `The protein of ${transcript.name}`};
  $('actions').append(saveLink(gene, transcript, 'protein', label, attributes));
}

/**
 * transcriptPanels returns the panels Transcripts and Sequences, and pick, which chooses a transcript by its ID. chosen
 * is the transcript that the address names, and onChoose gets each one that the reader chooses later.
 */
export function transcriptPanels(gene, chosen, onChoose) {
  const first = chosen ?? gene.transcripts[0];
  offerProtein(gene, first, Boolean(chosen));

  const list = transcriptsPanel(gene, () => chosen);

  function choose(transcript) {
    chosen = transcript;
    setParameter('transcript', chosen.id);
    offerProtein(gene, chosen, true);
    if (list.signal) list.run(); // it has loaded with the previous choice
    onChoose(chosen);
  }

  const {sequences, pick} = sequencesPanel(gene, first, choose);
  return {panels: [list, sequences], pick};
}

// transcriptsPanel lists a gene's transcripts. The one that selected() returns comes first.
function transcriptsPanel(gene, selected) {
  const flagsOf = (t) => [t === selected() && 'selected', t.canonical && 'canonical', t.mane].filter(Boolean);
  const flag = (label) => [el('span', {class: 'flag'}, label), ' '];

  const saveLinks = (t) =>
    kindsOf(t)
      .filter((type) => type !== 'genomic')
      .map((type) => saveLink(gene, t, type, kinds[type], {'aria-label': `${kinds[type]} of ${t.name} as FASTA`}));

  const columns = [
    {name: 'Name', text: (t) => (t.name === t.id ? '' : t.name)},
    {name: 'Stable ID', text: (t) => t.id},
    {name: 'Flags', text: (t) => flagsOf(t).join(' '), cell: (t) => flagsOf(t).flatMap(flag)},
    {name: 'Biotype', text: (t) => t.biotype},
    {name: 'Exons', numeric: true, text: (t) => grouped(t.exons)},
    {name: 'Bases', numeric: true, text: (t) => grouped(t.length)},
    {name: 'Amino acids', numeric: true, text: (t) => (t.protein ? grouped(t.protein.length) : '')},
    {name: 'Protein', text: (t) => t.protein?.id ?? ''},
    {name: 'RefSeq', text: (t) => t.refSeq},
    {name: 'Save FASTA', cell: saveLinks},
  ];

  async function load(p) {
    const call = lookupCall(gene.id, gene.species.name);
    p.showCalls(call);
    if (!call.params.mane) p.note('The marks of MANE transcripts are not loaded on this server.');
    if (gene.transcripts.length === 0) return notice(`${gene.name} has no transcripts.`);

    const ordered = new Set([selected(), ...gene.transcripts].filter(Boolean));
    return table('transcript', [...ordered], columns);
  }

  const transcripts = panel({id: 'transcripts', title: 'Transcripts', lazy: true, load});
  transcripts.setCount(gene.transcripts.length);
  return transcripts;
}

// sequencesPanel shows one sequence of one transcript at a time. onChoose gets each transcript that the reader chooses.
function sequencesPanel(gene, first, onChoose) {
  const allTypes = Object.keys(kinds);
  const describe = (t) => `${t.name} (${t.protein ? count(t.protein.length, 'amino acid') : t.biotype})`;

  const transcripts = choice('Transcript', gene.transcripts.map(describe), change, gene.transcripts.indexOf(first));
  let wanted = query.get('sequence'); // the kind that the reader has chosen, which a transcript may lack
  const types = choice('Sequence', Object.values(kinds), chooseType, allTypes.indexOf(wanted));
  transcripts.control.addEventListener('change', () => onChoose(readChoice().transcript));

  // readChoice first limits the kinds to those that the transcript has.
  function readChoice() {
    const transcript = gene.transcripts[transcripts.control.selectedIndex];
    const possible = kindsOf(transcript);
    allTypes.forEach((type, i) => {
      types.control.options[i].disabled = !possible.includes(type);
    });

    const type = possible.includes(wanted) ? wanted : possible[0];
    types.control.value = kinds[type];
    return {transcript, type};
  }

  function chooseType() {
    wanted = allTypes[types.control.selectedIndex];
    change();
  }

  function change() {
    setParameter('sequence', readChoice().type);
    sequences.run();
  }

  async function load(p) {
    if (!first) return notice(`${gene.name} has no transcripts.`);

    const {transcript, type} = readChoice();
    const proteinCall = type === 'cds' && sequenceCall(gene, transcript, 'protein');
    return sequenceView(p, sequenceCall(gene, transcript, type), `${transcript.name}.${type}`, proteinCall);
  }

  const sequences = panel({id: 'sequences', title: 'Sequences', lazy: true, load});
  sequences.body.before(el('p', {class: 'choices'}, transcripts, types));

  function pick(id) {
    transcripts.control.selectedIndex = gene.transcripts.findIndex((t) => t.id === id);
    onChoose(readChoice().transcript);
    sequences.outdate();
  }
  return {sequences, pick};
}
