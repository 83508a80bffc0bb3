// The variant that a page is about, and how the page may ask about it.
//
// A variant in the query is public. One after "#" is the user's own. Servers log URLs, so neither that variant nor its
// position or known ID may enter one. It reaches an upstream server only after the user has agreed.
import {isMirror, pageLink} from '../shared/api.js';
import {$, el} from '../shared/base.js';
import {fragmentSubject, ownVariantLink} from '../shared/own-text.js';
import {subjectOf} from './result.js';

export const isOwn = subjectOf('variant') === '';
export const subject = isOwn ? fragmentSubject('variant') : subjectOf('variant');

/** variantLink returns the link to another name or allele of the page's variant. */
export const variantLink = (species, variant) =>
  isOwn ? ownVariantLink(species, variant) : pageLink({variant, species: species.name});

let service; // of annotate/service.js
let hasAgreed = false;

/** question resolves to the nodes that ask for consent, or to null if the page may send. Their button reruns p. */
export async function question(p, species) {
  if (isOwn && isMirror)
    p.note('This mirror may have stored an answer. To look for it, press “Open with tracks (logged)”.');
  if (!isOwn || hasAgreed) return null;

  const {findService} = await import('../annotate/service.js');
  service = await findService(species.name, p.signal, [{sent: subject}]);
  if (!service.upstream) return null;

  const button = el('button', {type: 'button', id: 'agree', class: 'main'}, `Send to ${service.upstream}`);
  button.addEventListener('click', () => {
    hasAgreed = true;
    $('main').focus();
    p.run();
  });

  const sentence = `Nothing is sent yet. The position and alleles of this variant would go to ${service.upstream}.`;
  return [el('p', {class: 'warning'}, sentence), button];
}

const guarded = (call) => ({...call, headers: hasAgreed ? {} : {'Ensembl-Forward': 'never'}});

/** ownPrediction returns the call of /vep for the user's own variant. question must have resolved to null. */
export const ownPrediction = (params) => guarded({...service.callFor(subject), params});

const batchEndpoints = {variation_id: 'variation_post', variant_recoder: 'variant_recoder_post'};

/** requestAbout resolves to the response of a GET with the parameter id. For the user's own variant it sends a POST. */
export async function requestAbout(p, endpoint, {id, ...params}) {
  if (!isOwn) return p.request({endpoint, params: {...params, id}});

  const call = guarded({endpoint: batchEndpoints[endpoint], params, body: {ids: [id]}});
  const response = await p.request(call).catch((error) => {
    if (!error.message.includes('Ensembl-Forward')) throw error;

    const message = 'Only the upstream server has this, and your variant was not sent there.';
    throw Object.assign(new Error(message), {notLoaded: true});
  });
  return Array.isArray(response) ? response : (Object.values(response)[0] ?? {});
}
