// Takes the steps of the page Annotate as its job does, and records the requests. The server doubts no variant.
const routes = {vep_region_post: 'POST /vep/{species}/region'};
const pageData = {textContent: JSON.stringify({routes, suffixes: []})};
globalThis.document = {addEventListener() {}, getElementById: (id) => (id === 'page-data' ? pageData : null)};

const {supplied} = await import('../../assets/annotate/needs.js');
const {proposeRoles} = await import('../../assets/annotate/roles.js');
const {nextStep, revised} = await import('../../assets/annotate/steps.js');
const {sendable} = await import('../../assets/annotate/verdict.js');

const species = {name: 'human', assembly: 'GRCh38'};
const catalogue = {endpoints: [{id: 'vep_region_post', formats: ['text/tab-separated-values']}]};
const titles = 'LINE INPUT CHROM POS ID REF ALT Allele WARNING_CODES WARNINGS ERROR\n'.replaceAll(' ', '\t');

let requests = [];

globalThis.fetch = async (target, {body = '', headers} = {}) => {
  requests.push(`${target} ${JSON.stringify([...new Headers(headers)])}\n${body}`);
  return body ? new Response(titles, {headers: {'Ensembl-Verdict': '{}'}}) : Response.json(catalogue);
};

/** visit accepts the proposed columns, or gives Roles by title. It agrees to nothing, and stops at other questions. */
export async function visit({Text, Roles}) {
  const {signal} = new AbortController();
  let state = {reading: {}, answers: {file: new Blob([Text]), species}, replies: {}};
  requests = [];

  for (;;) {
    const step = nextStep(state);
    const {reading, answers, replies} = state;

    if (step.need) {
      state = await supplied(state, step, async () => species.assembly, signal);
    } else if (step.ask === 'columns') {
      const {table} = reading.preview;
      state = revised(state, {roles: Roles ? table.titles.map((title) => Roles[title] ?? '') : proposeRoles(table)});
    } else if (step.ask === 'consent') {
      state = revised(state, {consent: {...answers.consent, [step.subject]: false}});
    } else if (step.send) {
      const {header} = replies.judgement;
      await replies.service.annotate(sendable(step.send, header), header, signal);
      return {requests, input: reading.input};
    } else {
      return {requests, question: step.ask};
    }
  }
}
