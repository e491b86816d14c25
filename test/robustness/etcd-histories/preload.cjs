// Loaded into each thread of a member with --require. It delays the threads, makes syncs slow or failing, and records
// the writes to the log that a power cut could lose.
const fs = require('node:fs');
const { MessagePort, Worker } = require('node:worker_threads');

const directory = process.env.HISTORY_MEMBER_DIRECTORY;
const delaysThreads = process.env.HISTORY_DELAYS_THREADS === 'true';
const unsyncedFile = `${directory}/unsynced`;
const { wait } = Atomics;
const { writeSync, fdatasyncSync } = fs;
const neverChanged = new Int32Array(new SharedArrayBuffer(4));

function pause(ms) {
  wait(neverChanged, 0, 0, ms);
}

/** Makes a thread lose the CPU before every second call, as on a busy host. */
function delayCalls(owner, name, ms) {
  const original = owner[name];
  owner[name] = function delayed(...args) {
    if (Math.random() < 0.5) pause(ms);
    return original.apply(this, args);
  };
}

if (delaysThreads) {
  delayCalls(Atomics, 'wait', 10);
  delayCalls(Atomics, 'notify', 40);
  delayCalls(MessagePort.prototype, 'postMessage', 10);
  delayCalls(Worker.prototype, 'postMessage', 40);
}

fs.writeSync = (fd, ...args) => {
  const file = fs.readlinkSync(`/proc/self/fd/${fd}`);
  const [, , length, position] = args;
  if (file.endsWith('.wal')) fs.appendFileSync(unsyncedFile, `${JSON.stringify({ file, position, length })}\n`);
  return writeSync(fd, ...args);
};

fs.fdatasyncSync = (fd) => {
  if (fs.existsSync(`${directory}/slow`)) pause(Math.random() < 0.05 ? 1500 : Math.random() * 100);
  if (fs.existsSync(`${directory}/failing`)) {
    // Linux reports the error only once, and a repeated sync succeeds without the data.
    fs.rmSync(`${directory}/failing`);
    throw Object.assign(new Error('EIO: i/o error, fdatasync'), { code: 'EIO' });
  }
  if (delaysThreads) pause(Math.random() * 20);
  fdatasyncSync(fd);
  fs.rmSync(unsyncedFile, { force: true });
};
