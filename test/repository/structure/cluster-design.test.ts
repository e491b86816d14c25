/** Keeps the knowledge of stored paths and of drivers in the modules that own it. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import path from 'node:path';

const repository = path.resolve(__dirname, '../../..');
const packages = ['pkg/cluster', 'pkg/node', 'pkg/libraries/start-cluster', 'pkg/libraries/testcontainers'];
const sources = execFileSync('find', [...packages, 'cmd/cli', 'cmd/internal', '-name', '*.ts'], { cwd: repository })
  .toString()
  .split('\n')
  // The migrations know the layouts and the drivers of release 2.5.0 and older.
  .filter((file) => file !== '' && !/\.(test|fixture)\.ts$|\/(testing|migrations)\//.test(file));

const filesWith = (pattern: RegExp): string[] =>
  sources.filter((file) => pattern.test(readFileSync(path.join(repository, file), 'utf8'))).sort();

test('only the state package names an entry of a state directory', () => {
  const entry = /path\.join\([\w.#]*stateDirectory, ['`]|'(machines|quick|registry|mounts)\.json'/;
  expect(filesWith(entry)).toEqual(['pkg/cluster/model/state/layout.ts']);
});

test("only one module chooses code by a driver's name", () => {
  const comparison = /(driver|driver\.name) [!=]== '(namespaces|docker|vagrant)'|case '(docker|vagrant)'/;
  expect(filesWith(comparison)).toEqual(['pkg/cluster/drivers/drivers.ts']);
});

test("only one module knows the layout of a node's disk", () => {
  const directory = /\bvar-(lib|log)\b|\b(etc|cni)\\?\/(upper|work)\b|\bdisk\\?\/%|\/var\/lib\/coxswain-checkpoints/;
  const bootFile = /('|\}\/)boot\.(env|log)['`]|path\.join\(.*, '(pid|fstab|services)'\)/;
  const otherEntry = /path\.join\(([\w.#]*\bdisk|nodeDirectory\([^)]*\)), ['`]/;
  expect(filesWith(directory)).toEqual(['pkg/cluster/model/state/node-disk.ts']);
  expect(filesWith(bootFile)).toEqual(['pkg/cluster/model/state/node-disk.ts']);
  expect(filesWith(otherEntry)).toEqual([]);
});

test('the operations on a cluster leave it to the back end to ask whether it is quick', () => {
  const question = /\bisQuick\b|\bquick(\)| [!=]==| \?| &&| \|\|)|instanceof NamespaceDriver/;
  const operations =
    /^pkg\/(node\/checkpoint|cluster\/(builder|images|drivers\/namespaces\/backend|checkpoint|modes|operations|readiness))\//;
  const askingFiles = filesWith(question).filter((file) => operations.test(file));
  expect(askingFiles).toEqual(['pkg/cluster/drivers/namespaces/backend/namespaces-backend.ts']);
});
