// Asks before the page sends a line in no known notation. A VCF file has none, so this module is loaded on demand.
import {show} from './frame.js';
import {needsConsent} from './notation.js';
import {$} from '../shared/base.js';

// askToSend asks about some lines in no known notation. Without keep, the input has no other line to annotate.
function askToSend(lines, {send, keep}) {
  const mostShown = 3;
  const shown = lines.slice(0, mostShown).map(({sent, line}) => `“${sent.slice(0, 60)}” (line ${line})`);
  if (lines.length > mostShown) shown.push(`${(lines.length - mostShown).toLocaleString('en')} more`);

  const [are, them] = lines.length === 1 ? ['is', 'it'] : ['are', 'them'];
  const question =
    `Nothing is sent yet. ${new Intl.ListFormat('en-GB').format(shown)} ${are} in no known notation. ` +
    'The server may know a variant by such a name, but do not send the name of a person or a sample.';
  show('asking', question, `Send ${keep ? `${them} too` : them}`, send);

  Object.assign($('keep-lines'), {hidden: !keep, textContent: `Annotate without ${them}`, onclick: keep});
}

// askOrWithhold asks about the lines of a job that need consent, and returns the page's heading. It returns '' if the
// job may go on. Then it has withheld the lines that the visitor keeps.
export function askOrWithhold(job) {
  const {variants} = job.input;
  const names = variants.filter(needsConsent);
  if (names.length === 0 || job.consent === 'send') return '';

  if (job.consent === 'keep') {
    for (const name of names) Object.assign(name, {isWithheld: true, fault: 'You chose not to send this line'});
    return '';
  }

  const hasOthers = variants.filter(({isWithheld}) => !isWithheld).length > names.length;
  const answer = (consent) => () => job.restart({consent});

  askToSend(names, {send: answer('send'), keep: hasOthers ? answer('keep') : null});
  return 'Send what may not be a variant?';
}
