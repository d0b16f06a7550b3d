// The overview of all keys, and the view of one key.

// The server's verdict counts only while it is current. An answer may also lack it.
function verdict() {
  const isCurrent = state.picture.verdict && !state.failure && (state.picture.error || ageOfPicture() <= STALE_AFTER);
  return isCurrent ? state.picture : { verdict: 'unknown', headline: 'Status unknown' };
}

function overview() {
  const { keys, nodes, concerns } = state.picture;
  const groups = groupsOf(rowsOf(keys));
  const { rows } = groups.find(group => group.id === state.group);
  return [
    h('section.card.summary', { 'data-id': 'summary', 'aria-labelledby': 'title' },
      h('div.heading', h('h1.verdict.' + TONES[verdict().verdict], { id: 'title', tabindex: -1 }, verdict().headline),
        h('p.totals', !state.picture.at ? 'Singletons, jobs and nodes are not known.' : [
          [keys.filter(key => !key.jobs.length && !isSharedKey(key)).length, 'singleton'],
          [keys.reduce((sum, key) => sum + numberOfJobs(key), 0), 'job'],
          [nodes.filter(node => node.state === 'up').length, 'node'],
        ].map(([number, noun]) => h('span', count(number, noun), noun === 'node' && ' up')))),
      concernList(concerns)),
    h('div.columns', { 'data-id': 'columns' }, keyCard(rows, groups), nodeCard(nodes, keys)),
    keys.length > 0 && timeline([...new Set(rows.map(row => row.key))], false),
  ];
}

function concernList(concerns) {
  const shown = state.allConcerns ? concerns : concerns.slice(0, 6);
  return concerns.length > 0 && [
    h('ul.concerns', shown.map(({ level, what, remedy, keys, unknown }) => h('li', { 'data-id': what + remedy },
      badge([unknown ? 'Unknown' : capitalized(level), TONES[level]]),
      h('div', h('p', keys.length > 0 && [someKeys(keys, 3), ': '], h('strong', withLocalTimes(what))),
        remedy && h('p.faint', withButtons(withLocalTimes(remedy))))))),
    shown.length < concerns.length && more(`Show all ${concerns.length}`, () => { state.allConcerns = true; }),
  ];
}

const more = (label, change) => h('p.more', h('button', { type: 'button', do: () => { change(); render(); } }, label));

const standstill = (verb, { asker, since, lasting }, caveat) =>
  [`${verb} ${relative(since)} by `, h('bdi', asker), lasting ? '.' : `. ${caveat}`];

function nodeCard(nodes, keys) {
  return h('section.card', { 'aria-labelledby': 'nodes' }, h('div.heading', h('h2', { id: 'nodes' }, 'Nodes')),
    !nodes.length && h('p.remark', isWhole() ? 'No node is known.' : 'The nodes are not known.'),
    h('ul.nodes', nodes.map(({ name, state: presence, drain }) => {
      const held = keys.filter(key => key.holder?.node === name).map(key => key.key);
      return h('li', { 'data-id': name },
        h('div.line', h('strong', nodeName(name)), badge(drain && presence === 'up' ? ['Drained', 'warn'] : PRESENCES[presence])),
        h('div.line', h('p', held.length ? someKeys(held, 5) : faint(presence === 'gone' ? 'It is not connected.' : 'It holds no key.')),
          drain ? actionButton({ action: 'undrain', name: drain.name }) : presence !== 'gone' && actionButton({ action: 'drain', name })),
        drain && h('p.faint', standstill('Drained', drain, 'The drain is not stored, so a restart may end it.')));
    })));
}

