// Keyboard use of the console: the skip link, shortcuts, and the focus of dialogs, the editor and the tree.
'use strict';
(() => {
    const focusMain = () => document.getElementById('main').focus({ preventScroll: true });
    const focusTree = () => document.querySelector('[role=tree]')?.focus({ preventScroll: true });
    const focusPage = () => document.querySelector('[role=tree]') ? focusTree() : focusMain();

    document.addEventListener('click', event => {
        // Because of <base href>, the link's own fragment would lead to the first page.
        if (event.target.closest('.skip')) {
            event.preventDefault();
            focusMain();
        }
        // The details of a selected row follow the whole list, so its link leads straight to their action.
        const jump = event.target.closest('[data-focus]');
        if (jump) {
            event.preventDefault();
            const details = document.querySelector(jump.dataset.focus);
            (details?.querySelector('[data-action]:enabled') ?? details)?.focus();
        }
        event.target.closest('[data-close]')?.closest('dialog').close();
    });

    // Blazor prevents this only while it is connected.
    document.addEventListener('submit', event => event.preventDefault());

    const treeKeys = ['ArrowUp', 'ArrowDown', 'ArrowLeft', 'ArrowRight', 'PageUp', 'PageDown', 'Home', 'End', ' '];
    document.addEventListener('keydown', event => {
        const { target, key } = event, isCommand = event.ctrlKey || event.metaKey;
        if (key === 'Enter' && isCommand && target.matches('form textarea')) target.form.requestSubmit();
        else if (key === '/' && !target.closest('input,textarea,select') && !document.querySelector('dialog[open]'))
            document.querySelector('[data-key="/"]').click();
        // TreeList.razor handles these keys, so they must not scroll as well.
        else if (!target.matches('[role=tree]') || !treeKeys.includes(key) || isCommand || event.altKey) return;
        event.preventDefault();
    });

    // Blazor adds and removes dialogs and the editor. Each takes the focus, and returns it to what opened it.
    const openers = new Map();
    let returnedTo = null, lastFocused = null;
    document.addEventListener('focusin', event => lastFocused = event.target);
    new MutationObserver(() => {
        const isLost = () => document.activeElement === document.body;
        for (const [element, opener] of openers) {
            if (element.isConnected) continue;
            openers.delete(element);
            returnedTo = opener;
            if (isLost()) opener?.focus();
            if (isLost()) focusPage();
        }
        // An action can replace the button that opened its dialog.
        if (returnedTo?.isConnected === false) {
            returnedTo = null;
            if (isLost()) focusPage();
        }
        for (const element of document.querySelectorAll('[data-opener], dialog')) {
            if (openers.has(element)) continue;
            const isDialog = element.matches('dialog');
            openers.set(element, isDialog ? document.activeElement : document.getElementById(element.dataset.opener));
            if (!isDialog) element.focus();
            else {
                element.showModal();
                // Enter confirms a plain question, but a risky one leaves the focus on Cancel.
                if (document.activeElement.matches('[data-close], pre')) element.querySelector('.btn.main')?.focus();
            }
        }
        // Showing another znode or time removes the link that was used, and the arrow keys must keep working.
        if (lastFocused?.isConnected === false && isLost()) focusTree();
    }).observe(document.documentElement, { childList: true, subtree: true });

    let revealing = 0;
    zab.reveal = (list, top, height) => {
        cancelAnimationFrame(revealing);
        if (!list?.isConnected) return;
        const padding = parseFloat(getComputedStyle(list).paddingTop), bottom = top + height + 2 * padding;
        // The list gets its full height one round trip after it appears.
        if (list.scrollHeight < bottom) {
            revealing = requestAnimationFrame(() => zab.reveal(list, top, height));
            return;
        }
        const nearest = Math.min(top, Math.max(list.scrollTop, bottom - list.clientHeight));
        if (nearest === list.scrollTop) return;
        // After the End key, Virtualize keeps the list at its bottom until it sees the user scroll.
        list.dispatchEvent(new Event('wheel'));
        list.scrollTop = Math.abs(nearest - list.scrollTop) <= height ? nearest : top - list.clientHeight / 2;
        list.dispatchEvent(new Event('scroll'));
    };
})();
