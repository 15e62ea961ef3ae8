/** The style sheet of the pages without scripts, in the colours of browser/page.css. */
export const pageStyle = `
:root {
  color-scheme: light dark;
  --ground: light-dark(#ffffff, #15181d);
  --panel: light-dark(#f5f6f8, #1c2027);
  --line: light-dark(#d3d7de, #363c47);
  --text: light-dark(#16191f, #e8eaee);
  --muted: light-dark(#5c6470, #9aa3b0);
  --link: light-dark(#0b57d0, #8ab4ff);
  --changed: light-dark(#cfe0fb, #23416f);
  --loop: light-dark(#6a4c9c, #b79cf0);
  --holds: light-dark(#1a7f37, #5fd07f);
  --violated: light-dark(#c5221f, #ff7b72);
  --undecided: light-dark(#8a5300, #ffc04d);
}
* { box-sizing: border-box; }
body {
  margin: 0;
  padding: 12px 16px 40px;
  background: var(--ground);
  color: var(--text);
  font: 14px/1.45 system-ui, -apple-system, "Segoe UI", "DejaVu Sans", sans-serif;
  overflow-wrap: anywhere;
}
body.holds { --verdict: var(--holds); }
body.violated { --verdict: var(--violated); }
body.undecided { --verdict: var(--undecided); }
h1 { margin: 0; font-size: 17px; }
h1 span { margin-right: 4px; padding: 1px 8px; border-radius: 4px; background: var(--verdict); color: var(--ground); }
p { margin: 6px 0; color: var(--muted); }
a { color: var(--link); }
pre, table { font: 13px/1.45 ui-monospace, Menlo, Consolas, "DejaVu Sans Mono", monospace; }
pre { margin: 10px 0; padding: 8px 12px; border-left: 4px solid var(--verdict); background: var(--panel); }
h1, p, pre, th, td { white-space: pre-wrap; }
table { margin-top: 12px; border-spacing: 0; }
table.variables { overflow-wrap: normal; }
table.variables .long { min-width: 10ch; overflow-wrap: anywhere; }
table.variables th .long { max-width: 48ch; }
table.changes { width: 100%; table-layout: fixed; }
table.changes thead th:nth-child(1) { width: 5em; }
table.changes thead th:nth-child(2) { width: 26%; }
th, td { padding: 4px 10px; border-bottom: 1px solid var(--line); text-align: left; vertical-align: top; }
thead th { position: sticky; top: 0; background: var(--panel); }
tbody th:first-child { border-left: 4px solid transparent; color: var(--muted); font-weight: normal; }
tbody th:first-child { text-align: right; white-space: nowrap; }
tbody tr { scroll-margin-top: 40px; }
tbody tr:target { background: var(--panel); }
tbody tr.loop th:first-child { border-left-color: var(--loop); }
tfoot td { border: 0; border-left: 4px solid var(--loop); color: var(--loop); }
tfoot a { color: inherit; }
table.variables tbody td, dl, summary, .none { color: var(--muted); }
mark { padding: 0 2px; border-radius: 2px; background: var(--changed); color: var(--text); }
summary { width: fit-content; cursor: pointer; }
dl { display: grid; grid-template-columns: fit-content(30%) minmax(0, 1fr); gap: 2px 16px; margin: 4px 0; }
dd { margin: 0; }
`
