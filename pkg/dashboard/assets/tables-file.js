// Reads a file with a list of IDs. This module does not use the DOM.
import {lineGroups, mostBytes, NotUnicode} from './annotate-file.js';

const advice = 'Save the IDs as CSV or plain text, or paste them.';

async function decode(bytes, encoding) {
  const groups = [];
  for await (const lines of lineGroups({bytes, encoding})) groups.push(lines);
  return groups.flat().join('\n');
}

/** textOf resolves to the text of a file. It rejects with a message for the visitor. */
export async function textOf(file) {
  if (file.size > mostBytes) throw new Error(`This file is larger than ${mostBytes / 1e6} MB.`);

  const bytes = new Uint8Array(await file.arrayBuffer());
  const text = await decode(bytes, 'utf-8').catch((error) => {
    if (error instanceof NotUnicode) return decode(bytes, 'windows-1252');

    // The reader's advice on other types of files is about variants.
    throw new Error(error.message.replace(/^(This file is .+?\.) .*/, `$1 ${advice}`));
  });

  if (text.trim() === '') throw new Error('This file is empty.');
  return text;
}
