// An open page keeps its login through its live connection, so it reloads when another tab of this browser logs out.
// It does not ask about a draft, because the tab would keep both the login and the draft until someone answers.
'use strict';
new BroadcastChannel('logout').onmessage = () => zab.reloadWithoutAsking();
addEventListener('pageshow', event => { if (event.persisted) location.reload(); });
