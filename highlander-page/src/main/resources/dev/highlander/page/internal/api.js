// Calls the JSON API. Its address follows from the page's own, so any prefix works.

const API = location.origin + location.pathname.replace(/\/(index\.html)?$/, '') + '/api/';

// The token stays in this tab. A browser may forbid the storage; the token then lasts until a reload.
const token = {
  value: attempt(() => sessionStorage.getItem(API)),
  set(value) {
    this.value = value;
    attempt(() => (value ? sessionStorage.setItem(API, value) : sessionStorage.removeItem(API)));
  },
};

function attempt(work) {
  try {
    return work();
  } catch {
    return null;
  }
}

// A viewer's clock may be wrong, so times are compared with the server's.
let skew = 0;
const now = () => Date.now() + skew;

// Resolves to {status, body, size}. The status is 0 if no answer came. A failure without a receipt has body.error.
async function call(path, { body, withToken, csrf, timeout = 15 * SECOND } = {}) {
  const headers = { Accept: 'application/json', ...csrf };
  if (withToken && token.value) headers['Highlander-Token'] = token.value;
  if (body) headers['Content-Type'] = 'application/json';
  try {
    const options = { headers, cache: 'no-store', signal: AbortSignal.timeout(timeout) };
    const response = await fetch(API + path, body ? { ...options, method: 'POST', body: JSON.stringify(body) } : options);
    const ahead = Date.parse(response.headers.get('Date')) + SECOND / 2 - Date.now();
    skew = Math.abs(ahead) > 3 * SECOND ? ahead : 0;
    const text = await response.text();
    const parsed = attempt(() => JSON.parse(text));
    const isOurs = parsed?.site || parsed?.outcome || parsed?.text != null || (parsed?.error && !parsed.status);
    if (parsed?.site) parsed.keys.forEach(addMissingFields);
    if (isOurs) return { status: response.status, body: parsed, size: text.length };
    const status = response.ok ? 401 : response.status; // a login form has answered
    return { status, body: { error: foreign(status), isForeign: true }, size: 0 };
  } catch {
    return { status: 0, body: { error: 'The server of this page does not answer.', isForeign: true }, size: 0 };
  }
}

// Behind a load balancer, a node of another version may answer, and leave these fields out.
function addMissingFields(key) {
  key.interruptions ??= [];
  key.terms.forEach(term => { term.work ??= {}; });
}

// Spring Security wants its CSRF token either as it came with the page, or as it is in a cookie. A request that it refuses has no effect.
async function post(body) {
  const sendWith = csrf => call('request', { body, withToken: true, csrf, timeout: 3 * MINUTE });
  const answer = await sendWith(await csrfOfPage());
  const cookie = document.cookie.match(/(?:^|; )XSRF-TOKEN=([^;]*)/);
  return cookie && answer.body.isForeign && answer.status === 403 ? sendWith({ 'X-XSRF-TOKEN': cookie[1] }) : answer;
}

// Loads the page anew, because each login replaces the token. On WebFlux, the token comes in a header.
async function csrfOfPage() {
  try {
    const page = await fetch(location.href, { cache: 'no-store', signal: AbortSignal.timeout(15 * SECOND) });
    const inHtml = (await page.text()).match(/name="request-headers" content="([^"]*)"/)?.[1].replaceAll('&amp;', '&');
    return Object.fromEntries(new URLSearchParams(page.headers.get('Highlander-Csrf') ?? inHtml));
  } catch {
    return {};
  }
}

const isTokenRefused = (status, body) => status === 403 && !body.isForeign && Boolean(token.value);

// Explains the answer of a proxy, or of an application's security.
function foreign(status) {
  return [401, 403].includes(status)
    ? 'Access is denied. Reload the page to log in, or ask an administrator for access.'
    : `The server answers with status ${status}.`;
}
