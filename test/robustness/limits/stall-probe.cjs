// Preloaded into a component. Replies to each message from its parent with the usage since the last one: see Usage in
// limited-process.ts. The CPU time of the main thread does not depend on other load on the host.
'use strict';
/* global setInterval */
const fs = require('node:fs');
const file = `/proc/self/task/${process.pid}/schedstat`;
const stat = fs.existsSync(file) ? fs.openSync(file, 'r') : undefined;
const bytes = Buffer.alloc(64);
const cpuMs = () =>
  stat === undefined
    ? process.cpuUsage().user / 1000
    : Number(bytes.toString('latin1', 0, fs.readSync(stat, bytes, 0, 64, 0)).split(' ')[0]) / 1e6;
// On Linux, maxRSS starts at the parent's size. VmHWM does not.
const peakKb = () =>
  stat === undefined
    ? process.resourceUsage().maxRSS
    : Number(/VmHWM:\s*(\d+)/.exec(fs.readFileSync('/proc/self/status', 'utf8'))[1]);
let [last, first, stallMs] = [cpuMs(), cpuMs(), 0];
function sample() {
  const now = cpuMs();
  stallMs = Math.max(stallMs, now - last);
  last = now;
}
setInterval(sample, 1).unref();
process.on('message', () => {
  sample();
  process.send({ stallMs, totalMs: last - first, peakMb: peakKb() / 1024 });
  [first, stallMs] = [last, 0];
});
