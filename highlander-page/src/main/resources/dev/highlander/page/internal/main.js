// Keeps the page current, and follows its address.

const state = {
  route: {}, // the key, job and run in the address
  picture: null, // the last answer of api/state
  pictureOf: undefined, // the key that this answer is about
  failure: null, // why the last call failed
  output: null,
  filter: '',
  group: 'all',
  selected: null, // the keys of the group "selected"
  order: storedOrder(), // null puts the problems first
  menu: null, // the row whose menu is open
  rows: ROWS_AT_ONCE,
  allConcerns: false,
  span: null,
  byNode: false,
};

// A reading waits for silent nodes, and an unwatched server reads every 15 s.
const STALE_AFTER = 30 * SECOND;
const DELAYED_AFTER = 10 * SECOND;

const isDelayed = () => now() - Date.parse(state.picture.at) > DELAYED_AFTER;

function liveness() {
  if (alarm()) return ['Not live', 'bad'];
  if (!state.picture) return ['Connecting', 'busy'];
  return isDelayed() ? ['Read ' + relative(state.picture.at), 'warn', 'The lock service or a node is slow to answer.'] : ['Live', 'good'];
}

// Says why the page is not live. The sentence stays the same during one outage, because screen readers read each change.
function alarm() {
  const { picture, failure } = state;
  const shown = picture?.at ? ` The page shows the state of ${clock(picture.at)}, and keeps trying.` : ' The page keeps trying.';
  if (failure) return ['No connection.', failure + shown];
  // The concerns of a picture already have the error.
  const effect = picture?.at && 'If the nodes have lost it too, singletons stop and no run begins. They resume by themselves after it is back.';
  if (picture?.error) return ['The lock service is unavailable.', (effect || picture.error) + shown];
  return picture && now() - Date.parse(picture.at) > STALE_AFTER ? ['The lock service does not answer.', shown.trim()] : null;
}

function render() {
  const { picture, route } = state;
  const trouble = alarm();
  show(byId('alarm'), trouble && h('p', h('strong', trouble[0]), ' ', trouble[1]));
  show(byId('site'), picture && h('p', h('bdi.namespace', { title: 'The namespace' }, picture.site.namespace), h('bdi.faint', picture.site.source)),
    h('div.line',
      picture?.site.control === 'off' && h('span.faint', { title: picture.site.controlHint }, 'Read-only'),
      token.value && h('button', { type: 'button', do: forgetToken }, 'Sign out'),
      badge(liveness())));
  if (!picture || (!route.key && state.pictureOf)) {
    show(byId('view'), h('h1.verdict.plain', trouble ? 'Status unknown' : 'Reading the lock service'));
    return;
  }
  picture.nodes.forEach(node => colorOf(node.name));
  show(byId('view'), route.key ? keyView() : overview(), h('p.remark', { 'data-id': 'footer' },
    `Times are in ${Intl.DateTimeFormat().resolvedOptions().timeZone}. `, picture.site.control === 'off' && picture.site.controlHint));
  document.title = `${visible(route.key ?? verdict().headline)} · ${visible(picture.site.namespace)} · Highlander`;
  show(byId('spoken'), !route.key && verdict().headline);
}

function forgetToken() {
  token.set(null);
  state.output = null;
  render();
}

let timer;
let polls = 0;
let lastOverview;

async function poll() {
  clearTimeout(timer);
  const own = ++polls;
  const { key } = state.route;
  const { body, size } = await call(key ? 'state?' + new URLSearchParams({ name: key }) : 'state');
  if (own !== polls) return;
  state.failure = body.site ? null : body.error;
  if (body.site) {
    const isFirst = !state.picture;
    Object.assign(state, { picture: body, pictureOf: key });
    lastOverview = key ? lastOverview : body;
    if (isFirst) loadOutput(false);
  }
  // A large answer is fetched less often, and a hidden tab fetches nothing.
  timer = setTimeout(() => document.hidden || poll(), Math.max(SECOND, size / 250));
  render();
}

// "isAsked" says whether the viewer has pressed the button. Otherwise the page must not ask for the token.
async function loadOutput(isAsked) {
  const { route, picture: { site, keys } } = state;
  const isShown = route.run || keys.find(key => key.key === route.key)?.jobs.length === 0;
  if (!isShown || site.output === 'off') return;
  if (site.output === 'token' && !token.value) {
    if (isAsked) askForToken(() => loadOutput(true));
    return;
  }
  state.output = { isLoading: true };
  render();
  const { status, body } = await call('output?' + new URLSearchParams({ name: route.key, job: route.job ?? route.key }), { withToken: true });
  if (route !== state.route) return;
  const readable = output => output && { ...output, text: terminalText(output.text) };
  state.output = body.error ? body : { ...readable(body), failure: readable(body.failure) };
  if (isTokenRefused(status, body)) {
    forgetToken();
    if (isAsked) askForToken(() => loadOutput(true), body.error);
  }
  render();
}

function follow() {
  const before = state.route;
  Object.assign(state, { route: Object.fromEntries(new URLSearchParams(location.hash.slice(1))), output: null, menu: null });
  const isOtherView = before.key !== state.route.key;
  if (isOtherView && lastOverview) Object.assign(state, { picture: lastOverview, pictureOf: undefined });
  render();
  if (isOtherView && state.picture) byId('title')?.focus();
  if (state.picture) loadOutput(false);
  poll();
}

addEventListener('hashchange', follow);
setInterval(() => document.hidden || render(), 5 * SECOND); // a call may hang
document.addEventListener('visibilitychange', () => document.hidden || poll());
follow();
