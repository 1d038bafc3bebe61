/** A page's address is a URL fragment, such as #volume/db or #volumes?sort=size. */

import { withQuery } from './api.js';

export function address() {
  const [place, query] = location.hash.slice(1).split('?');
  const [, page, name] = /^([a-z]+)(?:\/(\w[\w.-]*))?$/.exec(place || 'overview') ?? [];
  return { place, page, name, query: Object.fromEntries(new URLSearchParams(query)) };
}

/** Returns the address of this page with changed parameters. By default, its list starts again. */
export function changed(parameters) {
  const { place, query } = address();
  return withQuery(`#${place}`, { ...query, cursor: '', ...parameters });
}
