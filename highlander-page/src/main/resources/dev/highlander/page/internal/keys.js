// The table of singletons and jobs, with its filters and its order.

const ROWS_AT_ONCE = 15;

// Each column has the value by which it sorts a row. Rows without a value come last in both directions.
const COLUMNS = {
  'Name': row => row.name,
  'State': row => `${LEVELS.indexOf(row.level)} ${labelOf(row.state)}`,
  'Node': ({ key }) => key.holder?.node,
  'Standing by': ({ key }) => key.standbys?.length,
  'Last run': ({ job }) => (job?.runs.length ? Date.parse(timeOfRun(lastRun(job))) : undefined),
  'Next run': ({ key, job }) => (job?.next && !key.pause && !needsNode(key) ? Date.parse(job.next) : undefined),
};
const ORDER_STORAGE = API + 'order';
const collator = new Intl.Collator('en', { numeric: true });

function rowsOf(keys) {
  return keys.flatMap(key => (key.jobs.length ? key.jobs : [null]).map(job => ({
    id: key.key + '/' + (job?.name ?? ''),
    name: job && job.name !== key.key ? `${key.key}/${job.name}` : key.key,
    state: (job ?? key).state ?? key.state, // an answer may lack the state of a job
    level: (job ?? key).level,
    key,
    job,
  })));
}

// Groups the rows that match the filter. The chosen group stays when it becomes empty.
function groupsOf(all) {
  const word = state.filter.trim().toLowerCase();
  const wordsOf = row => [row.name, row.key.holder?.node, labelOf(row.state), row.job?.failed ? labelOf('failed') : '', row.job && outcomeOf(row.job, lastRun(row.job))?.[0]];
  const rows = all.filter(row => wordsOf(row).some(text => text?.toLowerCase().includes(word)));
  return [
    { id: 'all', label: 'All', rows },
    { id: 'selected', label: 'Selected', rows: rows.filter(row => state.selected?.has(row.key.key)) },
    { id: 'urgent', label: 'Needs attention', rows: rows.filter(row => isUrgent(row.level)) },
    ...Object.keys(STATES).map(id => ({ id, label: labelOf(id), rows: rows.filter(row => row.state === id || (id === 'failed' && row.job?.failed)) })),
  ].filter(group => group.rows.length || ['all', state.group].includes(group.id));
}

function selectKeys(keys) {
  Object.assign(state, { selected: new Set(keys), group: 'selected', filter: '', rows: ROWS_AT_ONCE });
  byId('filter').value = '';
  render();
  document.querySelector('.choice [data-id=selected]').focus();
}

function storedOrder() {
  const order = attempt(() => JSON.parse(sessionStorage.getItem(ORDER_STORAGE)));
  return COLUMNS[order?.column] ? order : null;
}

// The first press sorts upwards, the second downwards, and the third puts the problems first again.
function sortBy(column) {
  const isSame = state.order?.column === column;
  setOrder(isSame && state.order.isDescending ? null : { column, isDescending: isSame });
}

function setOrder(order) {
  state.order = order;
  attempt(() => sessionStorage.setItem(ORDER_STORAGE, JSON.stringify(order)));
  render();
}

function byColumn(one, other) {
  if (!state.order) return 0;
  const [left, right] = [one, other].map(COLUMNS[state.order.column]);
  if (left === undefined || right === undefined) return (left === undefined) - (right === undefined);
  return (typeof left === 'number' ? left - right : collator.compare(left, right)) * (state.order.isDescending ? -1 : 1);
}

function headerOf(column) {
  if (!COLUMNS[column]) return [{}, h('span.unseen', column)];
  const direction = state.order?.column === column && (state.order.isDescending ? 'descending' : 'ascending');
  return [{ 'aria-sort': direction }, h('button', { type: 'button', 'data-id': column, do: () => sortBy(column) }, column)];
}

let shownRows = [];

// The rows keep their places while a menu is open, or the menu would slip away under the pointer.
function arrange(rows) {
  const current = new Map(state.menu && rowsOf(state.picture.keys).map(row => [row.id, row]));
  if (!current.has(state.menu)) state.menu = null;
  shownRows = state.menu ? shownRows.flatMap(row => current.get(row.id) ?? [])
    : rows.toSorted((one, other) => byColumn(one, other) || byLevel(one, other) || collator.compare(one.name, other.name)).slice(0, state.rows);
}

