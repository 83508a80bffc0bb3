// Asks for the encoding of a file that is not UTF-8. No program can tell it, but the visitor knows their own names.
import {cutLines} from './file.js';
import {$, button, el} from '../shared/base.js';

const encodings = {
  'windows-1252': 'Western',
  'windows-1250': 'Central European',
  'windows-1251': 'Cyrillic',
  'windows-1253': 'Greek',
  'windows-1254': 'Turkish',
  'windows-1255': 'Hebrew',
  'windows-1256': 'Arabic',
  'windows-1257': 'Baltic',
  'windows-1258': 'Vietnamese',
  'windows-874': 'Thai',
  macintosh: 'Western, Mac',
  shift_jis: 'Japanese',
  'euc-jp': 'Japanese',
  gb18030: 'Chinese, simplified',
  big5: 'Chinese, traditional',
  'euc-kr': 'Korean',
};

/** askForEncoding previews some bytes of a Blob, and calls accept with a Blob that has the chosen encoding. */
export function askForEncoding(blob, sample, accept) {
  const options = Object.entries(encodings).map(([value, name]) => el('option', {value}, `${name} (${value})`));
  const menu = el('select', {id: 'encoding'}, ...options);
  const preview = el('pre', {id: 'encoding-preview', role: 'status'});

  const read = () => accept(Object.assign(blob.slice(), {encoding: menu.value}));
  const confirm = button('Read the file', read, {id: 'use-encoding', class: 'main'});

  menu.onchange = (event) => {
    event?.stopPropagation();
    const text = new TextDecoder(menu.value).decode(sample, {stream: true});
    const excerpts = cutLines(text).flatMap((line) => /.{0,30}[^\0-~].{0,50}/.exec(line) ?? []);

    preview.textContent = excerpts.slice(0, 4).join('\n');
    confirm.disabled = text.includes('\ufffd');
  };
  menu.onchange(null);

  $('encoding-question').replaceChildren(
    el('p', {}, 'This file is not UTF-8. Choose the encoding in which these lines look right.'),
    preview,
    el('div', {class: 'tools'}, el('label', {for: menu.id}, 'Encoding'), menu, confirm),
  );
  menu.focus();
}
