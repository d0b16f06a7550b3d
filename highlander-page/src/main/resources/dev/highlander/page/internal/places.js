// Follows the page's address, and puts the scroll position and the focus where the viewer expects them.

// The browser would scroll before the view is there.
history.scrollRestoration = 'manual';

let placeInOverview = null;
// Runs after each drawing of a new view, until it returns true.
let arrive = null;

function follow() {
  const before = state.route;
  const route = Object.fromEntries(new URLSearchParams(location.hash.slice(1)));
  if (route.key && !before.key && hasPicture()) {
    placeInOverview = { top: scrollY, row: document.activeElement.closest('.keys tr')?.dataset.id };
  }
  Object.assign(state, { route, menu: null });
  forgetOutput();
  const isOtherView = before.key !== route.key && Boolean(state.picture);
  if (route.run) arrive = () => revealOutput(isOtherView);
  else arrive = isOtherView ? (route.key ? focusTitle : returnToOverview) : null;
  keepOutputCurrent();
  render();
  poll();
}

function focusTitle() {
  byId('title').focus();
  return true;
}

function returnToOverview() {
  const row = [...document.querySelectorAll('.keys tr[data-id]')].find(each => each.dataset.id === placeInOverview?.row);
  (row?.querySelector('a') ?? byId('title')).focus({ preventScroll: true });
  scrollTo(0, placeInOverview?.top ?? 0);
  return true;
}

// The overview may lack an old run, and the panel grows when its output arrives.
function revealOutput(takesFocus) {
  const panel = document.querySelector('.opened')?.parentElement;
  if (takesFocus) (panel?.querySelector('a.line') ?? byId('title')).focus({ preventScroll: Boolean(panel) });
  panel?.scrollIntoView({ block: 'nearest' });
  // The reason for a failure is at the end of the text, which the facts above it may push off a small screen.
  [...document.querySelectorAll('.opened pre')].at(state.route.run ? -1 : 0)?.scrollIntoView({ block: 'nearest' });
  return state.pictureOf === state.route.key && !state.output?.isLoading;
}

// Each new run adds a row above the open one, which would push the end of its output and the remarks below it off the screen.
// The browser's scroll anchoring does not help, because it holds only the topmost visible element in place.
function keepOutputInSight(redraw) {
  const bottomOf = element => element.getBoundingClientRect().bottom;
  const text = document.querySelector('.runs pre');
  const panel = text && bottomOf(text) > 0 && bottomOf(text) <= innerHeight + 1 && text.closest('.opened');
  const limit = panel && Math.max(bottomOf(panel), innerHeight);
  redraw();
  if (panel && bottomOf(panel) > limit) scrollBy(0, Math.ceil(bottomOf(panel) - limit));
}

addEventListener('hashchange', follow);

// A link to the open run changes no address, so the browser would ignore it.
document.addEventListener('click', event => {
  if (state.route.run && event.target.closest('a')?.hash === location.hash && subjectOfOutput()) loadOutput(true);
});
