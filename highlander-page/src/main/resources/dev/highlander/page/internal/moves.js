// Lists why keys have moved. A crash moves many keys, and the balance moves as many back, so moves with one cause share a row.

// After a failure, each key has its own wait. The keys of a drain move at once, so a later move has had a request or a reason of its own.
const SAME_FAILURE_WITHIN = 30 * SECOND;
const SAME_HANDOVER_WITHIN = 2 * SECOND;
const LONG_GAP = 5 * SECOND;

function moves(keys) {
  const rows = latestOfEachCause(eventsOf(keys));
  return rows.length > 0 && [h('h3', 'Latest moves'),
    table('list.moves', 'Latest moves', ['Time', 'Keys', 'From', 'To', 'Downtime', 'Cause'], rows.map(rowOfEvent)), remarkOnDowntime()];
}

// An event is a list of moves of different keys that have left one node for one cause, each soon after the other. The latest come first.
function eventsOf(keys) {
  const all = keys
    .flatMap(key => key.terms.slice(1)
      .map((term, at) => ({ key: key.key, term, next: key.terms[at], time: Date.parse(key.terms[at].began) }))
      // A key that returns to its node after an outage has been down too.
      .filter(move => move.term.lost || move.term.node !== move.next.node || (gapOf(move) > LONG_GAP && !key.jobs.some(isOfCron))))
    .sort((one, other) => other.time - one.time);
  const events = [];
  const earliest = new Map();
  for (const move of all) {
    const id = `${causeOf(move)} ${move.term.node}`;
    if (!earliest.has(id) || !belongsTo(earliest.get(id), move)) {
      events.push([]);
      earliest.set(id, events.at(-1));
    }
    earliest.get(id).push(move);
  }
  return events;
}

const belongsTo = (event, move) => !event.some(each => each.key === move.key)
  && event.at(-1).time - move.time <= (isFailure(move) ? SAME_FAILURE_WITHIN : SAME_HANDOVER_WITHIN);

const isFailure = move => ['lost', 'node_gone', 'outage', 'long gap'].includes(causeOf(move));

const gapOf = ({ term, time }) => (term.precision === 'at_latest' ? Infinity : term.ended ? time - Date.parse(term.ended) : 0);

// Without a ledger no cause is recorded. If the page has seen nothing either, only its longer gap tells a takeover from a handover.
function causeOf(move) {
  const { lost, reason, seen } = move.term;
  if (lost) return 'lost';
  return isStandstill(move.term) ? seen : reason ?? seen ?? (gapOf(move) > LONG_GAP ? 'long gap' : 'short gap');
}

// Each cause has its own share of the rows, so a frequent cause can't push out a rare one.
function latestOfEachCause(events) {
  const numbers = new Map();
  return events.filter(([move]) => {
    numbers.set(causeOf(move), (numbers.get(causeOf(move)) ?? 0) + 1);
    return numbers.get(causeOf(move)) <= (isFailure(move) || causeOf(move) === MOVED ? 8 : 3);
  });
}

function rowOfEvent(event) {
  const distinct = part => [...new Set(event.map(part))].sort();
  const { term, next } = event.reduce((longest, move) => (maxDowntime(move.term, move.next) > maxDowntime(longest.term, longest.next) ? move : longest));
  return {
    id: event.at(-1).key + event.at(-1).next.began,
    cells: [
      clock(event[0].time),
      someKeys(distinct(move => move.key), 2),
      nodeName(term.node),
      some(distinct(move => move.next.node), 3, nodeName),
      downtimeBetween(term, next),
      term.lost ? h('strong', endOf(term)) : endOf(term),
    ],
  };
}
