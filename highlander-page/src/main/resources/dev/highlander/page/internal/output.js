// Reads the output of the open run or singleton, keeps it current, and shows it.

// An agent stores the output of a running command every 10 s.
const OUTPUT_FRESH_FOR = 5 * SECOND;

// The latest call for output. An answer to any other call is outdated, as after a sign-out.
let outputCall = null;

function forgetOutput() {
  state.output = null;
  outputCall = null;
}

// Describes all that makes the output on the screen outdated when it changes. Is null if the page shows no output.
function subjectOfOutput() {
  const { route, picture } = state;
  const key = hasPicture() && picture.keys.find(each => each.key === route.key);
  if (!key || picture.site.output === 'off') return null;
  const run = openedRun(key);
  const isShown = key.jobs.length ? run?.began : !isSharedKey(key);
  return isShown ? JSON.stringify(run ? run.outcome : [key.state, key.holder?.token]) : null;
}

const runInAddress = key => key.jobs.find(job => job.name === state.route.job)?.runs.find(run => idOfRun(run) === state.route.run);
// A frequent job soon pushes a run out of its history. That run stays while the viewer reads its output.
const openedRun = key => runInAddress(key) ?? state.output?.ofRun?.run;
const lacksToken = () => state.picture.site.output === 'token' && !token.value;

function keepOutputCurrent() {
  const subject = subjectOfOutput();
  if (!subject || lacksToken()) return;
  if (subject !== outputCall?.subject) loadOutput(false);
  else if (Date.now() - outputCall.answeredAt > OUTPUT_FRESH_FOR) readOutput(false);
}

// "isAsked" says whether the viewer has pressed the button. Otherwise the page must not ask for the token.
function loadOutput(isAsked) {
  if (lacksToken()) {
    askForToken(() => loadOutput(true));
    return;
  }
  state.output = { ...state.output, isLoading: true };
  if (isAsked) arrive = () => revealOutput(false);
  readOutput(isAsked);
  render();
}

async function readOutput(isAsked) {
  const { key, job } = state.route;
  const own = outputCall = { subject: subjectOfOutput(), answeredAt: Infinity };
  const { status, body } = await call('output?' + new URLSearchParams({ name: key, job: job ?? key }), { withToken: true });
  if (own !== outputCall) return;
  own.answeredAt = Date.now();
  if (isTokenRefused(status, body)) {
    forgetToken();
    if (isAsked) askForToken(() => loadOutput(true), body.error);
    return;
  }
  state.output = withAnswer(state.output, body);
  const readAbove = [...document.querySelectorAll('pre')].filter(text => text.scrollTop + text.clientHeight < text.scrollHeight - 2);
  render();
  // The reason for a failure is at the end of a command's output. A viewer who has scrolled up keeps that place.
  document.querySelectorAll('pre:not(.trace)').forEach(text => readAbove.includes(text) || text.scrollTo(0, text.scrollHeight));
}

// An answer never takes away the text that is being read: neither by an error, nor by the output of a newer run.
// "latest" is the last output that has arrived, and "ofRun" the last one that belongs to the open run.
function withAnswer({ latest, ofRun }, answer) {
  if (answer.error) return { latest, ofRun, error: answer.error };
  const readable = output => output && { ...output, text: terminalText(output.text) };
  const next = { ...readable(answer), failure: readable(answer.failure) };
  const key = state.picture.keys.find(each => each.key === state.route.key);
  const run = key && runInAddress(key);
  if (!run) return { latest: next, ofRun };
  // The picture may still show the run as open when the next one has begun, whose output then seems to be its own.
  const kept = ofRun && isOutputOf(run, ofRun.output) ? ofRun : undefined;
  const output = [next.failure, next].find(each => each && isOutputOf(run, each) && each.began === (kept?.output ?? each).began);
  return { latest: next, ofRun: output ? { run, output } : kept };
}

// The history has a gap after an old failure, so a run's end counts too.
const isOutputOf = (run, output) => run.token === output.token
  && Date.parse(run.began) <= Date.parse(output.began) && (!run.ended || Date.parse(output.began) <= Date.parse(run.ended));

// Only a stack trace has the time of its start as the time of its copy.
const isTrace = output => output.saved === output.began;

function printed(output, label, origin, button, mayGrow) {
  return [
    h('div.line', button, faint(origin, h('bdi', output.node), ` at ${clock(output.began)}.`,
      mayGrow && !isTrace(output) && ` This is what it had printed by ${clock(output.saved)}.`,
      output.cut && ' Its beginning was not kept.')),
    output.text ? h(isTrace(output) ? 'pre.trace' : 'pre', { tabindex: 0, role: 'region', 'aria-label': label }, output.text)
      : h('p.faint', 'The output is empty.'),
  ];
}

function outputOf(key, job, run) {
  const { site } = state.picture;
  const load = label => h('button', { type: 'button', 'data-id': 'load', do: () => loadOutput(true) }, label);
  if (site.output === 'off') return h('p.faint', 'Output is switched off. ', site.outputHint);
  if (!state.output) return h('div.line', load('Show output'), site.output === 'token' && faint('Output needs the password.'));
  const { latest, ofRun, error, isLoading } = state.output;
  if (!(run ? ofRun : latest)) {
    return h('div.line', load('Refresh'), faint(isLoading ? 'Reading the output.' : error ? withLocalTimes(error) : whyNoOutput(key, job, run, latest)));
  }
  return [
    run ? outputOfRun(key, job, load('Refresh')) : outputOfSingleton(key, load('Refresh')),
    error && h('p.faint', { 'data-id': 'error' }, 'This is the last output that could be read. ', withLocalTimes(error)),
  ];
}

function outputOfSingleton(key, button) {
  const { latest } = state.output;
  const { failure } = latest;
  const isOfPresentTerm = latest.token === key.holder?.token;
  return [
    printed(latest, 'Output', key.holder && !isOfPresentTerm ? 'From an earlier start, on ' : 'From ', button, isOfPresentTerm),
    failure && failure.began !== latest.began && printed(failure, 'Output of the last failure', 'The last failure, started on '),
  ];
}

function outputOfRun(key, job, button) {
  const { latest, ofRun: { run, output } } = state.output;
  return [
    printed(output, 'Output', 'From ', button, run.outcome === 'running'),
    Date.parse(latest.began) > Date.parse(output.began)
      && h('p.faint', 'The job has run again. The latest output is that of ', linkToOwner(key, job, latest), '.'),
  ];
}

// Only the latest output of a key and that of its last failure are stored. Neither must pass for that of another run.
function whyNoOutput(key, job, run, latest) {
  return Date.parse(latest.began) < Date.parse(run.began)
    ? ['No output of this run is available here. Read the page or the log of ', h('bdi', run.node), '.']
    : ['No output of this run is kept. The latest is that of ', linkToOwner(key, job, latest), '.'];
}

function linkToOwner(key, job, output) {
  const owner = job.runs.find(run => isOutputOf(run, output));
  return owner ? h('a', { href: linkTo(key.key, job, owner) }, clock(owner.began)) : clock(output.began);
}
