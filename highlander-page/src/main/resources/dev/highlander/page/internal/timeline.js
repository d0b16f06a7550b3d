// Draws terms and runs over time, with the gaps between the terms.

// Each has a label, a length, and the distance between the marks of its axis.
const SPANS = [['2 min', 2 * MINUTE, 30 * SECOND], ['10 min', 10 * MINUTE, 2 * MINUTE], ['1 h', HOUR, 10 * MINUTE], ['24 h', DAY, 4 * HOUR], ['7 days', 7 * DAY, DAY]];
const MAX_DRAWN = 12;
const NOT_SEEN = 'The page was not watching at this time.';

function timeline(keys, isOneKey) {
  const drawn = keys.toSorted(byLevel).slice(0, MAX_DRAWN);
  const [, length, step] = state.span ?? fittingSpan(drawn);
  const scale = { from: now() - length, length };
  const byNode = isOneKey || state.byNode;
  const groups = byNode ? lanesByNode(drawn, scale, isOneKey) : [{ lanes: drawn.map(key => laneOfKey(key, scale)) }];
  return h('section.card', { 'data-id': 'timeline', 'aria-labelledby': 'timeline' },
    h('div.heading', h('h2', { id: 'timeline' }, 'Timeline'),
      !isOneKey && choice('Rows', [['By key', false], ['By node', true]], state.byNode, value => { state.byNode = value; }),
      choice('Time shown', SPANS.map(span => [span[0], span]), SPANS.find(span => span[1] === length), span => { state.span = span; })),
    h('div.chart', { role: 'img', 'aria-label': 'A chart of which node held each key, and of job runs. The tables of each key have the same facts.' },
      groups.map(({ title, lanes }) => [
        title && h('div.group', title),
        lanes.map(({ label, marks }) => h('div.lane', h('div.label', label), h('div.track', unknownPast(scale), marks))),
      ]),
      h('div.lane', h('div.label'), axis(scale, step))),
    h('p.legend',
      [...new Set(drawn.flatMap(key => key.terms.filter(term => endTime(term) > scale.from).map(term => term.node)))].sort().slice(0, 8)
        .map(node => h('span', h('i.term.' + colorOf(node)), 'on ', h('bdi', node))),
      h('span', h('i.gap'), 'downtime'), h('span', h('i.unknown'), 'unknown'),
      ['good', 'bad', 'warn', 'busy'].map((tone, at) => h('span', h('i.run.' + tone), ['run succeeded', 'failed', 'cut short or missed', 'running'][at])),
      keys.length > drawn.length && h('span', `${drawn.length} of ${count(keys.length, 'key')} are drawn, problems first. Use the filter to choose others.`)),
    limitsOfHistory(),
    !isOneKey && moves(keys));
}

function choice(label, options, chosen, choose) {
  return h('div.choice', { role: 'group', 'aria-label': label }, options.map(([text, value]) =>
    h('button', { type: 'button', 'data-id': String(value), 'aria-pressed': String(value === chosen), do: () => { choose(value); render(); } }, text)));
}

// The shortest span that shows each job's last run and each key's present term, but at most a day.
function fittingSpan(keys) {
  const times = keys.flatMap(key => [key.terms[0]?.began, ...key.jobs.map(job => job.runs[0] && timeOfRun(job.runs[0]))]);
  const age = now() - Math.min(now(), ...times.filter(Boolean).map(Date.parse));
  return SPANS.find(([, length]) => age < 0.95 * length || length === DAY);
}

const keyLabel = key => h(isUrgent(key.level) ? 'bdi.flagged.' + TONES[key.level] : 'bdi', key.key);

function laneOfKey(key, scale) {
  return { label: keyLabel(key), marks: [gaps(key, scale), terms(key, scale), runs(key, scale)].flat() };
}

function lanesByNode(keys, scale, isOneKey) {
  const nodes = new Set(keys.flatMap(key => [...key.terms, ...key.jobs.flatMap(job => job.runs)].map(each => each.node)));
  const group = (title, marksOf) => {
    const lanes = keys.map(key => ({ label: isOneKey ? title : keyLabel(key), marks: marksOf(key) }));
    return { title: !isOneKey && title, lanes: lanes.filter(lane => lane.marks.length) };
  };
  return [
    ...[...nodes].sort().map(node => group(nodeName(node), key => [terms(key, scale, node), runs(key, scale, node)].flat())),
    group('No node', key => gaps(key, scale)),
  ].filter(({ lanes }) => lanes.length);
}

