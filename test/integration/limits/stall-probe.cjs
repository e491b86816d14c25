// Loaded into the server. Answers each message of its parent with the longest time for which the event loop was held
// since the last one, and with the sum, both in CPU time of the main thread, which does not depend on other load.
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
let [last, first, stallMs] = [cpuMs(), cpuMs(), 0];
function look() {
  const now = cpuMs();
  stallMs = Math.max(stallMs, now - last);
  last = now;
}
setInterval(look, 1).unref();
process.on('message', () => {
  look();
  process.send({ stallMs, totalMs: last - first });
  [first, stallMs] = [last, 0];
});
