// Keeps the page current.

const state = {
  route: {}, // the key, job and run in the address
  picture: null, // the last answer of api/state
  pictureOf: undefined, // the key that this answer is about
  jobOfPicture: undefined, // the listed job that it was asked for
  receivedAt: 0, // when that answer came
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

const ageOfPicture = (time = now()) => time - Date.parse(state.picture.at);
const isDelayed = () => ageOfPicture() > DELAYED_AFTER;

// The answer about all keys also serves a key's view, until that has its own.
const hasPicture = () => Boolean(state.picture) && [undefined, state.route.key].includes(state.pictureOf);

// Only a whole reading proves that something does not exist.
const isWhole = () => Boolean(state.picture.at) && !state.picture.concerns.some(concern => concern.code === 'STATUS_INCOMPLETE');

function liveness() {
  if (alarm()) return ['Not live', 'bad'];
  if (!state.picture) return ['Connecting', 'busy'];
  return isDelayed() ? ['Read ' + relative(state.picture.at), 'warn', 'The lock service or a node is slow to answer.'] : ['Live', 'good'];
}

// Says why the page is not live. The sentence stays the same during one outage, because screen readers read each change.
function alarm() {
  const { picture, failure } = state;
  const shown = hasPicture() && picture.at ? ` The page shows the state of ${clock(picture.at)}, and keeps trying.` : ' The page keeps trying.';
  if (failure) return ['No connection.', failure + shown];
  // The concerns of a picture already have the error.
  const effect = picture?.at && 'If the nodes have lost it too, singletons stop and no run begins. They resume by themselves after it is back.';
  if (picture?.error) return ['The lock service is unavailable.', (effect || withLocalTimes(picture.error)) + shown];
  // An answer also ages while the tab is hidden or the computer sleeps, which is no fault of the lock service.
  return picture && ageOfPicture(state.receivedAt) > STALE_AFTER ? ['The lock service does not answer.', shown.trim()] : null;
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
  if (!hasPicture()) {
    show(byId('view'), h('h1.verdict.plain', trouble ? 'Status unknown' : 'Reading the lock service'));
    return;
  }
  picture.nodes.forEach(node => colorOf(node.name));
  show(byId('view'), route.key ? keyView() : overview(), h('p.remark', { 'data-id': 'footer' },
    `Times are in ${Intl.DateTimeFormat().resolvedOptions().timeZone}. `, picture.site.control === 'off' && picture.site.controlHint));
  document.title = `${visible(route.key ?? verdict().headline)} · ${visible(picture.site.namespace)} · Highlander`;
  show(byId('spoken'), !route.key && verdict().headline);
  if (arrive?.()) arrive = null;
}

function forgetToken() {
  token.set(null);
  forgetOutput();
  render();
}

let timer;
let polls = 0;

async function poll() {
  clearTimeout(timer);
  const own = ++polls;
  const { key, job } = state.route;
  const { body, size } = await call(key ? 'state?' + new URLSearchParams(job ? { name: key, job } : { name: key }) : 'state');
  if (own !== polls) return;
  state.failure = body.site ? null : body.error;
  if (body.site) {
    Object.assign(state, { picture: body, pictureOf: key, jobOfPicture: job, receivedAt: now() });
    keepOutputCurrent();
  }
  // A large answer is fetched less often, and a hidden tab fetches nothing.
  timer = setTimeout(() => document.hidden || poll(), Math.max(SECOND, size / 250));
  render();
}

setInterval(() => document.hidden || render(), 5 * SECOND); // a call may hang
document.addEventListener('visibilitychange', () => document.hidden || poll());
follow();
