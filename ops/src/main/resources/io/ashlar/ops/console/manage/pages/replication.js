import { element } from '../../dom.js';
import { bytes, duration } from '../../words.js';
import { drill, rejoin } from '../actions/cluster.js';
import { PAGE, all, get, token } from '../api.js';
import { buttons, failed, filter, list, pager, section, volumeLinks } from '../widgets.js';

const URGENCY = { ok: 'healthy', starting: 'notice', late: 'degraded' };

export async function replication({ query: { prefix, cursor } }) {
  const [page, remotes] = await Promise.all([get('replications', { prefix, cursor, limit: PAGE }), !token.prefix && all('remotes')]);
  return () => ({
    title: 'Replication',
    actions: filter('prefix', 'Name starts with'),
    above: [list(page.items, [
      ['Group', (row) => [row.name, failed(row.failure)], '.long'],
      ['Role', (row) => row.role],
      ['Remote', (row) => row.remote, '.wide'],
      ['State', (row) => [element(`span.${URGENCY[row.state] ?? 'at-risk'}`, {}, row.state),
        row.totalBytes > 0 && element('progress', { value: row.doneBytes, max: row.totalBytes, 'aria-label': 'Transfer' })]],
      ['Lag', (row) => (typeof row.lagSeconds === 'number' ? duration(row.lagSeconds) : 'no point'), '.number'],
      ['Every', (row) => row.every, '.wide'],
      ['Volumes', (row) => volumeLinks(row.volumes), '.wide.long'],
      ['', (row) => buttons(drill(row), row.state === 'split-brain' && rejoin(row.name))],
    ], "No groups. 'ashlar replication create' offers volumes to a remote."), pager(page)],
    below: remotes && section('Remotes', false, list(remotes, [
      ['Remote', (row) => row.name],
      ['Address', (row) => row.settings.urls.join(', '), '.long'],
      ['Bandwidth', (row) => (row.settings.bytesPerSecond ? `${bytes(row.settings.bytesPerSecond)}/s` : 'no limit'), '.wide'],
      ['State', (row) => failed(row.failure) ?? (row.cluster ? 'connected' : 'connecting'), '.long'],
    ], "None. 'ashlar remote add' connects another cluster.")),
  });
}
