// image-settings.cjs BUILT-IN FILE   Adds the image IDs of BUILT-IN to the kubelet's FILE, and sets "offline" from
// COXSWAIN_OFFLINE.
const { existsSync, readFileSync, renameSync, writeFileSync } = require('node:fs');

const [source, file] = process.argv.slice(2);
const builtIn = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')).builtIn : {};
for (const [name, id] of Object.entries(JSON.parse(readFileSync(source, 'utf8'))))
  builtIn[name] = [...new Set([...(builtIn[name] ?? []), id])];
const offline = !['', '0', 'false'].includes(process.env.COXSWAIN_OFFLINE ?? '');
writeFileSync(`${file}.new`, JSON.stringify({ offline, isServer: true, builtIn }), { flush: true });
renameSync(`${file}.new`, file);
