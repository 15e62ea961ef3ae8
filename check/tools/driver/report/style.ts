/** The style sheet of a report's page. */
import { pageStyle } from "../../pages/pageStyle.ts"
import { compact, headHeight, wide } from "./diagram.ts"

const hues = [85, 215, 35, 285, 170]

const listWidth = 330

/**
 * A window too narrow for the list beside the wide diagram gets the compact one, with each event's text above its row.
 * The servers' names stick to the top of whatever scrolls. That is the page, unless the window is too narrow for the
 * compact diagram too, which then scrolls in a box.
 */
const narrow = (
  servers: number
): string => `@media screen and (width < ${listWidth + servers * wide.laneWidth + 50}px) {
  .run[data-servers="${servers}"] {
    display: grid;
    ol, .diagram { grid-area: 1 / 1; }
    ol { position: sticky; left: 0; z-index: 1; max-width: calc(100vw - 34px); }
    li { height: ${compact.rowHeight}px; scroll-margin-top: calc(90vh - ${compact.rowHeight}px); background: none; }
    li b { align-self: start; line-height: 14px; }
    li div { max-height: ${compact.textHeight - 2}px; margin: 0 0 auto; background: var(--ground); }
    .wide { display: none; }
    .compact { display: block; }
    .names { z-index: 2; }
  }
}
@media screen and (width < ${servers * compact.laneWidth + 34}px) {
  .run[data-servers="${servers}"] { max-height: 90vh; overflow: auto; }
  h2:has(+ .run[data-servers="${servers}"])::after { content: "Scroll sideways to see all servers."; display: block; font-weight: normal; }
}`

export const styleFor = (serverCounts: ReadonlyArray<number>): string => `${pageStyle}
body.passed { --verdict: var(--holds); }
body.failed { --verdict: var(--violated); }
h2 { margin: 24px 0 6px; font-size: 15px; }
pre.states { border-left-color: var(--line); white-space: pre; overflow-x: auto; }
pre.command { user-select: all; }
.run { display: flex; align-items: flex-start; border: 1px solid var(--line); border-radius: 4px; }
.run ol { flex: 1 0 ${listWidth}px; max-width: 640px; margin: ${headHeight}px 0 0; padding: 0; list-style: none; }
.run li { display: flex; gap: 10px; height: ${wide.rowHeight}px; padding: 2px 8px; border-top: 1px solid var(--line); }
.run li { scroll-margin-top: calc(90vh - ${wide.rowHeight}px); }
.run li b { flex: none; width: 2em; align-self: center; text-align: right; color: var(--muted); }
.run li div { max-height: 100%; margin: auto 0; overflow-y: auto; font-size: 12px; line-height: 14px; }
.run li em { display: block; color: var(--link); font-style: normal; }
.run li.violating { box-shadow: inset 4px 0 var(--violated); background: var(--panel); }
.run li.against { box-shadow: inset 4px 0 var(--loop); background: var(--panel); }
.run li div { white-space: pre-wrap; }
.diagram { flex: none; }
.compact { display: none; }
${serverCounts.map(narrow).join("\n")}
svg { display: block; font-size: 11px; }
svg.names { position: sticky; top: 0; background: var(--ground); box-shadow: 0 1px var(--line); }
text, circle, marker path { fill: var(--text); }
.small { font-size: 9px; }
.muted { fill: var(--muted); }
.middle { text-anchor: middle; }
.name { font-size: 14px; font-weight: bold; }
.lane { stroke: var(--line); stroke-width: 2; }
.message { stroke: var(--muted); stroke-width: 1.4; }
.wide .message { marker-end: url(#wide-head); }
.compact .message { marker-end: url(#compact-head); }
.lost { stroke: var(--violated); stroke-dasharray: 4 3; }
.cross { fill: var(--violated); font-size: 20px; }
.state { fill: light-dark(#eef0f3, #262b34); stroke: var(--line); }
.state.candidate { fill: light-dark(#fdf3cf, #453c19); }
.state.leader { fill: light-dark(#d5f0db, #1c4229); }
.state.restart { stroke: var(--text); stroke-dasharray: 4 3; }
.state.violating { stroke: var(--violated); stroke-width: 3; }
.state.against { stroke: var(--loop); stroke-width: 3; }
.entry { fill: var(--ground); stroke: hsl(var(--hue) 55% 55%); stroke-dasharray: 2 1.5; }
.entry.committed { fill: light-dark(hsl(var(--hue) 75% 80%), hsl(var(--hue) 45% 32%)); stroke-dasharray: none; }
${hues.map((hue, n) => `.term${n} { --hue: ${hue}; }`).join("\n")}
`
