/** Shows the remedies of a finding. */

import { element } from '../../dom.js';
import { anonymous } from '../session.js';
import { buttons, link } from '../widgets.js';
import { drain, exitMaintenance, rejoin, removeServer } from './cluster.js';
import { endRewrite, flatten, lowerMinCopies } from './volumes.js';

const button = (action) => [...buttons({ ...action, caption: action.title }).children];
const devices = () => link('#servers', 'Open the devices');

/** The control for each constant of Remedy.Action. */
const CONTROLS = {
  DRAIN_SERVER: (name) => button(drain(true, name)),
  UNDRAIN_SERVER: (name) => button(drain(false, name)),
  REMOVE_SERVER: (name) => button(removeServer(name)),
  EXIT_MAINTENANCE: (name) => button(exitMaintenance(name)),
  DRAIN_DEVICE: devices,
  UNDRAIN_DEVICE: devices,
  REMOVE_DEVICE: () => false, // only on the command line
  FINISH_REWRITE: (name) => button(endRewrite('finish', name)),
  UNDO_REWRITE: (name) => button(endRewrite('undo', name)),
  FLATTEN: (name) => button(flatten(name)),
  SET_MIN_COPIES: (name, copies) => button(lowerMinCopies(name, copies)),
  REJOIN: (name) => button(rejoin(name)),
  RUN_BACKUP: (name) => link(anonymous ? '#backups' : `#backups/${name}`, `Backups of ${name}`),
  EXPLAIN: (name) => link(`#volume/${name}`, `Open ${name}`),
  SHOW_SPACE: () => link('#volumes?sort=used', 'Largest volumes'),
};

/** A deleted volume, NAME~ID, has no page and no action. */
export function remedies(finding) {
  return [element('div.buttons', {}, finding.remedies?.map(({ action, arguments: values }) => !values[0]?.includes('~') && CONTROLS[action]?.(...values)))];
}
