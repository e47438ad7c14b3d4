// Switches between the views, and refreshes the visible one.
//
// A view is a module that exports any of these functions:
//   open(parameters)  called when it is navigated to
//   observe(status)   called at every poll
//   refresh(status)   called at every poll while it is visible

import {get} from './api.js';
import {byId, element, muted, patch, pill, setText} from './dom.js';
import {clock} from './format.js';
import * as data from './views/data.js';
import * as errors from './views/errors.js';
import * as operators from './views/operators.js';
import * as overview from './views/overview.js';
import * as settings from './views/settings.js';
import * as tasks from './views/tasks.js';

const POLL_INTERVAL_MS = 2000;
const VIEWS = new Map(Object.entries({overview, tasks, operators, errors, data, settings}));
const STATE_TONES = {RUNNING: 'good', ERROR: 'bad', PENDING_ERROR: 'bad'};
const ROLE_TONES = {PRODUCTION: 'good', SHADOW: 'warn', RETIRED: 'bad'};
/** The outcomes of errors that have cost no record, and need nobody's attention. */
const HARMLESS_OUTCOMES = ['RECOVERED', 'TASK_CLOSED'];

let view;
let lastStatus;
let nextPoll;
let polls = Promise.resolve();

function navigate() {
  const [wanted, query] = location.hash.slice(1).split('?');
  const name = VIEWS.has(wanted) ? wanted : 'overview';
  VIEWS.forEach((_, other) => {
    byId(`${other}-view`).hidden = other !== name;
    document.querySelector(`nav a[href="#${other}"]`).setAttribute('aria-current', other === name);
  });
  view = VIEWS.get(name);
  view.open?.(new URLSearchParams(query));
  pollNow();
}

/** Polls run one after the other, and not at all while the tab is hidden. */
function pollNow() {
  polls = polls.then(async () => {
    clearTimeout(nextPoll);
    if (!document.hidden) {
      await poll();
      nextPoll = setTimeout(pollNow, POLL_INTERVAL_MS);
    }
  });
}

async function poll() {
  try {
    lastStatus = await get('status');
    showHeader(lastStatus);
    showShare(lastStatus.tasks, ...await Promise.all([get('task-count'), get('peers')]));
    VIEWS.forEach(each => each.observe?.(lastStatus));
    await view.refresh?.(lastStatus);
    showBanner(problemOf(lastStatus), false);
    setText(byId('instance'), await get('instance'));
  } catch (error) {
    const since = lastStatus ? ` since ${clock(lastStatus.timeMs)}` : '';
    showBanner(`No update${since}: ${error.message}. Retrying…`, true);
  }
}

/** The reasons of the health checks quote no error, because they are served without a token. */
function problemOf({liveness, readiness, errors, outdatedOutputs}) {
  const fatal = liveness.ok ? undefined : errors.findLast(error => error.outcome === 'SHUT_DOWN');
  if (fatal) {
    return `The application has failed. ${fatal.exception.split('.').at(-1)}: ${fatal.message.split('\n')[0]}`;
  }
  const mends = outdatedOutputs.map(output => `Output ${output} may differ from its table. To make it equal, run: streamwright mend ${output}`);
  return readiness.ok ? mends.join(' · ') : `Not ready. ${readiness.reason}`;
}

function showHeader({applicationId, role, state, liveness, readiness, errors}) {
  document.title = `${applicationId}${role.counterpart ? ` (${role.text})` : ''} · Streamwright`;
  setText(byId('application'), applicationId);
  patch(byId('role'), role.kind in ROLE_TONES ? [pill(ROLE_TONES[role.kind], role.text)] : []);
  byId('error-count').classList.toggle('alert', errors.some(error => !HARMLESS_OUTCOMES.includes(error.outcome)));
  setText(byId('error-count'), errors.length > 0 ? String(errors.length) : '');
  const check = (name, {ok, reason}) => Object.assign(pill(ok ? 'good' : 'bad', ok ? name : `not ${name}`), {title: reason});
  const shownState = role.kind === 'RETIRED' && state === 'RUNNING' ? 'RETIRED' : state;
  patch(byId('health'), [pill(STATE_TONES[shownState] ?? 'warn', shownState), check('live', liveness), check('ready', readiness)]);
}

/** Says which part of the application the page shows. Only instances with routed queries know each other's address. */
function showShare(localTasks, total, hosts) {
  const active = localTasks.filter(task => task.role === 'ACTIVE').length;
  setText(byId('task-count'), active < total ? `${active} of ${total}` : String(localTasks.length));
  const share = active < total
    ? `This page shows one instance, with ${active} of the application's ${total} tasks. The rest are on other instances, or are being assigned.`
    : '';
  const links = hosts.map(host => element('span', {}, ' ', element('a', {href: `http://${host}/#tasks`}, host)));
  byId('peers').hidden = share === '' && hosts.length === 0;
  patch(byId('peers'), [muted(hosts.length > 0 ? `${share} Other instances:` : share), ...links]);
}

function showBanner(text, isStale) {
  setText(byId('banner'), text);
  byId('banner').hidden = text === '';
  document.body.classList.toggle('stale', isStale);
}

window.addEventListener('hashchange', navigate);
document.addEventListener('visibilitychange', pollNow);
navigate();
