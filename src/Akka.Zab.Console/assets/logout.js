// An open page keeps its login through its live connection, so it reloads when another tab of this browser logs out.
'use strict';
new BroadcastChannel('logout').onmessage = () => location.reload();
addEventListener('pageshow', event => { if (event.persisted) location.reload(); });