// Returns a list with the mark, which is empty if the mark is outside of the scale.
function mark(selector, from, to, scale, attributes, text) {
  const percent = time => Math.min(100, Math.max(0, (100 * (time - scale.from)) / scale.length));
  const style = `left:${percent(from).toFixed(2)}%;width:${(percent(to) - percent(from)).toFixed(2)}%`;
  return to < scale.from ? [] : [h(selector, { ...attributes, style }, text)];
}

// Nothing is drawn for the time since the page stopped being live.
const knownUntil = () => (alarm() || isDelayed() ? Date.parse(state.picture.at) : now());
const endTime = each => (each.ended ? Date.parse(each.ended) : knownUntil());

function terms(key, scale, node) {
  const withoutWork = (holder, from, to) => (from < to ? mark('div.unknown.covering', from, to, scale, { title: `${holder} held the key, but was not seen at work.` }) : []);
  const interruptions = key.interruptions.filter(each => !node || each.node === node)
    .flatMap(each => withoutWork(each.node, Date.parse(each.began), Date.parse(each.ended)));
  return key.terms.flatMap(term => {
    if (node && term.node !== node) return [];
    const [began, ended] = [Date.parse(term.began), endTime(term)];
    const within = time => Math.max(began, Math.min(ended, Date.parse(time)));
    // A term that began before the page's first reading is drawn from its beginning.
    const from = began > Date.parse(state.picture.history.seenSince) && term.work.firstSeen ? within(term.work.firstSeen) : began;
    const workedUntil = (term.ended || term.work.missed) && (term.work.lastSeen ?? term.work.missed);
    const to = workedUntil ? Math.max(from, within(workedUntil)) : ended;
    return [...withoutWork(term.node, began, from), ...withoutWork(term.node, to, ended), ...mark(
      `div.term.${colorOf(term.node)}${term.lost ? '.lost' : ''}`, from, to, scale,
      { title: `${key.key} on ${term.node} from ${clock(term.began)}. ${endOf(term)}` }, !node && !key.jobs.length && h('bdi', term.node))];
  }).concat(interruptions);
}

function gaps(key, scale) {
  if (key.jobs.some(isOfCron)) return [];
  return key.terms.flatMap((term, at) => {
    const next = key.terms[at - 1];
    const title = next ? `Downtime of ${key.key}: ${downtimeBetween(term, next)}` : `${key.key} is down`;
    if (!term.ended || term.precision === 'at_latest') return [];
    const until = next ? Date.parse(next.began) : knownUntil();
    const knownFrom = term.precision === 'exact' ? endTime(term) : Math.min(until, Date.parse(term.missed));
    return [
      ...(knownFrom > endTime(term) ? mark('div.unknown', endTime(term), knownFrom, scale, { title: NOT_SEEN }) : []),
      ...(knownFrom < until ? mark(!next && isUrgent(key.level) ? 'div.gap.' + TONES[key.level] : 'div.gap', knownFrom, until, scale, { title }) : []),
    ];
  });
}

function runs(key, scale, node) {
  return key.jobs.flatMap(job => job.runs.filter(run => !node || run.node === node).flatMap(run => {
    const [outcome, tone] = outcomeOf(job, run);
    const from = Date.parse(run.began ?? run.tick);
    const to = run.began && (run.ended || run.outcome !== 'lost') ? endTime(run) : from;
    const title = `${job.name} at ${clock(from)} on ${run.node}: ${outcome}`;
    return mark('div.run.' + tone, from, to, scale, { title, do: () => { location.hash = linkTo(key.key, job, run); } });
  }));
}

function unknownPast(scale) {
  const { storesTerms, seenSince } = state.picture.history;
  return !storesTerms && mark('div.unknown', scale.from, Date.parse(seenSince), scale, { title: NOT_SEEN });
}

function axis(scale, step) {
  const offset = new Date(scale.from).getTimezoneOffset() * MINUTE;
  const marks = [];
  for (let at = Math.ceil((scale.from - offset) / step) * step + offset; at < scale.from + 0.96 * scale.length; at += step) {
    const date = new Date(at);
    marks.push(mark('span', at, at, scale, {}, step < DAY ? timeOf(date).slice(0, step < MINUTE ? 8 : 5) : dayOf(date).slice(5)));
  }
  return h('div.axis', marks);
}

function limitsOfHistory() {
  const { storesTerms, storesRuns, seenSince, shortened } = state.picture.history;
  const sentences = [
    !storesTerms && `Past holders are stored only in Postgres, with the ledger tables switched on. This page shows those that it has seen since ${clock(seenSince)}, and may miss brief ones.`,
    !storesRuns && state.picture.keys.some(key => key.jobs.length) && 'Runs are not stored: only the running nodes remember them.',
    shortened && 'Older holders and runs are left out here. Open a key to see more.',
  ].filter(Boolean);
  return sentences.length > 0 && h('p.remark', sentences.join(' '));
}
