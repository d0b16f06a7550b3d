// Puts states, times and outcomes into words. The server judges them, and the scripts only show its levels.

// The tones of the server's levels and verdicts.
const TONES = { problem: 'bad', warning: 'warn', note: 'plain', unknown: 'plain', well: 'good' };
const LEVELS = ['problem', 'warning', 'note', undefined];
const isUrgent = level => ['problem', 'warning'].includes(level);
const byLevel = (one, other) => LEVELS.indexOf(one.level) - LEVELS.indexOf(other.level);

// Each has a meaning, and may have a tone for the time in which it needs no person.
const STATES = {
  failed: ['Its last run has failed.'],
  failing: ['It has failed, and waits for its restart.'],
  ended: ['The daemon has ended, and no agent restarts it.'],
  unfit: ['No machine can run the job.'],
  missing: ['Its last holder has died, and no node has taken over.'],
  running: ['It runs on the node that holds its key.', 'good'],
  idle: ['It waits for its next run.'],
  held: ['A node holds the key, but has not started the work yet.', 'busy'],
  silent: ['The node that holds the key does not answer.', 'busy'],
  paused: ['Nothing runs until somebody resumes the key.'],
  wanted: ['No node holds the key.', 'busy'],
  gone: ['No node holds or wants the key.'],
};

// "highlander status" also prints "held" for a healthy holder, so the page avoids that word.
const labelOf = state => (state === 'held' ? 'Starting' : capitalized(state));

function stateBadge({ state, level }) {
  const [meaning, tone = 'plain'] = STATES[state] ?? [];
  return badge([labelOf(state), isUrgent(level) ? TONES[level] + '.urgent' : tone, meaning]);
}

const OUTCOMES = {
  running: ['Running', 'busy'],
  succeeded: ['Succeeded', 'good'],
  failed: ['Failed', 'bad'],
  timed_out: ['Timed out', 'bad'],
  lost: ['Lost', 'warn'],
  skipped: ['Skipped', 'plain'],
  missed: ['Missed', 'warn'],
  unknown: ['Unknown', 'warn'],
};
// The record of a run stays open when its node dies, until a successor closes it.
const outcomeOf = (job, run) => OUTCOMES[run?.outcome === 'running' && (job.state ?? 'running') !== 'running' ? 'unknown' : run?.outcome];

const PRESENCES = { up: ['Up', 'good'], silent: ['Silent', 'busy'], refused: ['Refused', 'bad'], gone: ['Gone', 'plain'] };

const badge = ([label, tone, meaning]) => h('span.badge.' + tone, { title: meaning }, label);
const count = (number, noun) => `${number.toLocaleString('en')} ${noun}${number === 1 ? '' : 's'}`;
const capitalized = text => text[0].toUpperCase() + text.slice(1);
const listed = parts => [parts.slice(0, -1).join(', '), parts.at(-1)].filter(Boolean).join(' and ');
const faint = (...children) => h('span.faint', children);
const below = (...children) => h('span.below', children);

const SECOND = 1000, MINUTE = 60 * SECOND, HOUR = 60 * MINUTE, DAY = 24 * HOUR;

function duration(millis, round = Math.round) {
  if (millis < SECOND) return Math.max(0, round(millis)) + ' ms';
  if (millis < 2 * MINUTE) return round(millis / SECOND) + ' s';
  if (millis < 2 * HOUR) return round(millis / MINUTE) + ' min';
  return millis < 2 * DAY ? round(millis / HOUR) + ' h' : round(millis / DAY) + ' days';
}

const two = number => String(number).padStart(2, '0');
const dayOf = date => `${date.getFullYear()}-${two(date.getMonth() + 1)}-${two(date.getDate())}`;
const timeOf = date => `${two(date.getHours())}:${two(date.getMinutes())}:${two(date.getSeconds())}`;

// The time in the viewer's zone, with its date unless that is today.
function clock(time) {
  const date = new Date(time);
  return (dayOf(date) === dayOf(new Date(now())) ? '' : dayOf(date) + ' ') + timeOf(date);
}

// The server writes the times in its messages in UTC. A time within a longer word, or in a command, is part of a name.
const withLocalTimes = message => message.replace(/"highlander [^"]*"|(?<![^\s(])\d{4}-\d\d-\d\dT[\d:.]{8,18}Z(?![\w/-])/g,
  found => (Number.isNaN(Date.parse(found)) || found.startsWith('"') ? found : clock(found)));

function relative(time) {
  const left = Date.parse(time) - now();
  if (Math.abs(left) < SECOND) return 'now';
  return left > 0 ? 'in ' + duration(left) : duration(-left) + ' ago';
}

const colors = new Map();

// A node keeps its color for as long as the page is open.
function colorOf(node) {
  if (!colors.has(node)) colors.set(node, 'node-' + (colors.size % 6));
  return colors.get(node);
}

const nodeName = node => h('bdi.node.' + colorOf(node), node);

// A link to a key, or to a run of one of its jobs.
function linkTo(key, job, run) {
  return '#' + new URLSearchParams(run ? { key, job: job.name, run: idOfRun(run) } : job ? { key, job: job.name } : { key });
}