function keyView() {
  const key = state.picture.keys.find(each => each.key === state.route.key);
  const back = h('p.back', { 'data-id': 'back' }, h('a', { href: '#' }, '← All singletons and jobs'));
  const title = h('h1', { id: 'title', tabindex: -1 }, h('bdi', state.route.key));
  if (!key) {
    const remark = isWhole() ? 'No node holds or wants this key, and no run of it is known.' : 'The state of this key is not known.';
    return [back, h('section.card', h('div.heading', title), h('p.remark', remark))];
  }
  const lacksRun = state.route.job && state.route.run && state.pictureOf && (!key.list || state.jobOfPicture === state.route.job) &&
    isWhole() && !runInAddress(key);
  const subject = key.jobs.length === 1 && !key.list ? rowsOf([key])[0] : key;
  const facts = [
    ['Node', key.holder ? nodeName(key.holder.node) : faint('none')],
    ['Since', key.holder?.since && clock(heldSince(key))],
    ['Standing by', standbys(key)],
    ['Moves with', isInGroup(key) && keyLink(key.sameMachine)],
    ['Address', key.holder?.address && h('bdi', key.holder.address)],
    ['Fencing token', key.holder?.token],
    ['Pause', key.pause && [hasSharedPause(key) && ['Its shared key ', keyLink(key.pause.name), ' was '],
      standstill(hasSharedPause(key) ? 'paused' : 'Paused', key.pause, 'The pause survives a restart of all nodes only if they save the state of jobs.')]],
  ];
  return [
    back,
    h('section.card.summary', { 'data-id': 'key', 'aria-labelledby': 'title' },
      h('div.heading', h('div.line', title, stateBadge(subject), faint(STATES[subject.state]?.[0])), h('div.buttons', keyButtons(key))),
      factList(facts),
      lacksRun && h('p.remark.error', 'The run of this link is no longer in the history, which keeps only the latest runs.'),
      concernList(state.picture.concerns.filter(({ keys }) => !keys.length || keys.includes(key.key)).map(each => ({ ...each, keys: [] })))),
    key.list && listCard(key),
    key.jobs.map(job => jobCard(key, job)),
    !key.jobs.length && !isSharedKey(key) && h('section.card', { 'data-id': 'output' }, h('div.heading', h('h2', 'Output')), h('div.opened', outputOf(key))),
    timeline([key], true),
    key.terms.length > 0 && h('section.card', { 'data-id': 'terms' }, h('div.heading', h('h2', 'Terms')),
      table('list', 'Terms', ['Node', 'Began', 'Ended', 'Downtime after it', 'Cause of the end'], key.terms.map((term, at) => ({
        id: term.began,
        cells: [
          nodeName(term.node),
          clock(term.began),
          term.ended && roughClock(term.ended, term.precision),
          at > 0 && downtimeBetween(term, key.terms[at - 1]),
          endOf(term),
        ],
      }))),
      key.terms.length > 1 && remarkOnDowntime(),
      key.interruptions.length > 0 && [h('h3', 'Possible interruptions within a term'),
        table('list.interruptions', 'Possible interruptions', ['Node', 'Began', 'Ended', 'Downtime'], key.interruptions.map(rowOfInterruption))]),
  ];
}

function rowOfInterruption({ node, began, precision, ended }) {
  const downtime = precision === 'at_latest' ? 'unknown' : `up to ${duration(Date.parse(ended) - Date.parse(began), Math.ceil)}`;
  return { id: ended, cells: [nodeName(node), roughClock(began, precision), clock(ended), downtime] };
}

const roughClock = (time, precision) => ({ exact: '', last_seen: 'after ', at_latest: 'by ' }[precision] + clock(time));

const factList = facts => h('dl.facts', facts.filter(([, value]) => value).map(([name, value]) => h('div', h('dt', name), h('dd', value))));

function jobCard(key, job) {
  const failure = job.runs.find(hasFailedOrWasStopped);
  const opened = job.name === state.route.job && openedRun(key);
  return h('section.card', { 'data-id': 'job ' + job.name },
    h('div.heading', h('h2', 'Runs of ', h('bdi', job.name)), h('div.line', jobButtons(key, job))),
    factList([
      ['Schedule', scheduleOf(job)],
      ['Next run', nextRunOf(key, job)],
      ['Last success', job.lastSuccess ? clock(job.lastSuccess) : isWhole() ? 'none' : 'not known'],
      ['Last failure', failure && clock(timeOfRun(failure))],
    ]),
    !job.runs.length && h('p.remark', isWhole() ? 'The job has not run yet.' : 'Its runs are not known.'),
    h('ul.runs', (opened && !job.runs.includes(opened) ? [...job.runs, opened] : job.runs).map(run => {
      const isOpen = run === opened;
      return h('li', { 'data-id': idOfRun(run) },
        h('a.line', { href: isOpen ? linkTo(key.key, job.listed && job) : linkTo(key.key, job, run), 'aria-expanded': String(isOpen) },
          badge(outcomeOf(job, run)), h('span.whole', clock(timeOfRun(run))), nodeName(run.node), faint(h('bdi', remarksOn(run)))),
        isOpen && h('div.opened',
          factList([
            ['Tick', !run.byHand && clock(run.tick)],
            ['Began', run.began && clock(run.began)],
            ['Took', run.began && run.ended && duration(Date.parse(run.ended) - Date.parse(run.began))],
            ['Fencing token', run.began && run.token],
          ]),
          run.began ? outputOf(key, job, run) : h('p.faint', 'This run never started, so it has no output.')));
    })));
}
