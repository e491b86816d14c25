// build.mjs [programs|library]   Bundles into dist/ what the command coxswain runs, and what `import ... from 'coxswain'` gives; by default both.
const [part] = process.argv.slice(2);
const builds = [];
if (part !== 'library') builds.push(import('./build-programs.mjs').then(({ buildPrograms }) => buildPrograms()));
if (part !== 'programs') builds.push(import('./build-library.mjs').then(({ buildLibrary }) => buildLibrary()));
await Promise.all(builds);
