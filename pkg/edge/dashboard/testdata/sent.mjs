// Reads a text as the page Annotate does if the visitor accepts its proposal.
import {Choice} from '../assets/annotate/choice.js';
import {readInput} from '../assets/annotate/input.js';
import {previewOf} from '../assets/annotate/preview.js';

/** sentOf joins the variants that would be sent by |. A ! stands for a row that is withheld. */
export async function sentOf(text) {
  const blob = new Blob([text]);
  const preview = await previewOf(blob);
  const choice = preview.roles && new Choice(preview, preview.roles);
  if (choice?.lacking()) return `asks for ${choice.lacking()}`;

  return readInput(blob, preview, choice).then(
    ({variants}) => variants.map(({sent, isWithheld}) => (isWithheld ? '!' : sent.replaceAll('\t', ' '))).join('|'),
    (error) => error.message,
  );
}
