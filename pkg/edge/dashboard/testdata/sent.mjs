// Reads a file as the page Annotate does if the visitor accepts its proposal.
import {assembliesOfRows, isOfOtherAssembly} from '../assets/annotate/assembly.js';
import {Choice} from '../assets/annotate/choice.js';
import {readInput} from '../assets/annotate/input.js';
import {previewOf} from '../assets/annotate/preview.js';
import {proposeRoles} from '../assets/annotate/roles.js';
import {StrayQuotes} from '../assets/files/rows.js';

/** inputOf resolves to the Input of a Blob or a sheet, or to the page's question. */
export async function inputOf(opened) {
  const preview = await previewOf(opened);
  const choice = preview.table && new Choice(preview.table, proposeRoles(preview.table));
  if (choice?.lacking()) return `asks for ${choice.lacking()}`;

  return readInput(opened, preview, choice).catch((error) => {
    if (error instanceof StrayQuotes) return 'asks about quotes';
    throw error;
  });
}

function shown(variants) {
  const header = assembliesOfRows(variants, 'GRCh38');

  return variants.map((variant) => {
    if (variant.isWithheld || isOfOtherAssembly(variant, header)) return '!';
    return `${variant.laterTitles ? '?' : ''}${variant.sent.replaceAll('\t', ' ')}`;
  });
}

/**
 * sentOf joins the variants that would be sent for GRCh38 by |. A ! stands for a row that is withheld, and a ? precedes
 * one of a further table.
 */
export const sentOf = (text) =>
  inputOf(new Blob([text])).then(
    (input) => (input.variants ? shown(input.variants).join('|') : input),
    (error) => error.message,
  );
