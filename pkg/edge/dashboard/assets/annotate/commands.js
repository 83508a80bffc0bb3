// Shows the commands that annotate the chosen file from a terminal.
import {stemOf} from '../files/file.js';
import {streamCall} from './service.js';
import {isOwnAssembly} from './steps.js';
import {url} from '../shared/api.js';
import {$, shellWord} from '../shared/base.js';

// suitsCurl reports whether a job may go through curl. That would send unchosen cells of a table, and would not notice
// a server that ignores a lift.
function suitsCurl({reading: {preview, text, input}, answers}) {
  if (!answers.file) return true;
  if (!preview) return false; // it may be a table

  // cut knows only tabs and lines, so it would pass on the cells beside other records.
  if (preview.table || /[,; ]/.test(preview.layout.separator) || input?.unit === 'Row') return false;

  const hasAnswered = answers.fit || answers.assembly?.liftFrom || isOwnAssembly(answers);
  return !text.sheet && !hasAnswered;
}

/** writeCommands fills in the commands for a species, a file and the state of its job. */
export function writeCommands(species, fileName = 'in.vcf.gz', state, annotatesItself) {
  const {reading, answers} = state;
  const input = shellWord(fileName.replace(/\.xls[xm]$/i, '.csv')); // the commands read no workbook

  // A lift gives VCF only for VCF.
  const {stated, liftFrom} = answers.assembly ?? {};
  const needsTable = liftFrom && !reading.input?.header.columns;
  const output = (extension) => shellWord(`${stemOf(fileName)}.annotated.${needsTable ? 'tsv' : extension}`);

  const call = streamCall({species: species.name});
  const switches = Object.keys(call.params).filter((name) => name !== 'species');
  const flags = switches.sort().map((name) => `--${name}`);
  const {isAccepted, isEitherOrder} = answers.fit ?? {};
  const assembly = stated || liftFrom || (isAccepted && species.assembly);
  if (assembly) flags.push('--input-assembly', shellWord(assembly));
  if (isEitherOrder) flags.push('--either-order');

  const columns = answers.roles?.flatMap((role, i) => (role ? `${role}=${i + 1}` : []));
  if (columns) flags.push('--input-columns', columns.join(','));

  $('remote').hidden = !annotatesItself || !suitsCurl(state);
  const target = new URL(url(call), location);

  $('local-command').textContent =
    `origin annotate --db data/ --species ${shellWord(species.name)} ${flags.join(' ')} ` +
    `${input} -o ${output('vcf.gz')}`;
  $('remote-command').textContent =
    `gzip -dcf ${input} | awk '!/^##/ || /^##(fileformat|contig|INFO|FILTER|counts-from)=/' | cut -f 1-8 |\n` +
    `  curl --fail -X POST -T - -H 'Accept: text/x-vcf' -H 'Ensembl-Forward: never' \\\n` +
    `  ${shellWord(target.href)} -o ${output('vcf')}`;
}
