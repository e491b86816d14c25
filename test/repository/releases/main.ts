// Usage: main.ts [--release VERSION]
// Checks that the sources still offer what each release has offered. `make release` also records the new version.
import path from 'node:path';
import { parseArgs } from 'node:util';
import { commandNames } from './command-names.ts';
import { projectNames, promisedProjectNames } from './project-names.ts';
import { readPublicTypes, typeSources } from './public-types.ts';
import { addRecord, breaksOf, readRecords } from './records.ts';
import { routeNames } from './route-names.ts';

const { release } = parseArgs({ options: { release: { type: 'string' } } }).values;
const root = path.resolve(__dirname, '../../..');
const directory = path.join(__dirname, 'recorded');

const records = readRecords(directory);
const names = { ...commandNames(), ...routeNames(), ...projectNames(root) };
const current = { names, ...readPublicTypes(root, typeSources(root)) };
const breaks = breaksOf(records, current);

if (breaks.length > 0) {
  process.stderr.write(
    `${breaks.join('\n')}\n\nKeep what a release has offered: see test/repository/releases/README.md.\n`,
  );
  process.exitCode = 1;
} else if (release === undefined) {
  process.stdout.write(`The sources offer everything that ${[...records.keys()].join(', ')} offered.\n`);
} else {
  addRecord(directory, release, { ...current, names: { ...names, ...promisedProjectNames(root) } });
}
