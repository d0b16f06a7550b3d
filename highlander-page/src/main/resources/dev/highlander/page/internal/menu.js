// The menu of a row. Whether it is open is part of the state, so an update of the page does not close it.

// "items" are buttons. The menu is open if state.menu is "id".
function menu(id, subject, items) {
  const isOpen = state.menu === id;
  const label = `Actions: ${subject}`;
  items.forEach(item => Object.assign(item, { role: 'menuitem', tabIndex: -1 }));
  return h('div.menu',
    h('button', { type: 'button', 'aria-label': label, 'aria-haspopup': 'menu', 'aria-expanded': String(isOpen), do: () => (isOpen ? closeMenu() : openMenu(id)) }),
    isOpen && h('div', { role: 'menu', 'aria-label': label }, items));
}

const menuItems = () => [...document.querySelectorAll('[role=menuitem]')];

function openMenu(id) {
  state.menu = id;
  render();
  menuItems()[0]?.focus({ preventScroll: true });
  menuItems().at(-1)?.scrollIntoView({ block: 'nearest' });
}

function closeMenu() {
  if (!state.menu) return;
  if (document.activeElement.matches('[role=menuitem], body')) {
    document.querySelector('.menu > [aria-expanded=true]')?.focus({ preventScroll: true });
  }
  state.menu = null;
  render();
}

document.addEventListener('click', event => event.target.closest('.menu') || closeMenu());
document.addEventListener('keydown', event => {
  if (['Escape', 'Tab'].includes(event.key)) closeMenu();
  if (!state.menu) return;
  const items = menuItems();
  const at = items.indexOf(document.activeElement);
  const next = { ArrowDown: (at + 1) % items.length, ArrowUp: Math.max(at, 0) - 1, Home: 0, End: -1 }[event.key];
  if (next === undefined) return;
  event.preventDefault();
  items.at(next)?.focus();
});
