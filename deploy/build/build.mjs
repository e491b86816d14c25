// Usage: build.mjs [programs|library]
// Bundles the coxswain command, the library exports, or by default both, into dist/.
const [part] = process.argv.slice(2);
const builds = [];
if (part !== 'library') builds.push(import('./build-commands.mjs').then(({ buildCommands }) => buildCommands()));
if (part !== 'programs') builds.push(import('./build-library.mjs').then(({ buildLibrary }) => buildLibrary()));
await Promise.all(builds);
