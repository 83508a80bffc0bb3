// Runs the page's scripts on the JSON from standard input and prints the results.
import {readFileSync} from 'node:fs';

// base.js looks for the note and the menus.
globalThis.document = {querySelector: () => null, querySelectorAll: () => [], addEventListener() {}};

const assets = process.argv[2];
const {entries, lines, pasted} = await import(`${assets}/shared/list.js`);
const {absent, absentVariants} = await import(`${assets}/explorer/absent.js`);
const {bodyOf, validate, permalink, program, target} = await import(`${assets}/shared/request.js`);
const {message, sentence, short} = await import(`${assets}/explorer/sentence.js`);
const {parse} = await import(`${assets}/explorer/json.js`);

const {languages, requests, headers, numbers, errors, lists, answers, variants} = JSON.parse(readFileSync(0, 'utf8'));
process.stdout.write(
  JSON.stringify({
    requests: requests.map(({endpoint, values, format, base, canonical}) => {
      const t = target(endpoint, values);
      const {body, contentType} = bodyOf(endpoint, values, format);
      return {
        target: t.target,
        whole: t.missing.length === 0,
        body,
        permalink: permalink(endpoint, values, format),
        faults: endpoint.fields.map((f) => validate(endpoint, f, values[f.key] ?? [], format)),
        programs: languages.map((l) =>
          program(l, {
            method: endpoint.method,
            url: base + t.target,
            again: canonical && canonical + t.target,
            accept: format,
            body,
            contentType,
          }),
        ),
      };
    }),
    sentences: headers.map((h) => [sentence(new Headers(h), 'asia'), short(new Headers(h))]),
    pasted: lists.map((l) => pasted(l)),
    lines: lists.map(lines),
    absent: answers.map(([items, text]) => absent(items, text).missing),
    variants: (variants ?? []).map(([list, text]) => absentVariants(entries(list), text)),
    messages: errors.map(([type, body]) => message(type, body)),
    numbers: numbers.map((n) => {
      const v = parse(n);
      return v?.source ?? String(v);
    }),
  }),
);
