// Preloaded into the CLI. Prints "@write POINT=WRITE" after the first of consecutive writes below one entry of the home
// directory, and after each tool or kubeadm phase that writes there. At the point FAULT_POINT, it prints
// "@pause POINT" and blocks until standard input has a byte. That variable can also be "every write", or "boot", which
// is just before the first node boots in a new sandbox. WRITE numbers every write below the entry, so unlike
// POINT, it does not depend on how concurrent writes interleave. The process also pauses at the write FAULT_WRITE.
const childProcess = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');

const { HOME: home, FAULT_POINT: target, FAULT_WRITE: targetWrite } = process.env;
delete process.env.NODE_OPTIONS;
const pointCounts = new Map();
const writeCounts = new Map();
let previous;
let previousBoot;

function pause(point) {
  fs.writeSync(2, `@pause ${point}\n`);
  fs.readSync(0, Buffer.alloc(1));
}

function count(counts, entry) {
  counts.set(entry, (counts.get(entry) ?? 0) + 1);
  return counts.get(entry);
}

function reach(entry, { isPoint = true } = {}) {
  if (entry === undefined) return;
  const write = `${entry}:${count(writeCounts, entry)}`;
  if (isPoint && entry !== previous) {
    previous = entry;
    const point = `${entry}#${count(pointCounts, entry)}`;
    fs.writeSync(2, `@write ${point}=${write}\n`);
    if (target === point || target === 'every write') pause(point);
  }
  if (write === targetWrite) pause(write);
}

/** A temporary file counts as the file that it will replace. */
const finalName = (name) =>
  name
    .replace(/^\.coxswain-lock-.*/, 'lock')
    .replace(/^image-change-.*/, 'image-change')
    .replace(/^\.(.*)\.(\d+-\d+-\d+\.tmp|partial)$/, '$1')
    .replace(/-\d+$|-[0-9a-f]{12}/g, '');

function entryOf(file) {
  if (/^\/proc\/\d+\/root\/proc\/\d+\/root\/(etc|var)\//.test(file)) return 'node';
  if (!file.startsWith(`${home}/`)) return undefined;
  const [first, second, third] = path
    .relative(home, file)
    .replace(/^\.local\/state\/coxswain\/clusters\/[^/]+\//, '')
    .split('/')
    .map(finalName);
  if (first === '.cache') return `~/.cache/${third ?? ''}`;
  if (second !== undefined && ['sandbox', 'cache'].includes(first)) return `${first}/${second}`;
  return path.dirname(file) === home ? `~/${first}` : first;
}

/** The argument that names the changed path. */
const mutations = { mkdir: 0, mkdtemp: 0, open: 0, writeFile: 0, appendFile: 0, rm: 0, rmdir: 0, unlink: 0 };
Object.assign(mutations, { rename: 1, link: 1, symlink: 1, copyFile: 1 });

/** Calls that would change nothing do not count. */
function changedEntry(name, args) {
  const file = String(args[mutations[name]]);
  if (name === 'open' && !/[wa+]/.test(args[1] ?? 'r')) return undefined;
  if (name === 'mkdir' && fs.existsSync(file)) return undefined;
  if (['rm', 'rmdir', 'unlink'].includes(name) && !fs.existsSync(file)) return undefined;
  return entryOf(file);
}

for (const name of Object.keys(mutations)) {
  const blocking = fs[`${name}Sync`];
  fs[`${name}Sync`] = (...args) => {
    const entry = changedEntry(name, args);
    const result = blocking(...args);
    reach(entry);
    return result;
  };
  const promising = fs.promises[name];
  fs.promises[name] = async (...args) => {
    const entry = changedEntry(name, args);
    const result = await promising(...args);
    reach(entry);
    return result;
  };
}

const { spawn } = childProcess;
childProcess.spawn = (program, args, options) => {
  const boot = args.map((arg) => path.basename(arg)).find((name) => /^init-(sandbox|node)\.sh$/.test(name));
  if (target === 'boot' && boot === 'init-node.sh' && previousBoot === 'init-sandbox.sh') pause(target);
  previousBoot = boot ?? previousBoot;
  const child = spawn(program, args, options);
  const tools = /^(cp|rm|tar|launch\.sh|kubeadm|systemctl|pull|import|stop-pods|drain)$/;
  const tool = args.map((arg) => path.basename(arg)).find((name) => tools.test(name));
  if (tool !== undefined) child.once('exit', () => reach(`run ${tool}`));
  if (tool === 'kubeadm')
    child.stdout?.on('data', (chunk) => {
      // Phases that arrive together are one point. A health check writes nothing, and is printed only if it is slow.
      const phases = String(chunk).match(/^\[(?![\w-]+-check\])[\w/-]+\]/gm) ?? [];
      for (const [index, phase] of phases.entries()) reach(`kubeadm ${phase}`, { isPoint: index === 0 });
    });
  return child;
};
