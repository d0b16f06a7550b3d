// The dialog for a confirmation or the password. It has an entry in the browser's history, so that Back closes it.

function askForToken(then, error) {
  ask({ title: 'Enter the password', fields: [], needsToken: true, error, label: 'Show output', then });
}

function ask({ title, fields, needsToken, error, label, then }) {
  const dialog = byId('dialog');
  const errors = h('div', { role: 'alert' }, error && h('p.error', error));
  const form = h('form',
    h('h2', { id: 'question' }, title),
    fields,
    errors,
    needsToken && h('label', 'Password', h('input', { name: 'token', type: 'password', required: true, autocomplete: 'off' }),
      below('It is in the file that --token-file names. This tab remembers it.')),
    h('div.buttons', h('button', { type: 'button', do: () => dialog.close() }, 'Cancel'), h('button.primary', { type: 'submit' }, label)));
  form.onsubmit = event => {
    event.preventDefault();
    const given = form.token?.value.trim();
    if (needsToken && whyNoPassword(given)) {
      show(errors, h('p.error', whyNoPassword(given)));
      return;
    }
    if (needsToken) token.set(given);
    dialog.close();
    then(form);
  };
  dialog.replaceChildren(form);
  dialog.showModal();
  enterHistory();
}

// A browser can't send such a text as a header.
function whyNoPassword(text) {
  if (!text) return 'The password has only spaces. Enter the line from the file.';
  return /[^ -~]/.test(text) && 'The password is wrong, because it has a character beyond ASCII, such as an accent. Check the layout of your keyboard.';
}

// Going back takes a moment, in which the dialog may open again, as for a wrong password.
let isLeavingHistory = false;

function enterHistory() {
  if (!isLeavingHistory && !history.state?.isDialog) history.pushState({ isDialog: true }, '');
}

byId('dialog').addEventListener('close', () => {
  if (byId('dialog').open || isLeavingHistory || !history.state?.isDialog) return;
  isLeavingHistory = true;
  history.back();
});

addEventListener('popstate', () => {
  const wasOwnStep = isLeavingHistory;
  isLeavingHistory = false;
  if (!wasOwnStep) byId('dialog').close();
  else if (byId('dialog').open) enterHistory();
});
