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
  const run = runInAddress(key);
  const isShown = key.jobs.length ? run?.began : !isSharedKey(key);
  return isShown ? JSON.stringify(run ? run.outcome : [key.state, key.holder?.token]) : null;
}

const runInAddress = key => key.jobs.find(job => job.name === state.route.job)?.runs.find(run => idOfRun(run) === state.route.run);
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
  state.output = { isLoading: true };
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
  const readable = output => output && { ...output, text: terminalText(output.text) };
  state.output = body.error ? body : { ...readable(body), failure: readable(body.failure) };
  const readAbove = [...document.querySelectorAll('pre')].filter(text => text.scrollTop + text.clientHeight < text.scrollHeight - 2);
  render();
  // The reason for a failure is at the end of a command's output. A viewer who has scrolled up keeps that place.
  document.querySelectorAll('pre:not(.trace)').forEach(text => readAbove.includes(text) || text.scrollTo(0, text.scrollHeight));
}

// The history has a gap after an old failure, so a run's end counts too.
const ownerOf = (output, job) => job?.runs.find(run => run.token === output.token
  && Date.parse(run.began) <= Date.parse(output.began) && (!run.ended || Date.parse(output.began) <= Date.parse(run.ended)));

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

// Only the latest output of a key and that of its last failure are kept. Neither must pass for that of another run.
function outputOf(key, job, run) {
  const { site } = state.picture;
  const { output } = state;
  const load = label => h('button', { type: 'button', 'data-id': 'load', do: () => loadOutput(true) }, label);
  if (site.output === 'off') return h('p.faint', 'Output is switched off. ', site.outputHint);
  if (!output) return h('div.line', load('Show output'), site.output === 'token' && faint('Output needs the password.'));
  if (output.isLoading) return h('div.line', load('Refresh'), faint('Reading the output.'));
  if (output.error) return h('div.line', load('Refresh'), faint(output.error));
  const { failure } = output;
  if (!run) {
    const isOfPresentTerm = output.token === key.holder?.token;
    return [
      printed(output, 'Output', key.holder && !isOfPresentTerm ? 'From an earlier start, on ' : 'From ', load('Refresh'), isOfPresentTerm),
      failure && failure.began !== output.began && printed(failure, 'Output of the last failure', 'The last failure, started on '),
    ];
  }
  if (failure && ownerOf(failure, job) === run) return printed(failure, 'Output', 'From ', load('Refresh'));
  const owner = ownerOf(output, job);
  if (owner === run) return printed(output, 'Output', 'From ', load('Refresh'), run.outcome === 'running');
  if (Date.parse(output.began) < Date.parse(run.began)) {
    return h('div.line', load('Refresh'), faint('No output of this run is available here. Read the page or the log of ', h('bdi', run.node), '.'));
  }
  const time = clock(output.began);
  return h('div.line', load('Refresh'),
    faint('No output of this run is kept. The latest is that of ', owner ? h('a', { href: linkTo(key.key, job, owner) }, time) : time, '.'));
}
