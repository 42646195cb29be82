// Client-side behaviour of the console: the theme, transfers of values, and the cursor of the charts.
'use strict';
(() => {
    const root = document.documentElement;
    const kept = localStorage.getItem('theme');
    if (kept) root.dataset.theme = kept;
    document.addEventListener('click', event => {
        if (event.target.closest('[data-theme-switch]')) {
            const dark = root.dataset.theme ? root.dataset.theme === 'dark' : matchMedia('(prefers-color-scheme:dark)').matches;
            localStorage.setItem('theme', root.dataset.theme = dark ? 'light' : 'dark');
        }
        const copied = event.target.closest('[data-copy]');
        if (copied) navigator.clipboard?.writeText(copied.dataset.copy);
    });

    // BrowserData.cs calls these, and those that the other scripts add.
    window.zab = {
        paddedText: area => new TextEncoder().encode(area.value + ' '),
        download: async (name, stream) => {
            const href = URL.createObjectURL(new Blob([await stream.arrayBuffer()], { type: 'application/octet-stream' }));
            Object.assign(document.createElement('a'), { href, download: name }).click();
            // Some browsers read the blob only after the user has chosen a folder.
            setTimeout(() => URL.revokeObjectURL(href), 60_000);
        },
    };

    // The values under the cursor are shown over the live values, which keep updating underneath.
    let place = null;
    const read = strip => {
        const times = strip.dataset.times.split(' ');
        const line = strip.querySelector('.marks .x'), at = document.getElementById('at');
        const end = seconds(times.at(-1)), length = +strip.dataset.length;
        let nearest = -1;
        if (place !== null) {
            const off = time => Math.abs(ago(time, end) - (1 - place) * length);
            times.forEach((time, i) => { if (nearest < 0 || off(time) < off(times[nearest])) nearest = i; });
        }
        line.style.display = nearest < 0 ? 'none' : 'block';
        at.dataset.none = nearest < 0;
        at.dataset.at = nearest < 0 ? '' : 'At ' + times[nearest];
        if (nearest >= 0) line.style.left = (1 - ago(times[nearest], end) / length) * 100 + '%';
        for (const label of strip.querySelectorAll('[data-values]')) {
            if (nearest < 0) delete label.dataset.then;
            else label.dataset.then = label.dataset.values.split(' ')[nearest].replace('_', ' ');
        }
    };
    const seconds = time => time.split(':').reduce((sum, part) => sum * 60 + +part, 0);
    const ago = (time, end) => (end - seconds(time) + 86400) % 86400;
    const point = (target, to) => {
        const strip = target.closest?.('#strip');
        if (!strip) {
            if (place !== null) {
                place = null;
                const other = document.getElementById('strip');
                if (other) read(other);
            }
            return;
        }
        place = to(strip);
        if (place < 0 || place > 1) place = null;
        read(strip);
    };
    document.addEventListener('pointermove', event => point(event.target, strip => {
        const box = strip.querySelector('.marks').getBoundingClientRect();
        return (event.clientX - box.left) / box.width;
    }));
    document.addEventListener('keydown', event => {
        const step = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
        if (!event.target.matches?.('#strip') || (!step && event.key !== 'Escape')) return;
        event.preventDefault();
        point(event.target, () => step ? Math.max(0, Math.min(1, (place ?? 1) + step / 180)) : -1);
    });
})();