// The words of a stop are part of the stored format.
const hasFailedOrWasStopped = run => ['failed', 'timed_out'].includes(run.outcome)
  || (run.outcome === 'lost' && run.detail?.startsWith('it was told to stop by '));

// A link to the output of the last failure. A singleton has no runs, so any value of "run" leads to its output.
function linkToFailure(key, job) {
  const run = job?.runs.find(hasFailedOrWasStopped);
  return job ? run && linkTo(key.key, job, run) : '#' + new URLSearchParams({ key: key.key, run: 'last' });
}

const isSharedKey = key => key.sameMachine === key.key;
// Only a holder that answers can begin a run.
const hasWorkingHolder = key => Boolean(key.holder) && key.state !== 'silent';
// Such a key moves only with its shared key.
const isInGroup = key => Boolean(key.sameMachine) && !isSharedKey(key);
const hasSharedPause = key => isInGroup(key) && Boolean(key.pause) && key.pause.name !== key.key;

const keyLink = key => h('a', { href: linkTo(key) }, h('bdi', key));

// Draws the first names, and counts the others. "drawRest" gets the words for these.
function some(names, most, draw, drawRest = words => words) {
  return [names.slice(0, most).map((name, at, shown) => [h('span.whole', draw(name), at < shown.length - 1 && ','), at < shown.length - 1 && ' ']),
    names.length > most && [' and ', drawRest(`${(names.length - most).toLocaleString('en')} more`)]];
}

const someKeys = (keys, most) => some(keys, most, keyLink, words =>
  h('button.link', { type: 'button', title: `Show these ${count(keys.length, 'key')} in the table`, do: () => selectKeys(keys) }, words));

const idOfRun = run => `${run.tick}/${run.attempt}`;
const timeOfRun = run => run.began ?? run.lastTick;

// A skip says less than the run that caused it.
const lastRun = job => job.runs.find(run => run.outcome !== 'skipped') ?? job.runs[0];

// This prefix is part of the stored format: see CommandRuns.ONCE_PER.
const isOfCron = job => job.schedule.startsWith('--once-per');

function scheduleOf(job) {
  const words = cronInWords(job.schedule);
  return words ? [h('span.words', words), ' ', h('code.whole', job.schedule)] : job.schedule;
}

function remarksOn(run) {
  return [
    run.ticks > 1 && `${run.ticks} ticks until ${clock(run.lastTick)}`,
    run.attempt > 1 && `try ${run.attempt}`,
    run.byHand && 'by hand',
    run.detail && withLocalTimes(run.detail),
  ].filter(Boolean).join(', ');
}

// These words are part of the stored format: see Endings.
const MOVED = 'moved on request', STEPPED_DOWN = 'stepped down';

// The ledger has the same words for a pause, a drain and the balance, so only what the page has seen tells them apart.
const isStandstill = term => term.reason === STEPPED_DOWN && ['pause', 'drain'].includes(term.seen);

const CIRCUMSTANCES = {
  pause: 'The key was paused.',
  drain: 'Its node was drained.',
  outage: 'The page could not read the lock service at that time.',
  node_gone: 'Its node had stopped, or did not answer.',
  node_up: 'The cause is not recorded. Its node was still up.',
};

// The holder's own time includes its wait for a reservation.
const heldSince = ({ holder, terms }) => terms.find(term => term.token === holder.token)?.began ?? holder.since;

function endOf(term) {
  if (!term.ended) return term.work.missed ? `Its node still holds the key, but its work is unconfirmed since ${clock(term.work.lastSeen ?? term.work.missed)}.` : 'It is still running.';
  if (term.lost) return 'Its node crashed, hung or lost its connection.';
  if (term.reason === MOVED) return 'An operator moved it.';
  if (term.reason === STEPPED_DOWN) return isStandstill(term) ? CIRCUMSTANCES[term.seen] : 'Planned handover, for example by automatic balancing.';
  if (term.reason) return `Its node released the key: ${term.reason}.`;
  if (CIRCUMSTANCES[term.seen]) return CIRCUMSTANCES[term.seen];
  return term.precision === 'exact' ? 'Its node released the key.' : 'The cause is not recorded.';
}

const remarkOnDowntime = () => h('p.remark', 'Downtime is the time without a running copy. A copy that hangs, or gets nothing from its broker, may count as running.');

// The longest time for which no copy may have worked between two terms.
const maxDowntime = (term, next) => (term.work.lastSeen && next.work.firstSeen ? Date.parse(next.work.firstSeen) - Date.parse(term.work.lastSeen) : Infinity);

function downtimeBetween(term, next) {
  if (!term.ended) return 'none';
  const max = maxDowntime(term, next);
  const min = term.precision === 'exact' && duration(Date.parse(next.began) - Date.parse(term.ended), Math.floor);
  if (max === Infinity) return min ? `unknown, at least ${min}` : 'unknown';
  return `${min || 'up'} to ${duration(max, Math.ceil)}`;
}
