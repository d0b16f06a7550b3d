// The overview of all keys, and the view of one key.

const LEVELS = { problem: ['Problem', 'bad'], warning: ['Warning', 'warn'], note: ['Note', 'plain'] };
const ROWS_AT_ONCE = 25;

const urgent = () => state.picture.concerns.filter(concern => concern.level !== 'note');

function headline() {
  const number = urgent().length;
  if (alarm()) return 'The present state is unknown';
  if (number) return `${count(number, 'thing')} ${number === 1 ? 'needs' : 'need'} a person`;
  return state.picture.keys.length ? 'Nothing needs a person' : 'No keys yet';
}

function overview() {
  const { keys, nodes, concerns } = state.picture;
  const word = state.filter.trim().toLowerCase();
  const wordsOf = key => [key.key, key.holder?.node, STATES[key.state][0], ...key.jobs.flatMap(job => [job.name, OUTCOMES[lastRun(job)?.outcome]?.[0]])];
  const groups = groupsOf(keys.filter(key => wordsOf(key).some(text => text?.toLowerCase().includes(word))));
  const matching = groups.find(group => group.id === state.group).keys;
  const tone = alarm() || !keys.length ? 'plain' : urgent().length ? LEVELS[urgent()[0].level][1] : 'good';
  return [
    h('section.card.summary', { 'data-id': 'summary', 'aria-labelledby': 'title' },
      h('div.heading', h('h1.verdict.' + tone, { id: 'title', tabindex: -1 }, headline()),
        h('p.totals', [
          [keys.filter(key => !key.jobs.length).length, 'singleton'],
          [keys.reduce((sum, key) => sum + key.jobs.length, 0), 'job'],
          [nodes.filter(node => node.state === 'up').length, 'node'],
        ].map(([number, noun]) => h('span', count(number, noun), noun === 'node' && ' up')))),
      concernList(concerns)),
    h('div.columns', { 'data-id': 'columns' }, keyCard(matching, groups), nodeCard(nodes, keys)),
    keys.length > 0 && timeline(matching, false),
  ];
}

// Groups the keys by their states. The chosen group stays when it becomes empty.
function groupsOf(keys) {
  const named = new Set(urgent().flatMap(concern => concern.keys));
  return [
    { id: 'all', label: 'All', keys },
    { id: 'urgent', label: 'Needs a person', keys: keys.filter(key => named.has(key.key)) },
    ...Object.entries(STATES).map(([id, [label]]) => ({ id, label, keys: keys.filter(key => key.state === id) })),
  ].filter(group => group.keys.length || ['all', state.group].includes(group.id));
}

function concernList(concerns) {
  const shown = state.allConcerns ? concerns : concerns.slice(0, 6);
  return concerns.length > 0 && [
    h('ul.concerns', shown.map(({ level, what, remedy, keys }) => h('li', { 'data-id': what + remedy }, badge(LEVELS[level]),
      h('div', h('p', keys.length > 0 && [some(keys, 5, keyLink), ': '], h('strong', what)), remedy && h('p.faint', remedy))))),
    shown.length < concerns.length && more(`Show all ${concerns.length}`, () => { state.allConcerns = true; }),
  ];
}

function some(names, most, draw) {
  return [names.slice(0, most).map((name, at, shown) => [h('span.whole', draw(name), at < shown.length - 1 && ','), at < shown.length - 1 && ' ']),
    names.length > most && ` and ${names.length - most} more`];
}

const more = (label, change) => h('p.more', h('button', { type: 'button', do: () => { change(); render(); } }, label));

function keyCard(keys, groups) {
  const rows = keys.flatMap(key => (key.jobs.length ? key.jobs : [null]).map(job => ({ key, job })));
  const filter = h('input', { type: 'search', placeholder: 'Filter by name, node or state', 'aria-label': 'Filter by name, node or state' });
  filter.value = state.filter;
  filter.oninput = event => {
    Object.assign(state, { filter: event.target.value, rows: ROWS_AT_ONCE });
    render();
  };
  const columns = ['Name', 'State', 'Node', 'Standing by', 'Last run', 'Next run', ...(mayControl() ? ['Actions'] : [])];
  return h('section.card', { 'aria-labelledby': 'keys' },
    h('div.heading', h('h2', { id: 'keys' }, 'Singletons and jobs'), filter,
      choice('Keys shown', groups.map(group => [[group.label, ' ', h('span.number', group.keys.length.toLocaleString('en'))], group.id]), state.group,
        group => Object.assign(state, { group, rows: ROWS_AT_ONCE }))),
    rows.length > 0 && table('list.keys', 'Singletons and jobs', columns, rows.slice(0, state.rows).map(({ key, job }) => ({
      id: key.key + '/' + (job?.name ?? ''),
      cells: keyCells(key, job).slice(0, columns.length),
    }))),
    !rows.length && h('p.remark', state.picture.keys.length ? 'Nothing matches the filter.'
      : `No node holds or wants a key in the namespace ${state.picture.site.namespace}. Check that the nodes use this lock service and namespace.`),
    rows.length > state.rows && more(`Show more (${state.rows} of ${rows.length.toLocaleString('en')})`, () => { state.rows += 4 * ROWS_AT_ONCE; }));
}

