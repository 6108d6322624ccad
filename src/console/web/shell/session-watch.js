// All tabs share one session cookie. A tab must not keep a view after a sign-out, or when the cookie is another user's.
import { request } from '../lib/api.js';
import { fill, session } from '../lib/kit.js';

const tabs = new BroadcastChannel('jackdaw.session');

/** Removes the view first, because a reload can be slow. */
function lockAndReload() {
  fill(document.body);
  location.reload();
}

/** Reloads the page if the cookie belongs to another user. An expired session keeps its view. */
export async function checkUser() {
  if (!session.principal) return;
  const now = await request('GET', 'session', {}, undefined, new AbortController().signal).catch(() => null);
  if (now?.principal && now.principal !== session.principal) lockAndReload();
}

/** @param {'signed-in' | 'signed-out'} change */
export const notifyTabs = (change) => tabs.postMessage(change);

tabs.addEventListener('message', ({ data }) => {
  if (data !== 'signed-out') checkUser();
  else if (session.principal) lockAndReload();
});
// The consoles on other ports of this host share the cookie, but not the channel.
addEventListener('focus', checkUser);