function keyCard(rows, groups) {
  arrange(rows);
  const filter = h('input', { id: 'filter', type: 'search', placeholder: 'Filter by name, node or state', 'aria-label': 'Filter by name, node or state' });
  filter.value = state.filter;
  filter.oninput = event => {
    Object.assign(state, { filter: event.target.value, rows: ROWS_AT_ONCE });
    render();
  };
  const columns = [...Object.keys(COLUMNS), ...(mayControl() ? ['Actions'] : [])];
  return h('section.card', { 'aria-labelledby': 'keys' },
    h('div.heading', h('h2', { id: 'keys' }, 'Singletons and jobs'),
      state.order && h('button.link', { type: 'button', do: () => setOrder(null) }, 'Put problems first'),
      filter,
      state.picture.at && h('div.line.groups', choice('Keys shown', groups.map(group => [[group.label, ' ', h('span.number', group.rows.length.toLocaleString('en'))], group.id]), state.group,
        group => Object.assign(state, { group, selected: group === 'selected' ? state.selected : null, rows: ROWS_AT_ONCE })))),
    shownRows.length > 0 && table('list.keys', 'Singletons and jobs', columns,
      shownRows.map(row => ({ ...row, cells: keyCells(row).slice(0, columns.length) })), headerOf),
    !shownRows.length && h('p.remark', state.picture.keys.length ? 'Nothing matches the filter.' : !isWhole() ? 'The singletons and jobs are not known.'
      : `No node holds or wants a key in the namespace ${state.picture.site.namespace}. Check that the nodes use this lock service and namespace.`),
    rows.length > state.rows && more(`Show more (${state.rows} of ${rows.length.toLocaleString('en')})`, () => { state.rows += 100; }));
}

function keyCells(row) {
  const { key, job } = row;
  const actions = [...(job ? jobButtons(key, job) : []), ...keyButtons(key)];
  const failure = ['failed', 'failing', 'ended'].includes(row.state) && linkToFailure(key, job);
  return [
    h('div.name', h('a', { href: linkTo(key.key, job?.listed && job) },
      h('bdi', key.key), job && job.name !== key.key && [' / ', h('bdi', job.name)]),
      below(job ? scheduleOf(job) || 'job' : isSharedKey(key) ? 'keeps its jobs on one machine' : 'singleton'),
      key.list && job === key.jobs[0] && below(summaryOf(key.list))),
    h('div', failure ? h('a.state', { href: failure }, stateBadge(row)) : stateBadge(row),
      job?.failed && row.state !== 'failed' && below(h('a', { href: linkToFailure(key, job) ?? linkTo(key.key) }, 'failed earlier')),
      hasSharedPause(key) && below('with ', keyLink(key.pause.name))),
    key.holder && h('div', nodeName(key.holder.node), key.holder.since && below('since ', clock(heldSince(key)))),
    standbys(key),
    job && lastRunOf(key, job),
    job && nextRunOf(key, job),
    menu(row.id, row.name, actions.filter(Boolean)),
  ];
}

function standbys(key) {
  if (!key.standbys) return key.holder && h('span.faint', { title: 'Some standby nodes may be missing, because no complete list is available.' }, 'unknown');
  return key.standbys.length ? h('div', some(key.standbys, 3, node => h('bdi', node))) : faint('nobody');
}

function lastRunOf(key, job) {
  const run = lastRun(job);
  if (!run) return faint(isWhole() ? 'never' : 'not known');
  const [outcome, tone] = outcomeOf(job, run);
  return h('div',
    h('a.outcome.' + tone, { href: linkTo(key.key, job, run) }, outcome),
    h('span.recent', { 'aria-hidden': 'true' }, job.runs.slice(0, 8).reverse().map(each => h('i.' + outcomeOf(job, each)[1]))),
    below(relative(timeOfRun(run))));
}

// A tick is a promise only if a node holds the key, or is about to take it.
const needsNode = key => !hasWorkingHolder(key) && !key.standbys?.length;

function nextRunOf(key, job) {
  if (job.manualRunWaiting) return h('div', 'a manual run waits', job.next && !key.pause && below('scheduled ', relative(job.next)));
  if (key.pause) return faint('when resumed');
  if (isOfCron(job)) return faint('by cron');
  if (needsNode(key) && !job.overdue) return faint(isWhole() ? 'needs a node' : 'not known');
  if (!job.next) return faint(job.overdue ? 'overdue' : job.runs.length ? 'none' : 'not known yet');
  const isDue = Date.parse(job.next) < now();
  return h('div', job.overdue ? h('span.outcome.' + (TONES[job.level] ?? 'plain'), 'Overdue') : isDue ? 'due' : relative(job.next), below(clock(job.next)));
}

function keyButtons(key) {
  const targets = (key.standbys ?? workingNodes()).filter(node => node !== key.holder?.node);
  return [
    key.holder && targets.length > 0 && !isInGroup(key) && actionButton({ action: 'move', name: key.key }, targets),
    hasSharedPause(key) && actionButton({ action: 'resume', name: key.pause.name }, undefined, true),
    actionButton({ action: key.pause && !hasSharedPause(key) ? 'resume' : 'pause', name: key.key }),
  ];
}