function keyCells(key, job) {
  const isIdle = key.state === 'running' && job && !job.runs.some(run => run.began && !run.ended && run.outcome !== 'lost');
  return [
    h('div.name', h('a', { href: linkTo(key.key) }, h('bdi', key.key), job && job.name !== key.key && [' / ', h('bdi', job.name)]),
      below(job ? job.schedule || 'job' : 'singleton')),
    badge(STATES[isIdle ? 'idle' : key.state]),
    key.holder && h('div', nodeName(key.holder.node), key.holder.since && below('since ', clock(key.holder.since))),
    standbys(key),
    job && lastRunOf(key, job),
    job && nextRunOf(key, job),
    h('div.buttons', job && key.holder && actionButton({ action: 'start', name: key.key, job: job.name }), keyButtons(key)),
  ];
}

function standbys(key) {
  if (!key.standbys) return key.holder && h('span.faint', { title: 'Neither the lock service nor the nodes list all standbys.' }, 'unknown');
  return key.standbys.length ? h('div', some(key.standbys, 3, node => h('bdi', node))) : faint('nobody');
}

function lastRunOf(key, job) {
  const run = lastRun(job);
  if (!run) return faint('never');
  const [outcome, tone] = OUTCOMES[run.outcome];
  return h('div',
    h('a.outcome.' + tone, { href: linkTo(key.key, job, run) }, outcome),
    h('span.recent', { 'aria-hidden': 'true' }, job.runs.slice(0, 8).reverse().map(each => h('i.' + OUTCOMES[each.outcome][1]))),
    below(relative(timeOfRun(run))));
}

function nextRunOf(key, job) {
  if (key.pause) return faint('when resumed');
  if (isOfCron(job)) return faint('by cron');
  if (!job.next) return faint(job.overdue ? 'overdue' : job.runs.length ? 'none' : 'not known yet');
  const isDue = Date.parse(job.next) < now();
  return h('div', job.overdue ? h('span.outcome.bad', 'Overdue') : isDue ? 'due' : relative(job.next), below(clock(job.next)));
}

function keyButtons(key) {
  const up = state.picture.nodes.filter(node => node.state === 'up' && !node.drain).map(node => node.name);
  const targets = (key.standbys ?? up).filter(node => node !== key.holder?.node);
  return [
    key.holder && targets.length > 0 && actionButton({ action: 'move', name: key.key }, targets),
    actionButton({ action: key.pause ? 'resume' : 'pause', name: key.key }),
  ];
}

const standstill = (verb, { asker, since, lasting }, caveat) =>
  [`${verb} ${relative(since)} by `, h('bdi', asker), lasting ? '.' : `. ${caveat}`];

function nodeCard(nodes, keys) {
  return h('section.card', { 'aria-labelledby': 'nodes' }, h('div.heading', h('h2', { id: 'nodes' }, 'Nodes')),
    !nodes.length && h('p.remark', 'No node is known.'),
    h('ul.nodes', nodes.map(({ name, state: presence, drain }) => {
      const held = keys.filter(key => key.holder?.node === name).map(key => key.key);
      return h('li', { 'data-id': name },
        h('div.line', h('strong', nodeName(name)), badge(drain && presence === 'up' ? ['Drained', 'warn'] : PRESENCES[presence])),
        h('div.line', h('p', held.length ? some(held, 8, keyLink) : faint(presence === 'gone' ? 'It is not connected.' : 'It holds no key.')),
          drain ? actionButton({ action: 'undrain', name: drain.name }) : presence !== 'gone' && actionButton({ action: 'drain', name })),
        drain && h('p.faint', standstill('Drained', drain, 'This is not stored, so a restart may end it.')));
    })));
}

