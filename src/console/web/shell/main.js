// Starts the console and renders the page that the URL selects.
import { toastArea } from '../lib/actions.js';
import { hooks, request } from '../lib/api.js';
import { ApiError, errorState, fill, h, loading, notFound, pageHeader, session, sleep } from '../lib/kit.js';
import { enterPage } from '../lib/route.js';
import { banners, clearBanners } from './banners.js';
import { checkUser, notifyTabs } from './session-watch.js';
import { sections, showSection, sidebar } from './sidebar.js';
import { signIn } from './sign-in.js';

const view = h('div', { class: 'stack' });
const main = h('main', { tabindex: -1 }, banners, view);

/** @param {Event} [event] Absent for the first view, which leaves the focus at the start of the document. */
async function render(event) {
  const page = enterPage();
  const section = sections.find(({ path }) => path === page.section);
  const fromTab = document.activeElement?.closest('.tabs');
  clearBanners();
  showSection(page.section);
  document.title = section ? `${section.label} · Jackdaw` : 'Jackdaw';
  fill(view, loading());
  scrollTo(0, 0);
  let content;
  try {
    const module = section && await import(`../pages/${section.name}.js`);
    page.signal.throwIfAborted();
    content = module ? await module.default(page) : notFound();
  } catch (error) {
    if (page.signal.aborted) return;
    if (!(error instanceof ApiError)) console.error(error);
    // Browsers cache a failed import until the document is reloaded.
    content = [pageHeader({ title: section?.label ?? '' }), errorState(error, () => location.reload())];
  }
  if (page.signal.aborted) return;
  fill(view, content);
  /** @type {HTMLElement | null} */
  const tab = view.querySelector('.tabs [aria-current]');
  tab?.scrollIntoView({ block: 'nearest', inline: 'center' });
  if (event) ((fromTab && tab) || main).focus({ preventScroll: true });
}

/** Retries until the node is ready. */
async function loadSession() {
  for (;;) {
    try {
      return Object.assign(session, await request('GET', 'session', {}, undefined, new AbortController().signal));
    } catch (error) {
      fill(document.body, h('main', null, errorState(error)));
      await sleep(2000);
    }
  }
}

document.getElementById('load-failure')?.remove();
hooks.signIn = signIn;
hooks.checkUser = checkUser;
await loadSession();
if (session.authentication_required && !session.signed_in) await signIn();
// Every sign-in as another user ends here, including single sign-on.
notifyTabs('signed-in');
const skipLink = h('a', {
  class: 'skip button',
  href: '#/',
  onclick(event) {
    event.preventDefault();
    main.focus();
  },
}, 'Skip to content');
fill(document.body, skipLink, h('div', { class: 'shell' }, sidebar, main), toastArea());
addEventListener('hashchange', render);
addEventListener('keydown', (event) => {
  /** @type {HTMLElement | null} */
  const search = view.querySelector('[type=search]');
  if (event.key !== '/' || !search || document.activeElement?.closest('input, textarea, select, dialog')) return;
  event.preventDefault();
  search.focus();
});
render();
