// The jobs that a key lists. There may be thousands, so the server sends only their counts, the first failing ones, and one by its name.

const summaryOf = ({ listed: all, running, waiting, failing }) =>
  `lists ${count(all, 'job')}: ${running} running, ${waiting.toLocaleString('en')} waiting, ${failing.toLocaleString('en')} failing`;

// The reader is among the jobs of its key, and so are the listed ones that the server has sent.
const numberOfJobs = key => key.jobs.filter(job => !job.listed).length + (key.list?.listed ?? 0);

function listCard(key) {
  const { job } = state.route;
  const find = () => { location.hash = linkTo(key.key, { name: byId('listed').value.trim() }); };
  const name = h('input', { id: 'listed', type: 'search', placeholder: 'Name of a job', 'aria-label': 'Name of a listed job' });
  name.onkeydown = event => { if (event.key === 'Enter') find(); };
  const isUnknown = job && state.jobOfPicture === job && !key.jobs.some(each => each.name === job);
  return h('section.card', { 'data-id': 'list', 'aria-labelledby': 'list' },
    h('div.heading', h('h2', { id: 'list' }, 'Listed jobs'), name, h('button', { type: 'button', do: find }, 'Find')),
    factList(Object.entries(key.list).map(([what, number]) => [capitalized(what), number.toLocaleString('en')])),
    isUnknown && h('p.remark.error', { role: 'status' }, 'The list has no job called ', h('bdi', job), '.'));
}
