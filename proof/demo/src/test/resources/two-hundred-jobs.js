// Answers the page's calls with "picture", which a test may change. It lacks the fields that addMissingFields fills in.
// Node c crashed an hour ago. Since then, the balance has moved one key each minute.

window.ago = minutes => new Date(Date.now() - minutes * 60_000).toISOString();

const keys = Array.from({ length: 200 }, (unused, at) => ({
  key: `job-${at}`,
  state: 'idle',
  holder: { node: 'a' },
  standbys: ['b'],
  jobs: [{ name: `job-${at}`, state: 'idle', schedule: '30 2 * * * UTC', next: at ? ago(at - 500) : undefined, runs: [] }],
  terms: at < 50
    ? [{ node: 'a', began: ago(at), lost: false }, { node: 'b', began: ago(99), ended: ago(at), precision: 'exact', lost: false, reason: 'stepped down' }]
    : [{ node: 'a', began: ago(60), lost: false }, { node: 'c', began: ago(99), ended: ago(60), precision: 'at_latest', lost: true }],
}));

window.picture = {
  site: { namespace: 'large', source: 'a test', control: 'on', output: 'off' },
  verdict: 'well',
  headline: 'The headline of the server',
  history: { storesTerms: true, storesRuns: true },
  concerns: [],
  keys,
  nodes: [{ name: 'a', state: 'up' }, { name: 'b', state: 'up' }, { name: 'c', state: 'silent' }],
};

window.addConcern = (level, state, first, last = first) => {
  const named = keys.slice(first, last + 1);
  named.forEach(key => [key, ...key.jobs].forEach(each => Object.assign(each, { level, state })));
  picture.concerns.push({ level, what: `It is ${state}.`, remedy: '', keys: named.map(key => key.key) });
};

window.fetch = async () => new Response(JSON.stringify({ ...picture, at: ago(0) }));