function keyView() {
  const key = state.picture.keys.find(each => each.key === state.route.key);
  const back = h('p.back', { 'data-id': 'back' }, h('a', { href: '#' }, '← All singletons and jobs'));
  const title = h('h1', { id: 'title', tabindex: -1 }, h('bdi', state.route.key));
  if (!key) return [back, h('section.card', h('div.heading', title), h('p.remark', 'No node holds or wants this key, and no run of it is known.'))];
  const facts = [
    ['Node', key.holder ? nodeName(key.holder.node) : faint('none')],
    ['Since', key.holder?.since && clock(key.holder.since)],
    ['Standing by', standbys(key)],
    ['Address', key.holder?.address && h('bdi', key.holder.address)],
    ['Fencing token', key.holder?.token],
    ['Pause', key.pause && standstill('Paused', key.pause,
      'This outlasts a restart of all nodes only if they store the records of scheduled jobs.')],
  ];
  return [
    back,
    h('section.card.summary', { 'data-id': 'key', 'aria-labelledby': 'title' },
      h('div.heading', h('div.line', title, badge(STATES[key.state]), faint(STATES[key.state][2])), h('div.buttons', keyButtons(key))),
      factList(facts),
      concernList(state.picture.concerns.filter(({ keys }) => !keys.length || keys.includes(key.key)))),
    key.jobs.map(job => jobCard(key, job)),
    !key.jobs.length && h('section.card', { 'data-id': 'output' }, h('div.heading', h('h2', 'Output')), h('div.opened', outputOf(key))),
    timeline([key], true),
    key.terms.length > 0 && h('section.card', { 'data-id': 'terms' }, h('div.heading', h('h2', 'Terms')),
      table('list', 'Terms', ['Node', 'Began', 'Ended', 'Then without a copy', 'End'], key.terms.map((term, at) => ({
        id: term.began,
        cells: [
          nodeName(term.node),
          clock(term.began),
          term.ended && { exact: '', last_seen: 'after ', at_latest: 'by ' }[term.precision] + clock(term.ended),
          at > 0 && gapBetween(term, key.terms[at - 1]),
          endOf(term),
        ],
      })))),
  ];
}

const factList = facts => h('dl.facts', facts.filter(([, value]) => value).map(([name, value]) => h('div', h('dt', name), h('dd', value))));

function jobCard(key, job) {
  return h('section.card', { 'data-id': 'job ' + job.name },
    h('div.heading', h('h2', 'Runs of ', h('bdi', job.name)), key.holder && actionButton({ action: 'start', name: key.key, job: job.name })),
    factList([['Schedule', job.schedule], ['Next run', nextRunOf(key, job)], ['Last success', job.lastSuccess ? clock(job.lastSuccess) : 'none']]),
    !job.runs.length && h('p.remark', 'The job has not run yet.'),
    h('ul.runs', job.runs.map(run => {
      const isOpen = state.route.job === job.name && state.route.run === idOfRun(run);
      return h('li', { 'data-id': idOfRun(run) },
        h('a.line', { href: isOpen ? linkTo(key.key) : linkTo(key.key, job, run), 'aria-expanded': String(isOpen) },
          badge(OUTCOMES[run.outcome]), h('span.whole', clock(timeOfRun(run))), nodeName(run.node), faint(h('bdi', remarksOn(run)))),
        isOpen && h('div.opened',
          factList([
            ['Tick', !run.byHand && clock(run.tick)],
            ['Began', run.began && clock(run.began)],
            ['Took', run.began && run.ended && duration(Date.parse(run.ended) - Date.parse(run.began))],
            ['Fencing token', run.began && run.token],
          ]),
          run.began ? outputOf(key, job, run) : h('p.faint', 'Nothing began, so there is no output.')));
    })));
}

// Only the latest output of a key is kept. It must not pass for that of another run.
function outputOf(key, job, run) {
  const { site } = state.picture;
  const { output } = state;
  const load = label => h('button', { type: 'button', 'data-id': 'load', do: () => loadOutput(true) }, label);
  if (site.output === 'off') return h('p.faint', 'Output is switched off. ', site.outputHint);
  if (!output) return h('div.line', load('Show output'), site.output === 'token' && faint('Output needs the token.'));
  if (output.isLoading) return h('div.line', load('Refresh'), faint('Reading the output.'));
  if (output.error) return h('div.line', load('Refresh'), faint(output.error));
  const owner = job?.runs.find(each => each.token === output.token && Date.parse(each.began) <= Date.parse(output.began));
  if (run && owner !== run && Date.parse(output.began) < Date.parse(run.began)) {
    return h('div.line', load('Refresh'), faint('No output of this run is available here. Read the page or the log of ', h('bdi', run.node), '.'));
  }
  if (run && owner !== run) {
    const time = clock(output.began);
    return h('div.line', load('Refresh'),
      faint('No output of this run is kept. The latest is that of ', owner ? h('a', { href: linkTo(key.key, job, owner) }, time) : time, '.'));
  }
  return [
    h('div.line', load('Refresh'), faint('From ', h('bdi', output.node), ` at ${clock(output.began)}.`)),
    output.text ? h('pre', { tabindex: 0, role: 'region', 'aria-label': 'Output' }, output.text) : h('p.faint', 'The output is empty.'),
  ];
}
