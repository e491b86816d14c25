// Exits with 0 if node_modules has every package of package-lock.json in its locked version. Git gives the lock file a
// new time on every checkout, which alone is no reason to install everything again.
import { existsSync, readFileSync } from 'node:fs';

const readJson = (file) => (existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : undefined);

const hasDevPackages = existsSync('node_modules/jest');
const isInstalled = ([directory, { version, dev, devOptional, optional }]) => {
  const installed = readJson(`${directory}/package.json`);
  if (installed !== undefined) return installed.version === version;
  return optional === true || ((dev === true || devOptional === true) && !hasDevPackages);
};

// npm writes .package-lock.json last.
const isComplete = existsSync('node_modules/.package-lock.json');
const { '': _project, ...packages } = readJson('package-lock.json').packages;
process.exitCode = isComplete && Object.entries(packages).every(isInstalled) ? 0 : 1;
