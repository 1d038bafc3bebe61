/** The building blocks of the pages. */

import { element } from '../dom.js';
import { bytes, moment, sentence } from '../words.js';
import { address, changed } from './address.js';
import { invalidate, may } from './api.js';
import { openDialog } from './dialog.js';

const TYPING_MILLIS = 300;
const OLD_MILLIS = 15_000;

let typing;

export const quiet = (...text) => element('p.quiet', {}, text);
export const size = (value) => (typeof value === 'number' ? bytes(value) : 'unknown');
export const time = (text) => (text ? moment(Date.parse(text)) : 'never');
export const link = (href, text) => element('a', { href }, text);
export const volumeLink = (name) => link(`#volume/${name}`, name);
export const volumeLinks = (names) => names.map((name, i) => [i ? ', ' : '', volumeLink(name)]);
export const failed = (text) => text && element('p.at-risk', {}, sentence(text));

/** Tells the time of a reused answer. */
export const asOf = ({ readAt }) => Date.now() - readAt > OLD_MILLIS && quiet(`As of ${moment(readAt)}`);

/** Creates a button for each action that the token may take. See `openDialog` for their form. */
export function buttons(...actions) {
  return element('div.buttons', {}, actions.filter((action) => action && may(action.role ?? 'volumes')).map((action) =>
    element(`button${action.confirm ? '.danger' : action.primary ? '.primary' : ''}`,
      { type: 'button', title: action.title, 'data-key': action.title, onclick: () => openDialog(action) }, action.caption ?? action.label)));
}

export function section(title, controls, ...content) {
  return element('section', {}, element('div.heading', {}, element('h2', {}, title), controls), content);
}

/** Shows the entries that have a value. */
export function facts(entries) {
  return element('dl.facts', {}, Object.entries(entries).filter(([, value]) => value).map(([name, value]) =>
    element('div', {}, element('dt', {}, name), element('dd', {}, value))));
}

/** Creates a table. A column is its title, a function from an item to its cell, classes, and a sort order. */
export function list(items, columns, empty) {
  if (!items.length) return quiet(empty);
  const shown = columns.filter(Boolean);
  const sort = address().query.sort ?? '';
  const heading = ([title, , classes = '', order]) => element(`th${classes}`, { scope: 'col', 'aria-sort': order === sort && 'other' },
    order === undefined ? title || element('span.unseen', {}, 'Actions') : link(changed({ sort: order }), title));
  const cell = (content, classes = '') => (content instanceof HTMLTableCellElement ? content : element(`td${classes}`, {}, content));
  return element('div.scroll', {}, element('table', {},
    element('thead', {}, element('tr', {}, shown.map(heading))),
    element('tbody', {}, items.map((item) => element('tr', {}, shown.map(([, content, classes]) => cell(content(item), classes)))))));
}

/** Links to the next page of a list. The browser's Back button leads to the previous one. */
export function pager({ next }, key = 'cursor') {
  const later = address().query[key];
  return (next || later) && element('p.buttons', {},
    later && link(changed({ [key]: '' }), 'First page'), later && next && '·', next && link(changed({ [key]: next }), 'Next page'));
}

function setParameter(key, value) {
  history.replaceState(null, '', changed({ [key]: value }));
  invalidate();
}

/** Creates a field that sets a parameter of the address. */
export function filter(key, label) {
  const oninput = ({ target }) => {
    clearTimeout(typing);
    typing = setTimeout(() => target.isConnected && setParameter(key, target.value.trim()), TYPING_MILLIS);
  };
  return element('input', {
    type: 'search', value: address().query[key], placeholder: label, 'aria-label': label, 'aria-keyshortcuts': '/', maxlength: 256, oninput,
  });
}

/** Like `filter`, with fixed values. The empty one is shown as the label. */
export function choice(key, label, values) {
  return element('select', { 'aria-label': label, oninput: ({ target }) => setParameter(key, target.value) },
    values.map((value) => element('option', { value, selected: value === address().query[key] }, value || label)));
}
