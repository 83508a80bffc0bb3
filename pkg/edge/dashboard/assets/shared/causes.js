// Explains the errors that the API words as Ensembl's server does. This module does not use the DOM.

const unknownSequence =
  /^'?(?:Could not fetch slice for chromosome|No slice found for(?: location)?) ([^\s:]+?)\.?(?![^\s:])/;
const pastTheEnd = /^Cannot request a slice whose start \((\d+)\) is greater than (\d+) for (\S+?)\.?$/;
const unknownReference = /: Could not get a Transcript object for '(.+)'$/;
const reversed = /^Cannot (?:request|map) a slice whose start is greater than its end/;

const grouped = (digits) => Number(digits).toLocaleString('en');

/** kindsRefused returns the kinds of data for whose lack a response is an error. Ensembl's server tells none. */
export function kindsRefused({headers}) {
  try {
    return JSON.parse(headers.get('Ensembl-Refusal')).missing.map((lack) => lack.kind);
  } catch {
    return undefined;
  }
}

/** plainly returns an error of the API in plain words. Any other message stays as it is. */
export function plainly(message) {
  const [, name] = unknownSequence.exec(message) ?? [];
  if (name) return `This genome has no chromosome or sequence “${name}”. Check the name, and the chosen species.`;

  const [, reference] = unknownReference.exec(message) ?? [];
  if (reference) return `This server has no transcript, protein or gene “${reference}” in this species.`;

  const [, start, length, sequence] = pastTheEnd.exec(message) ?? [];
  if (sequence) {
    return `Sequence ${sequence} ends at ${grouped(length)}, before ${grouped(start)}. Check the species and assembly.`;
  }

  return reversed.test(message) ? 'The start lies after the end. Write the lower position first.' : message;
}
