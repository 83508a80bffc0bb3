// Keeps a user's variant out of URLs, which servers log.
//
// While the user types, any text may be the start of a variant, so only one name and plain words enter a URL. After
// Enter the text is whole. If it may be a variant, it stays after "#" and in the bodies of POSTs.
import {pageLink} from './api.js';
import {button} from './base.js';

const nameAndWords = /^[a-z][a-z\d]*(-[a-z]{2,}\d[a-z]?|(?<=\d)\.\d{0,2}|[\p{L} ,'_-]*)$/iu;
const accession = /^([NX][MRP]_|LRG_|HGNC:|MGI:)\d*(\.\d{0,2})?$/i;

const startOfID = /^(rs ?|ss\d\d|[en]s+v|COS[MNV]|[RSV]CV|ENSV[A-Z]*|C[AIMRSX]\d\d|CD\d{3})\d+\b/i;

const variants = [
  /\b(?!rs1$)(rs ?|ss\d\d|[en]s+v|COS[MNV]|[RSV]CV|ENSV[A-Z]*|CA\d{3}|C[DIMRSX]\d{5})\d/i, // RS1 is a gene
  /\b[cgmnpr]\.(?! ?[a-z]{4})|\d.*[>→]|:\d+:\w*:/i, // HGVS and SPDI
  /[\W_]\d+([\W_]+[ACGTN]+){2}\b|:\d.*\/|\d \S+ [ACGTN]+ [ACGTN]+\b/i, // two alleles, a region's allele and VCF
  /^([A-Z][A-Z\d-]+|\S*\d\w*|\w{2,5})[ :]([A-Za-z]{3}\d+[A-Za-z*=]|[A-Z]\d+[A-Z*=]|[a-z]\d\d+[a-z*=])/, // APP V717I
];
const variantsOrNames = [
  /^(chr\w+|[\w.]*\d|[23][LR]|[IVXYZW]+|MT?|Mito)[-_:,;| ]+\d[\d,_ -]*\W*([ACGTN]+(?![a-z\d])|[a-z]\W+[a-z])/i, // 7:43810 C
  /\d[\W_]*(del|ins|dup|inv|fs)([ACGTNX]*|ins.*|Ter)(?![a-z])|\d[*=]|\d[ACGT]+\/|:[cgmnp]\d|\d \.( |$)/i, // F508del
  /(Ala|Arg|As[np]|Cys|Gl[nuy]|His|Ile|Leu|Lys|Met|Phe|Pro|Ser|Thr|Trp|Tyr|Val)(\d+[a-z]{3}|\d\d+[a-z]|\d{3})/i, // Val600
  /(^|[\W_]|\w{3})[AC-IK-NP-TVWY][1-9]\d{1,4}[AC-IK-NP-TV-Y](?![\w.])/i, // V600E, KRASG12D
  /^(\w{2,5}|[A-Z\d-]+)[ :][A-Za-z]{1,3}\d\d/, // BRAF V600
];

// The names in these large families only look like KRASG12D.
const family = /^(TMEM|CCDC|LRRC|CLEC|ANKRD|ARHGAP|TNFRSF|TMPRSS|PPP\dR|TBC1D|MRP[LS]|.*ribosomal protein [LS])\d+\w$/i;

export const isVariant = (text) => variants.some((form) => form.test(text));
export const mayBeVariant = (text) =>
  isVariant(text) || (!family.test(text) && variantsOrNames.some((form) => form.test(text)));

/** mayBeLogged reports whether a typed text is neither a variant nor the start of one. */
export const mayBeLogged = (text) =>
  accession.test(text) || (nameAndWords.test(text) && !startOfID.test(text) && !mayBeVariant(text));

/** unloggedLink returns the link to a page that reads its subject with fragmentSubject. */
export const unloggedLink = (page, text, species) =>
  `${pageLink({page, species})}#${new URLSearchParams({[page]: text})}`;

const plainRecord = /^([A-Za-z\d.]+)\t(\d+)\t\.\t([ACGTN]+)\t([ACGTN]+)\t\.\t\.\t\.$/;

/** ownVariantLink returns the link for a variant as Annotate sends it, which is without samples, IDs and comments. */
export const ownVariantLink = ({name}, sent) => unloggedLink('variant', sent.replace(plainRecord, '$1-$2-$3-$4'), name);

/** loggedButton opens a page whose URL has the user's text. It is no link, because browsers may prefetch those. */
export const loggedButton = (label, params) => button(label, () => location.assign(pageLink(params)), {id: 'logged'});

/** fragmentSubject returns the subject after "#", and reloads the page when that changes. */
export function fragmentSubject(page) {
  const read = () => (new URLSearchParams(location.hash.slice(1)).get(page) ?? '').trim();
  const [fragment, subject] = [location.hash, read()];

  // A link within the page, such as "Skip to content", must not take the subject from the address.
  addEventListener('hashchange', () => {
    if (read() === '') history.replaceState(null, '', fragment);
    else if (read() !== subject) location.reload();
  });
  return subject;
}
