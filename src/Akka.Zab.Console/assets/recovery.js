// Starts Blazor, and makes the page live again after an outage: by reconnecting, or by a reload that keeps its drafts.
'use strict';
(() => {
    const root = document.documentElement;
    const userOf = page => page.querySelector('[data-user]')?.dataset.user;
    const fieldsOf = form => [...form.querySelectorAll('input,textarea')];

    // Drafts are stored only for the duration of a reload, so the next user of the browser finds none.
    let restored = JSON.parse(sessionStorage.getItem('drafts'));
    sessionStorage.removeItem('drafts');
    if (restored?.user !== userOf(document) || restored?.url !== location.href) restored = null;
    const pending = new Map(restored?.drafts);

    // The address can change while the page is not live, so a draft is reloaded at the one where it was opened.
    const urls = new WeakMap();
    const openForms = () => [...document.querySelectorAll('[data-draft]:not(dialog:not([open]) *)')];
    new MutationObserver(() => {
        for (const form of document.querySelectorAll('[data-draft]')) {
            if (urls.has(form)) continue;
            urls.set(form, location.href);
            const draft = location.href === restored?.url && pending.get(form.dataset.draft);
            // An editor of another version must not get the text, or saving it would overwrite that version.
            if (!draft || draft.base !== form.dataset.base) continue;
            pending.delete(form.dataset.draft);
            fieldsOf(form).forEach((field, i) => {
                Object.assign(field, draft.fields[i]);
                for (const type of ['input', 'change']) field.dispatchEvent(new Event(type, { bubbles: true }));
            });
        }
    }).observe(root, { childList: true, subtree: true });

    const collectDrafts = () => {
        const forms = openForms(), drafts = new Map(pending);
        for (const form of forms) {
            const fields = fieldsOf(form).map(({ value, checked }) => ({ value, checked }));
            drafts.set(form.dataset.draft, { base: form.dataset.base, fields });
        }
        const url = urls.get(forms[0]) ?? restored?.url;
        return drafts.size > 0 && { user: userOf(document), url, drafts: [...drafts] };
    };

    let isLeaving = false;
    zab.hasDraft = () => [...document.querySelectorAll('[data-initial]')]
        .some(area => area.value !== area.dataset.initial);
    addEventListener('beforeunload', event => { if (!isLeaving && zab.hasDraft()) event.preventDefault(); });
    zab.reloadWithoutAsking = () => {
        isLeaving = true;
        location.reload();
    };
    zab.pendingDrafts = () => {
        if (location.href !== restored?.url) pending.clear();
        return [...pending.keys()];
    };
    zab.paddedBase = name => new TextEncoder().encode(pending.get(name).base + ' ');

    // The page counts as live only while new polls arrive, so every cause of a frozen page shows the same notice.
    const maxAgeMs = 5000, retryMs = 2000, timeoutMs = 30_000;
    let polled, polledAt = Date.now(), isDown = false, isLost = false, sawOutage = false;
    const checkAge = () => {
        const latest = document.querySelector('[data-polled]')?.dataset.polled;
        if (latest !== polled || document.querySelector('[data-paused]')) [polled, polledAt] = [latest, Date.now()];
        return root.toggleAttribute('data-fresh', !isDown && !isLost && Date.now() - polledAt < maxAgeMs);
    };
    checkAge();
    setInterval(checkAge, 500);

    // data-needs names what the user must do first, and shows the notice with that data-when.
    const get = async url => {
        const response = await fetch(url, { cache: 'no-store', signal: AbortSignal.timeout(timeoutMs) });
        // Retrying would make the browser ask for the password again and again.
        if (response.status === 401 || response.status === 403) root.dataset.needs = 'login';
        if (!response.ok) throw new Error(`${url} answered ${response.status}.`);
        return response.text();
    };
    document.addEventListener('click', event => {
        if (event.target.closest('[data-retry]')) delete root.dataset.needs;
    });
    // Without its connection, Blazor lets the browser load a link, whose error page would end the retries.
    document.addEventListener('click', event => {
        const link = event.target.closest('a[href]:not([target], [download], [href^="#"])');
        if (!link || link.origin !== location.origin || !(isDown || isLost)) return;
        if (event.ctrlKey || event.metaKey || event.shiftKey) return;
        event.preventDefault();
        get(link.href).then(() => location.assign(link.href), () => sawOutage = true);
    }, true);
    document.addEventListener('input', event => event.target.closest('dialog')?.toggleAttribute('data-edited', true));
    document.addEventListener('close', () => { if (root.dataset.needs === 'dialog') delete root.dataset.needs; }, true);

    const recover = async () => {
        await get(new URL('/_blazor/initializers', location.origin));
        // A page that never connected reloads only after an outage, or a proxy that blocks it would cause a loop.
        isLost ||= document.querySelector('[data-live]') ? !await Blazor.reconnect() : sawOutage;
        if (!isLost) return;
        // An error page would end these retries, so the server must first show that it serves pages.
        const user = userOf(new DOMParser().parseFromString(await get(location.origin), 'text/html'));
        const drafts = collectDrafts();
        if (drafts && user !== drafts.user) root.dataset.needs = 'user';
        // Other dialogs are not restored: they can hold passwords, or confirm a state that is out of date.
        else if (document.querySelector('[open][data-edited] > :not([data-draft])')) root.dataset.needs = 'dialog';
        else {
            if (drafts) {
                sessionStorage.setItem('drafts', JSON.stringify(drafts));
                history.replaceState(history.state, '', drafts.url);
            }
            zab.reloadWithoutAsking();
        }
    };
    const watch = async () => {
        if (!checkAge() && !root.dataset.needs) await recover().catch(() => sawOutage = true);
        if (!isLeaving) setTimeout(watch, retryMs);
    };
    setTimeout(watch, retryMs);

    // Blazor's own handler waits up to 30 s between attempts, gives up, and does not reload.
    const reconnectionHandler = { onConnectionDown: () => isDown = true, onConnectionUp: () => isDown = false };
    Blazor.start({ circuit: { reconnectionHandler } });
})();
