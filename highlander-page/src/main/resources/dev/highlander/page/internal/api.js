// Calls the JSON API. Its address follows from the page's own, so any prefix works.

const API = location.origin + location.pathname.replace(/\/(index\.html)?$/, '') + '/api/';
const SERVER_HEADERS = Object.fromEntries(new URLSearchParams(document.querySelector('meta[name=request-headers]').content));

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
async function call(path, { body, withToken, patience = 15 * SECOND } = {}) {
  const headers = { Accept: 'application/json' };
  if (withToken && token.value) headers['Highlander-Token'] = token.value;
  if (body) {
    // Spring Security wants its token in a header. It is in a cookie, or came with the page.
    const cookie = document.cookie.match(/(?:^|; )XSRF-TOKEN=([^;]*)/);
    Object.assign(headers, cookie && { 'X-XSRF-TOKEN': decodeURIComponent(cookie[1]) }, SERVER_HEADERS, { 'Content-Type': 'application/json' });
  }
  try {
    const options = { headers, cache: 'no-store', signal: AbortSignal.timeout(patience) };
    const response = await fetch(API + path, body ? { ...options, method: 'POST', body: JSON.stringify(body) } : options);
    const ahead = Date.parse(response.headers.get('Date')) + SECOND / 2 - Date.now();
    skew = Math.abs(ahead) > 3 * SECOND ? ahead : 0;
    const text = await response.text();
    const parsed = attempt(() => JSON.parse(text));
    const isOurs = parsed?.site || parsed?.outcome || parsed?.text != null || (parsed?.error && !parsed.status);
    return { status: response.status, body: isOurs ? parsed : { error: foreign(response), isForeign: true }, size: text.length };
  } catch {
    return { status: 0, body: { error: 'The server of this page does not answer.', isForeign: true }, size: 0 };
  }
}

const isTokenRefused = (status, body) => status === 403 && !body.isForeign && Boolean(token.value);

// Explains the answer of a proxy, or of an application's security.
function foreign(response) {
  return response.redirected || [200, 401, 403].includes(response.status)
    ? `The server refuses this viewer (status ${response.status}). Reload the page to log in, or ask for the right.`
    : `The server answers with status ${response.status}.`;
}
