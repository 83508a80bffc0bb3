// The address of the page of a user's own variant. The variant stands after "#", which a browser sends to no server.
import {pageLink} from './api.js';

const plainRecord = /^([A-Za-z\d.]+)\t(\d+)\t\.\t([ACGTN]+)\t([ACGTN]+)\t\.\t\.\t\.$/;

/** ownVariantLink returns the link for a variant as Annotate sends it, which is without samples, IDs and comments. */
export function ownVariantLink(species, sent) {
  const fragment = new URLSearchParams({variant: sent.replace(plainRecord, '$1-$2-$3-$4')});
  return `${pageLink({page: 'variant', species: species.name})}#${fragment}`;
}
