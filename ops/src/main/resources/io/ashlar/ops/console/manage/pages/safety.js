import { copies } from '../../cells.js';
import { duration, sentence } from '../../words.js';
import { PAGE, costly } from '../api.js';
import { asOf, failed, list, quiet, time, volumeLink } from '../widgets.js';

const newest = (at) => (at ? time(at) : 'none');

/** Shows the report of 'ashlar safety'. */
export async function safety() {
  const report = await costly('safety', { limit: PAGE });
  const { headline, atRisk, volumes, worstFirst } = report;
  return () => ({
    title: sentence(headline),
    urgency: atRisk ? 'at-risk' : '',
    above: asOf(report),
    below: [list(worstFirst, [
      ['Volume', (row) => [volumeLink(row.volume), row.risks.map(failed)], '.long'],
      ['Copies', (row) => copies({ mirrors: row.mirrors, condition: { usableMirrors: row.copies } })],
      ['Last snapshot', (row) => newest(row.lastSnapshot), '.wide'],
      ['Last backup', (row) => newest(row.lastBackup)],
      ['Verified', (row) => row.lastBackup && (row.lastVerified ? time(row.lastVerified) : 'not yet'), '.wide'],
      ['Replica lag', (row) => (typeof row.replicaLagSeconds === 'number' ? duration(row.replicaLagSeconds) : ''), '.number.wide'],
    ], 'There are no volumes yet.'), volumes > worstFirst.length && quiet(`These are the first ${worstFirst.length} of ${volumes.toLocaleString('en')} volumes.`)],
  });
}
