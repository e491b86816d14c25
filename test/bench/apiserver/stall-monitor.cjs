// Preloaded into kube-apiserver by stalls.ts. Every 250 ms it prints the longest event-loop stall, in wall-clock time
// and in CPU time of the main thread. The latter does not depend on other load on the host.
'use strict';
/* global performance, setInterval */
const fs = require('node:fs');
const out = process.env.STALL_FILE;
if (out !== undefined && process.argv.includes('kube-apiserver')) {
  const stat = fs.openSync(`/proc/self/task/${process.pid}/schedstat`, 'r');
  const bytes = Buffer.alloc(64);
  const cpuMs = () => Number(bytes.toString('latin1', 0, fs.readSync(stat, bytes, 0, 64, 0)).split(' ')[0]) / 1e6;
  let [wall, cpu, maxWall, maxCpu] = [performance.now(), cpuMs(), 0, 0];
  setInterval(() => {
    const [nowWall, nowCpu] = [performance.now(), cpuMs()];
    maxWall = Math.max(maxWall, nowWall - wall - 5);
    maxCpu = Math.max(maxCpu, nowCpu - cpu);
    [wall, cpu] = [nowWall, nowCpu];
  }, 5).unref();
  setInterval(() => {
    fs.appendFileSync(
      out,
      `${Date.now()} ${maxWall.toFixed(1)} ${maxCpu.toFixed(1)} ${(process.memoryUsage.rss() / 1048576).toFixed(0)}\n`,
    );
    [maxWall, maxCpu] = [0, 0];
  }, 250).unref();
}
