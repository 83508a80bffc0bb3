// Requests to the admin listener that may need its token.
import {$} from '../shared/base.js';

const tokenKey = 'mirrornet-token'; // key in sessionStorage

// change sends a dialog's request and returns the JSON response. After a failure it shows the error in the dialog and
// returns null. If the token is missing or wrong, it also shows the token field.
export async function change(dialog, method, path, body) {
  const part = (name) => $(`${dialog.id}-${name}`);
  const token = part('token').value.trim() || sessionStorage.getItem(tokenKey);
  const headers = {'Content-Type': 'application/json'};
  // A header cannot hold a character such as a curly quote. Without the header, the node asks for the token again.
  if (token && /^[ -\xff]+$/.test(token)) headers.Authorization = `Bearer ${token}`;

  let response, result;
  part('error').textContent = '';
  part('do').disabled = true;
  try {
    response = await fetch(path, {method, headers, body: JSON.stringify(body)});
    result = await (response.ok ? response.json() : response.json().catch(() => ({})));
  } catch {
    part('error').textContent = 'The node is not responding. The change was probably not applied.';
    return null;
  } finally {
    part('do').disabled = false;
  }
  if (response.ok) {
    if (token) sessionStorage.setItem(tokenKey, token);
    part('token').value = '';
    part('token-field').hidden = true;
    return result;
  }
  part('error').textContent = result.error ?? `The node returned status ${response.status}.`;
  if (result.token_file) {
    part('error').textContent = token ? 'The token is incorrect.' : 'This action requires the admin token.';
    part('token-file').textContent = result.token_file;
    sessionStorage.removeItem(tokenKey);
    part('token-field').hidden = false;
    part('token').focus();
  }
  return null;
}
