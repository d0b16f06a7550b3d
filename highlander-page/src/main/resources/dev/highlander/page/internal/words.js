// Puts states, times and outcomes into words.

// Each has a label, a tone and a meaning.
const STATES = {
  running: ['Running', 'good', 'It runs on its holder.'],
  idle: ['Idle', 'plain', 'It waits for its next run.'],
  held: ['Held', 'busy', 'The holder is about to start it, or is stopping it.'],
  silent: ['Silent', 'bad', 'The holder does not answer.'],
  paused: ['Paused', 'warn', 'Nothing runs until somebody resumes the key.'],
  wanted: ['No copy', 'bad', 'No node holds the key.'],
  failing: ['Failing', 'bad', 'It has failed, and waits for its restart.'],
  ended: ['Ended', 'bad', 'No agent restarts the daemon.'],
  unfit: ['Unfit', 'bad', 'No machine can run the job.'],
  gone: ['Gone', 'plain', 'No node holds or wants the key.'],
};
const OUTCOMES = {
  running: ['Running', 'busy'],
  succeeded: ['Succeeded', 'good'],
  failed: ['Failed', 'bad'],
  timed_out: ['Timed out', 'bad'],
  lost: ['Cut short', 'warn'],
  skipped: ['Skipped', 'plain'],
  missed: ['Missed', 'warn'],
  unknown: ['Unknown', 'warn'],
};
const PRESENCES = { up: ['Up', 'good'], silent: ['Silent', 'bad'], refused: ['Refused', 'bad'], gone: ['Gone', 'plain'] };

const badge = ([label, tone, meaning]) => h('span.badge.' + tone, { title: meaning }, label);
const count = (number, noun) => `${number.toLocaleString('en')} ${noun}${number === 1 ? '' : 's'}`;
const faint = (...children) => h('span.faint', children);
const below = (...children) => h('span.below', children);

const SECOND = 1000, MINUTE = 60 * SECOND, HOUR = 60 * MINUTE, DAY = 24 * HOUR;

function duration(millis) {
  if (millis < SECOND) return Math.max(0, Math.round(millis)) + ' ms';
  if (millis < 2 * MINUTE) return Math.round(millis / SECOND) + ' s';
  if (millis < 2 * HOUR) return Math.round(millis / MINUTE) + ' min';
  return millis < 2 * DAY ? Math.round(millis / HOUR) + ' h' : Math.round(millis / DAY) + ' days';
}

const two = number => String(number).padStart(2, '0');
const dayOf = date => `${date.getFullYear()}-${two(date.getMonth() + 1)}-${two(date.getDate())}`;
const timeOf = date => `${two(date.getHours())}:${two(date.getMinutes())}:${two(date.getSeconds())}`;

// The time in the viewer's zone, with its date unless that is today.
function clock(time) {
  const date = new Date(time);
  return (dayOf(date) === dayOf(new Date(now())) ? '' : dayOf(date) + ' ') + timeOf(date);
}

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
  return '#' + new URLSearchParams(run ? { key, job: job.name, run: idOfRun(run) } : { key });
}

const keyLink = key => h('a', { href: linkTo(key) }, h('bdi', key));
const idOfRun = run => `${run.tick}/${run.attempt}`;
const timeOfRun = run => run.began ?? run.lastTick;

// A skip says less than the run that caused it.
const lastRun = job => job.runs.find(run => run.outcome !== 'skipped') ?? job.runs[0];

// This prefix is part of the stored format: see CommandRuns.ONCE_PER.
const isOfCron = job => job.schedule.startsWith('--once-per');

function remarksOn(run) {
  return [
    run.ticks > 1 && `${run.ticks} ticks until ${clock(run.lastTick)}`,
    run.attempt > 1 && `try ${run.attempt}`,
    run.byHand && 'by hand',
    run.detail,
  ].filter(Boolean).join(', ');
}

function endOf(term) {
  if (!term.ended) return 'It has not ended.';
  if (term.lost) return 'Its node crashed, hung or lost its connection.';
  if (term.reason) return `Its node released the key: ${term.reason}.`;
  return term.precision === 'exact' ? 'Its node released the key.' : 'The cause of its end is not recorded.';
}

// The time without a copy between two terms.
function gapBetween(term, next) {
  if (!term.ended) return 'none';
  if (term.precision === 'at_latest') return 'unknown';
  return (term.precision === 'last_seen' ? 'up to ' : '') + duration(Date.parse(next.began) - Date.parse(term.ended));
}
