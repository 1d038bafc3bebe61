/** Offers the commands that a finding names as actions, if the API has them. */

import { element } from '../../dom.js';
import { buttons, link } from '../widgets.js';
import { drain, exitMaintenance, rejoin, removeServer } from './cluster.js';
import { endRewrite, flatten, lowerMinCopies } from './volumes.js';

const ACTIONS = {
  'server (drain|undrain) NAME': (verb, name) => drain(verb === 'drain', name),
  'server maintenance exit NAME': exitMaintenance,
  'server remove NAME': removeServer,
  'rewrite (finish|undo) NAME': endRewrite,
  'volume flatten NAME': flatten,
  'volume set NAME --min-copies (\\d)': lowerMinCopies,
  'replication rejoin NAME': rejoin,
};

/** The commands whose output or action is on another page. */
const LINKS = {
  'explain NAME': (name) => link(`#volume/${name}`, `Open ${name}`),
  'backup run NAME': (name) => link(`#backups/${name}`, `Backups of ${name}`),
  "device (?:un)?drain [^']+": () => link('#servers', 'Open the devices'),
  df: () => link('#volumes?sort=used', 'Largest volumes'),
};

export function remedies({ what, todo }) {
  const commands = [...new Set(`${what} ${todo}`.match(/'ashlar [^']+'/g))].join();
  const found = (table) => Object.entries(table).flatMap(([pattern, make]) =>
    [...commands.matchAll(`'ashlar ${pattern.replace('NAME', '(\\w[\\w.-]*)')}'`)].map((match) => make(...match.slice(1))));
  return [element('div.buttons', {}, [...buttons(...found(ACTIONS).map((action) => ({ ...action, caption: action.title }))).children], found(LINKS))];
}
