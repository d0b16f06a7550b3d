// The buttons: each asks for a confirmation, sends its request, and shows the answer.

// Each has a label, and says what will happen.
const ACTIONS = {
  start: ['Run now', 'The job runs once, after any run in progress. Its schedule does not change.'],
  stop: ['Stop run', 'The current run is stopped, and is not retried. Later runs happen as scheduled.'],
  acknowledge: ['Acknowledge', 'The last failure is no longer reported as a problem. The next failure will be.'],
  pause: ['Pause', 'Everything under this key stops on all nodes, until somebody resumes it.'],
  resume: ['Resume', 'The pause ends, and a node can run this again.'],
  move: ['Move', 'The current node stops the singleton or finishes its job runs. Then the chosen node takes over.'],
  drain: ['Drain', 'The node hands all its keys over, and takes none while the drain lasts.'],
  undrain: ['Undrain', 'The node can take keys again. Within seconds, agents may move scheduled jobs to it between their runs, to spread them evenly. All other work stays where it is.'],
};

// Another site could hide the page under its own buttons.
const isFramedByOtherSite = attempt(() => top.location.origin) !== location.origin;
const mayControl = () => state.picture.site.control !== 'off' && !isFramedByOtherSite;

// "request" is {action, name, job}; "targets" are the nodes that a key can move to. A button for another key than that of its row "namesSubject".
function actionButton(request, targets, namesSubject) {
  const subject = request.job && request.job !== request.name ? `${request.name}/${request.job}` : request.name;
  const [label] = ACTIONS[request.action];
  return mayControl() && h('button', {
    type: 'button',
    'data-id': `${label} ${subject}`,
    'aria-label': `${label}: ${subject}`,
    do: () => confirmRequest(request, subject, targets),
  }, label, namesSubject && [' ', h('bdi', subject)]);
}

// Replaces the commands in a remedy by their buttons, and that for the output by a link. A command whose name needs quotes stays text.
function withButtons(remedy) {
  return remedy.split(/("highlander [^"]*")/).map(part => {
    const [, action, name, job] = part.match(/^"highlander (start|stop|acknowledge|pause|resume|undrain) ([\w.:@/-]+)(?: --job ([\w.:@/-]+))?"$/) ?? [];
    return (action && actionButton({ action, name, job })) || linkInsteadOfLogs(part) || part;
  });
}

function linkInsteadOfLogs(command) {
  const key = state.picture.keys.find(each => command === `"highlander logs ${each.key} --failed"`);
  const href = key && state.picture.site.output !== 'off' && linkToFailure(key, key.jobs[0]);
  return href && h('a.button', { href, 'aria-label': `Show output: ${key.key}` }, 'Show output');
}

// A run may go on without its lock, so a stop needs no holder.
function jobButtons(key, job) {
  const button = action => actionButton({ action, name: key.key, job: job.name });
  const isRunning = job.state === 'running' || (job.state !== 'missing' && job.runs.some(run => run.began && !run.ended && run.outcome !== 'lost'));
  const result = job.runs.find(run => !['skipped', 'running'].includes(run.outcome));
  const hasFailed = isUrgent(job.level) && result && result.outcome !== 'succeeded';
  return [hasWorkingHolder(key) && button('start'), isRunning && button('stop'), hasFailed && state.picture.history.storesRuns && button('acknowledge')];
}

const workingNodes = () => state.picture.nodes.filter(node => node.state === 'up' && !node.drain).map(node => node.name);
const stopsAllWork = ({ action, name }) => action === 'drain' && workingNodes().every(node => node === name);

function confirmRequest(request, subject, targets, error) {
  closeMenu();
  const [label, effect] = ACTIONS[request.action];
  ask({
    title: [label, ': ', h('bdi', subject)],
    fields: [h('p', effect), stopsAllWork(request) && h('p.error', 'No other node is up and free of a drain, so all work will stop.'), targets && h('label', 'To the node',
      h('select', { name: 'to' }, targets.map(node => h('option', { selected: node === request.to }, node))))],
    needsToken: state.picture.site.control === 'token' && !token.value,
    error,
    label,
    then: form => send({ ...request, to: targets?.[form.to.selectedIndex] }, subject, targets),
  });
}

const RECEIPTS = { done: ['Done', 'good'], late: ['Not confirmed', 'warn'], not_done: ['Not done', 'bad'], unknown_name: ['Not done', 'bad'] };
const SUCCESS_SHOWN_FOR = 8 * SECOND;
let answers = [];
let sent = 0;

async function send(request, subject, targets) {
  const answer = { id: ++sent, title: `${ACTIONS[request.action][0]}: ${subject}`, verdict: ['Sent', 'busy'], lines: ['Waiting for the nodes.'], origin: placeOfFocus() };
  answers = [...answers.filter(each => each.verdict !== RECEIPTS.done), answer];
  showAnswers();
  const { status, body } = await post(request);
  if (isTokenRefused(status, body)) {
    token.set(null);
    dismiss(answer);
    confirmRequest(request, subject, targets, body.error);
  } else if (body.outcome) {
    Object.assign(answer, { verdict: RECEIPTS[body.outcome], lines: [body.message, ...body.warnings] });
    if (body.outcome === 'done' && !body.warnings.length) setTimeout(() => dismiss(answer), SUCCESS_SHOWN_FOR);
  } else if (body.unsent || (status >= 400 && status < 500)) {
    Object.assign(answer, { verdict: RECEIPTS.not_done, lines: [body.error] });
  } else {
    Object.assign(answer, { verdict: RECEIPTS.late, lines: [body.error, 'The request may have worked, so check the state before you repeat it.'] });
  }
  showAnswers();
  poll();
}

function dismiss(answer) {
  if (document.activeElement.closest('.answer')?.dataset.id === String(answer.id)) focusNear(answer.origin);
  answers = answers.filter(each => each !== answer);
  showAnswers();
}

function showAnswers() {
  show(byId('answers'), answers.map(answer => h('div.answer', { 'data-id': answer.id },
    h('div.line', badge(answer.verdict), h('strong', h('bdi', answer.title)),
      answer.verdict[1] !== 'busy' && h('button', { type: 'button', do: () => dismiss(answer) }, 'Close')),
    answer.lines.map(line => h('p', withLocalTimes(line))))));
}
