import { readFileSync } from 'node:fs';
import path from 'node:path';
import { parseConfig } from '../../pkg/cluster/model/settings/config-file.ts';
import { parseCommandLine } from './command-line.ts';
import { commands } from './commands.ts';

const section = 'Migrate from k3d or minikube';

test.each(['--cpus=4', '--agents', '--k3s-arg'])('the error for %s points to the table', (flag) => {
  expect(() => parseCommandLine(commands.create, [flag])).toThrow(section);
});

test('the error for any other flag does not', () => {
  expect(() => parseCommandLine(commands.create, ['--wrokers'])).toThrow(/^unknown flag --wrokers$/);
});

test("the error for k3d's config file points to the table, which exists", () => {
  expect(() => parseConfig('{apiVersion: k3d.io/v1alpha5, kind: Simple}', '/', '/')).toThrow(section);
  expect(readFileSync(path.join(__dirname, '../../docs/migrating.md'), 'utf8')).toContain(`\n## ${section}\n`);
});
