// Tells what an input says about its assembly. table_assembly.go of pkg/origin/ensembl/vep/input has the same rules.
import {cellOf, clean} from '../files/rows.js';
import vocabulary from './column-titles.js';
import {mostExactName} from './outgoing.js';

const titleWords = Object.entries(vocabulary.assemblies).map(([name, words]) => [name, RegExp(words, 'i')]);
const anyAssembly = RegExp(`(?:${Object.values(vocabulary.assemblies).join('|')})(?:\\.p\\d+)?`, 'gi');

const abbreviated = (title) => title.replace(/build[ _.]?/gi, 'b');

export const withoutAssemblies = (title) => abbreviated(title).replace(anyAssembly, '');

/** assembliesIn returns the common assemblies that a title names. */
export const assembliesIn = (title = '') =>
  titleWords.filter(([, words]) => words.test(abbreviated(title))).map(([name]) => name);

/** otherAssemblyIn returns the assembly that a title names, unless that is own, or own is not common. */
export function otherAssemblyIn(title, own) {
  const [ours, theirs] = [own, title].map(assembliesIn);
  if (ours.length !== 1 || theirs.includes(ours[0])) return undefined;
  return theirs.sort()[0];
}

const isGenomicName = (text) => /[: ]g\./.test(text);

/** hasPosition tells a place on the genome from an ID, and from a c., n., p. or m. name. */
export function hasPosition(text) {
  if (isGenomicName(text)) return true;
  return /^\W*\w[\w.]*[\s:_,;"-]+\d/.test(text) && !/^\W*rs\d|^\S*(?:^|[\s:])[cmnpr]\./.test(text);
}

/** isLiftable reports whether a variant is in a form that lift.go takes. */
export function isLiftable({sent, isWithheld}) {
  if (isWithheld || !hasPosition(sent) || isGenomicName(sent)) return false;

  const isOnOwnSequence = /^(?:N[CGTW]_|(?:chr)?MT?[\W_])/i.test(sent);
  const isStructural = /[<[\]]|DEL|DUP|INS|INV|CNV|\d\/[A-Z-]+$/i.test(sent);
  return !isOnOwnSequence && !isStructural;
}

/** positionTitle returns the first title above the positions of a Choice that names an assembly, if any. */
export function positionTitle(choice) {
  const {at, all, table} = choice;

  // Of several columns of names, each row uses the most exact.
  const nameOf = (row) => mostExactName(choice.cellsOf(row).variant).name;
  const isInUse = (column) =>
    table.rows.some((row) => hasPosition(nameOf(row)) && nameOf(row) === clean(cellOf(row, column)));

  const columns = [at.pos, at.end, at.chr, ...all.variant.filter(isInUse)];
  return columns.map((column) => table.titles[column]).find((title) => assembliesIn(title).length > 0);
}

/** titleOfInput is like positionTitle for a whole input, which may be a list below one title. */
export function titleOfInput({choice, header, variants}) {
  if (choice) return positionTitle(choice);
  if (header.columns) return undefined; // the server checks the header of VCF
  return variants.some(({sent}) => hasPosition(sent)) ? header.titles : undefined;
}

/**
 * assemblyInCell returns the common assembly that a cell names, if any. MAF writes only the number of the build.
 * @type {(cell: string) => string | undefined}
 */
export function assemblyInCell(cell) {
  const named = assembliesIn(cell.replace(/^\d\d$/, 'b$&'));
  return named.length === 1 ? String(named[0]) : undefined;
}

/**
 * assembliesOfRows returns fields for the header. If the rows name several assemblies, only those of keptAssembly are
 * annotated. If they name one, that is namedAssembly, which counts as a header's does.
 */
export function assembliesOfRows(variants, wanted) {
  const named = [...new Set(variants.map(({assembly}) => assembly).filter(Boolean))];
  const ours = assembliesIn(wanted);
  return {
    keptAssembly: named.length > 1 && ours.length === 1 ? String(ours[0]) : undefined,
    namedAssembly: named.length === 1 ? named[0] : undefined,
  };
}

/**
 * isOfOtherAssembly reports whether a row gets an error for its assembly. An ID holds on every assembly.
 * @type {(variant: import('./line.js').Variant, header: {keptAssembly?: string}) => boolean}
 */
export const isOfOtherAssembly = ({assembly, sent}, {keptAssembly}) =>
  Boolean(keptAssembly && assembly && assembly !== keptAssembly) && hasPosition(sent);
