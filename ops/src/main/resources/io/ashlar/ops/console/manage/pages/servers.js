import { element } from '../../dom.js';
import { state, use } from '../../servers.js';
import { bytes } from '../../words.js';
import { drain, enterMaintenance, exitMaintenance } from '../actions/cluster.js';
import { PAGE, get } from '../api.js';
import { chartsOf } from '../charts.js';
import { buttons, failed, link, list, pager, section, size } from '../widgets.js';

export async function servers({ query: { cursor } }) {
  const page = await get('servers', { cursor, limit: PAGE });
  const devices = page.items.flatMap((server) => server.devices.map((device) => ({ ...device, server: server.name })));
  return () => ({
    title: 'Servers',
    above: [list(page.items, [
      ['Server', (row) => link(`#server/${row.name}`, row.name), '.long'],
      ['State', state],
      ['Zone', (row) => row.zone, '.wide'],
      ['NBD address', (row) => row.nbd, '.wide'],
      ['Version', (row) => row.version, '.wide'],
      ['Mirrors', (row) => row.mirrors.toLocaleString('en'), '.number.wide'],
      ['', (row) => buttons(row.maintenance ? exitMaintenance(row.name, row.state !== 'alive') : enterMaintenance(row.name), drain(!row.draining, row.name))],
    ], 'No server has joined yet.'), pager(page)],
    below: section('Devices', false, list(devices, [
      ['Server', (row) => row.server, '.short'],
      ['Device', (row) => [element('bdi', {}, row.path), row.state !== 'online' && failed(row.state)], '.long'],
      ['Class', (row) => row.deviceClass, '.wide'],
      ['Used', use],
      ['Free', (row) => size(row.free), '.number.wide'],
      ['Capacity', (row) => bytes(row.capacity), '.number.wide'],
      ['', (row) => buttons(drain(true, row.server, row), drain(false, row.server, row))],
    ], 'None')),
  });
}

export async function server({ name }, later) {
  const charts = chartsOf({ server: name }, later);
  return () => ({ title: `Server ${name}`, charts });
}
